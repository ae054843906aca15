package keyfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"filippo.io/age"
	"filippo.io/age/armor"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
)

// MaxSize is the size limit for key files, in bytes.
const MaxSize = 16 << 10

// maxWorkFactor limits the cost of opening an untrusted file: scrypt with 2^20 rounds takes about four seconds and 1
// GiB of memory.
const maxWorkFactor = 20

// WriteFile durably writes the key to a new file with mode 0600, encrypted unless passphrase is nil. It fails with
// key_file_exists rather than overwrite a file. It fails with key_passphrase if the passphrase is empty or contains
// a line break, which an editor or echo probably added by accident.
func (k *Key) WriteFile(path string, passphrase []byte) error {
	return k.writeFile(path, passphrase, 0)
}

// writeFile is WriteFile with a selectable scrypt work factor, so that tests can use a cheap one. A work factor of 0
// selects age's default, which takes about a second.
func (k *Key) writeFile(path string, passphrase []byte, workFactor int) error {
	if err := k.check(); err != nil {
		return err
	}
	content := k.text()
	if passphrase != nil {
		var err error
		if content, err = encrypt(content, passphrase, workFactor); err != nil {
			return err
		}
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fault.New("key_file_exists", path, "the file already exists").
			WithHint("choose another name; overwriting the file would destroy its key")
	}
	if err != nil {
		return fmt.Errorf("create key file: %w", err)
	}
	if err := fill(f, content); err != nil {
		// Do not leave a partial key file behind.
		return errors.Join(fmt.Errorf("write key file %s: %w", path, err), os.Remove(path))
	}
	if err := durable.SyncDir(filepath.Dir(path)); err != nil {
		return fmt.Errorf("sync the directory of key file %s: %w", path, err)
	}
	return nil
}

func fill(f *os.File, content []byte) error {
	_, err := f.Write(content)
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

func encrypt(content, passphrase []byte, workFactor int) ([]byte, error) {
	if err := checkPassphrase(passphrase); err != nil {
		return nil, err
	}
	recipient, err := age.NewScryptRecipient(string(passphrase))
	if err != nil {
		return nil, fmt.Errorf("passphrase: %w", err)
	}
	if workFactor > 0 {
		recipient.SetWorkFactor(workFactor)
	}
	var out bytes.Buffer
	armored := armor.NewWriter(&out)
	w, err := age.Encrypt(armored, recipient)
	if err != nil {
		return nil, fmt.Errorf("encrypt key: %w", err)
	}
	_, err = w.Write(content)
	if err := errors.Join(err, w.Close(), armored.Close()); err != nil {
		return nil, fmt.Errorf("encrypt key: %w", err)
	}
	return out.Bytes(), nil
}

func checkPassphrase(p []byte) error {
	if len(p) == 0 || bytes.ContainsAny(p, "\r\n\x00") {
		return fault.New("key_passphrase", "", "the passphrase is empty or contains a line break").
			WithHint("remove the trailing newline")
	}
	return nil
}

// ReadKeyFile reads a key file. The passphrase callback runs only if the file is encrypted, and may be nil. The
// error codes are:
//
//	key_file_open   the file is accessible to its group or other users
//	key_file        the file is unreadable or malformed
//	key_passphrase  the passphrase is missing or wrong
//
// Secrets are often mounted as symbolic links, so links are followed and the target's mode is checked.
func ReadKeyFile(path string, passphrase func() ([]byte, error)) (*Key, error) {
	content, err := readPrivate(path)
	if err != nil {
		return nil, err
	}
	k, err := open(content, passphrase)
	var e *fault.Error
	if errors.As(err, &e) && e.Where == "" {
		e.Where = path
	}
	return k, err
}

// readPrivate reads a regular file that nobody else can read.
func readPrivate(path string) ([]byte, error) {
	bad := func(what string, cause error) ([]byte, error) {
		return nil, fault.New("key_file", path, what).Because(cause)
	}
	// Check the file type first, because opening a named pipe would block.
	info, err := os.Stat(path)
	if err != nil {
		return bad("the key file cannot be read", files.Bare(err))
	}
	if !info.Mode().IsRegular() {
		return bad("this is not a regular file", nil)
	}
	f, err := os.Open(path)
	if err != nil {
		return bad("the key file cannot be read", files.Bare(err))
	}
	defer f.Close()
	// Check the mode of the open file, in case the path was replaced in the meantime.
	if info, err = f.Stat(); err != nil {
		return bad("the key file cannot be read", files.Bare(err))
	}
	if mode := info.Mode().Perm(); mode&0o077 != 0 && runtime.GOOS != "windows" {
		return nil, fault.New("key_file_open", path,
			fmt.Sprintf("other users can access this private key: its mode is %04o", mode)).
			WithHint("chmod 600 " + shellQuote(path))
	}
	content, err := io.ReadAll(io.LimitReader(f, MaxSize+1))
	if err != nil {
		return bad("the key file cannot be read", files.Bare(err))
	}
	if len(content) == 0 {
		return nil, fault.New("key_file", path, "the key file is empty").
			WithHint("if the machine crashed while creating the key, delete the file and create a new key; " +
				"otherwise restore the file from a backup")
	}
	if len(content) > MaxSize {
		return bad(fmt.Sprintf("the file has more than %d bytes", MaxSize), nil)
	}
	return content, nil
}

// shellQuote quotes a path so that a suggested command is safe to paste into a shell.
func shellQuote(path string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+@:,"
	if strings.Trim(path, plain) == "" && path[0] != '-' {
		return path
	}
	if path[0] == '-' {
		path = "./" + path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}

func open(content []byte, passphrase func() ([]byte, error)) (*Key, error) {
	if !bytes.HasPrefix(content, []byte(armor.Header)) {
		return parse(content)
	}
	if passphrase == nil {
		return nil, fault.New("key_passphrase", "", "the key file is encrypted and no passphrase was given")
	}
	p, err := passphrase()
	if err != nil {
		return nil, fault.New("key_passphrase", "", "cannot obtain the passphrase for the encrypted key file").Because(err)
	}
	text, err := decrypt(content, p)
	if err != nil {
		return nil, err
	}
	return parse(text)
}

func decrypt(content, passphrase []byte) ([]byte, error) {
	if err := checkPassphrase(passphrase); err != nil {
		return nil, err
	}
	identity, err := age.NewScryptIdentity(string(passphrase))
	if err != nil {
		return nil, fmt.Errorf("passphrase: %w", err)
	}
	identity.SetMaxWorkFactor(maxWorkFactor)
	r, err := age.Decrypt(armor.NewReader(bytes.NewReader(content)), identity)
	var mismatch *age.NoIdentityMatchError
	if errors.As(err, &mismatch) {
		if len(mismatch.StanzaTypes) == 1 && mismatch.StanzaTypes[0] == "scrypt" {
			return nil, fault.New("key_passphrase", "", "the passphrase does not open this key file")
		}
		return nil, fault.New("key_file", "", "the file is encrypted, but not with a passphrase")
	}
	if err != nil {
		return nil, fault.New("key_file", "", "the encrypted key file is damaged").Because(err)
	}
	text, err := io.ReadAll(io.LimitReader(r, MaxSize))
	if err != nil {
		return nil, fault.New("key_file", "", "the encrypted key file is damaged").Because(err)
	}
	return text, nil
}
