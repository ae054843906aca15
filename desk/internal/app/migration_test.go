package app_test

import (
	"archive/zip"
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/app/legacy"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
)

// releasedFixture is a log and desk written by release d7973f3. See testdata/d7973f3/generate.py for its contents.
type releasedFixture struct {
	dir      string
	manifest map[string]string
	log      *desktest.Log
}

func unpackReleasedFixture(t *testing.T) *releasedFixture {
	f := &releasedFixture{dir: t.TempDir()}
	archive, err := zip.OpenReader("testdata/d7973f3/desk.zip")
	desktest.Must(t, err)
	defer archive.Close()
	desktest.Must(t, os.CopyFS(f.dir, archive))
	keys, err := fs.Glob(archive, "cluster/keys/*")
	desktest.Must(t, err)
	for _, key := range keys {
		desktest.Must(t, os.Chmod(f.path(key), 0o600))
	}
	desktest.Must(t, json.Unmarshal(f.read(t, "manifest.json"), &f.manifest))
	config, err := cluster.LoadCluster(f.path("cluster.toml"))
	desktest.Must(t, err)
	config.Nodes[0].Address, err = embed.FreeAddress()
	desktest.Must(t, err)
	written, err := time.Parse(time.RFC3339, f.manifest["written"])
	desktest.Must(t, err)
	f.log = desktest.OpenLog(t, config)
	f.log.Advance(time.Until(written.Add(time.Hour)))
	return f
}

func (f *releasedFixture) path(name string) string { return filepath.Join(f.dir, name) }

func (f *releasedFixture) read(t *testing.T, name string) []byte {
	data, err := os.ReadFile(f.path(name))
	desktest.Must(t, err)
	return data
}

func (f *releasedFixture) config(dir string) app.Config {
	return app.Config{Cluster: f.log.Config(), Member: desktest.Lyon, Dir: dir, URL: "http://localhost", Now: f.log.Now}
}

func (f *releasedFixture) signIn(t *testing.T, d *desktest.Desk, name string) *desktest.User {
	code, err := totp.GenerateCode(f.manifest[name+"_totp"], f.log.Now())
	desktest.Must(t, err)
	u := d.Visitor()
	u.Post("/signin", desktest.Set(nil, "email", name+"@lyon.example", "password", "three plain words", "code", code))
	return u
}

// signInWithPasskey simulates the authenticator that holds the passkey from the released version's database.
func (f *releasedFixture) signInWithPasskey(t *testing.T, d *desktest.Desk) *desktest.User {
	block, _ := pem.Decode(f.read(t, "passkey.pem"))
	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	desktest.Must(t, err)
	u := d.Visitor()
	challenge := u.Post("/passkey", nil).Find(`"challenge":"([^"]+)"`)
	clientData := fmt.Appendf(nil, `{"type":"webauthn.get","challenge":%q,"origin":%q}`, challenge, d.URL)
	site, clientHash := sha256.Sum256([]byte("localhost")), sha256.Sum256(clientData)
	data := append(site[:], 0x05, 0, 0, 0, 1) // user present and verified; signature counter
	signature := ed25519.Sign(key.(ed25519.PrivateKey), slices.Concat(data, clientHash[:]))
	encode := base64.RawURLEncoding.EncodeToString
	u.Do(http.MethodPost, "/passkey/used", "application/json", strings.NewReader(fmt.Sprintf(
		`{"id":%q,"rawId":%[1]q,"type":"public-key",
		"response":{"userHandle":%q,"clientDataJSON":%q,"authenticatorData":%q,"signature":%q}}`,
		f.manifest["passkey_id"], f.manifest["passkey_user"], encode(clientData), encode(data), encode(signature))))
	return u
}

func TestMigrationFromRelease(t *testing.T) {
	t.Parallel()
	f := unpackReleasedFixture(t)
	visit := func(name string) string { return "/visit/" + f.manifest[name] }
	file := func(name string) string { return visit(name) + "/papers/" + f.manifest[name+"_file"] }

	// The migration needs no node.
	d := f.log.Desk(desktest.Lyon, func(cfg *app.Config) { cfg.Dir = f.path("desk") })
	ada := f.signIn(t, d, "ada")
	closed := ada.Get(visit("closed")).Shows(msg("visit.accepted"), "Ada Exemple")
	closed.Row(verbatim("Brakes"), "731.45 EUR")
	closed.Row("Pads")
	closed.Row("Wash").Lacks("EUR")
	closed.Row(verbatim("Oil change"), "89.00 EUR")
	ada.Get(visit("open")).Shows("84,210 km", msg("visit.corrected", "mileage", "48,210 km"))
	ada.Get(visit("queued")).Shows(msg("visit.pending"), "255.50 EUR")
	ada.Get(visit("refused")).Shows(msg("visit.refused.hint"), "420.00 EUR")
	wantFields(t, ada.Get(visit("draft")), "work0", "Clutch", "price0", "640")
	caseDraft := ada.Get("/").Shows(desktest.VIN(2), desktest.VIN(3)).URL(`.+typed=.+`)
	f.signInWithPasskey(t, d).Get("/").Shows("Ada Exemple")
	f.signIn(t, d, "leaver").Get("/").Lacks(msg("layout.sign_out"))
	d.Visitor().Get("/join?code=" + f.manifest["invitation"]).Field(msg("auth.code"))
	if ben, err := d.Auth.Lookup(t.Context(), 2); err != nil || ben.Limit.String() != "500.00 EUR" {
		t.Errorf("account 2 is %+v (%v)", ben, err)
	}

	f.log.Start()
	d.Drain()
	wantRecords(t, f.log, desktest.VIN(5), "odometer.reading", "service.visit")
	for _, name := range []string{"closed", "open", "draft", "queued", "refused"} {
		ada.Get(file(name)).Shows(verbatim("% " + name))
	}
	ada.WaitFor(visit("erased"), msg("visit.price.erased"))
	ada.Get("/cars/" + desktest.VIN(1)).Shows("820.45 EUR")
	f.signIn(t, d, "odile").Get("/cars").Shows(desktest.VIN(1)).Lacks(desktest.VIN(2))
	ada.CheckIn(desktest.VIN(7), "7000") // signs with the migrated key
	ada.Get(caseDraft).Shows("An unfinished letter")
}

func TestFailedMigrationChangesNothing(t *testing.T) {
	t.Parallel()
	f := unpackReleasedFixture(t)
	before := f.read(t, "desk/desk.db")
	wantFailure := func(code string) {
		t.Helper()
		if _, err := app.Open(t.Context(), f.config(f.path("desk"))); fault.Code(err) != code {
			t.Fatalf("got %v, want code %s", err, code)
		}
		if !bytes.Equal(before, f.read(t, "desk/desk.db")) {
			t.Fatal("the old database was modified")
		}
		f.read(t, "desk/outbox/outbox.json")
	}
	desktest.Must(t, os.Truncate(f.path("desk/papers/"+f.manifest["queued_file"]), 20))
	wantFailure("file")
	desktest.Must(t, os.Remove(f.path("cluster/keys/dealer.example_lyon.desk.key")))
	wantFailure("desk_key")
}

func TestKillsDuringMigration_Long(t *testing.T) {
	t.Parallel()
	f := unpackReleasedFixture(t)
	for round := range max(4, killCount()/5) {
		dir := copyDirectory(t, f.path("desk"))
		database := filepath.Join(dir, store.FileName)
		process := startDeskProcess(t, f.config(dir), string(f.read(t, "cluster.toml")), "127.0.0.1:0")
		// Even rounds kill the process while the new database is being built. Odd rounds kill it just after the new
		// database has replaced the old one.
		for deadline := time.Now().Add(time.Minute); legacy.Detect(database); time.Sleep(time.Millisecond) {
			if wal, err := os.Stat(database + ".new-wal"); err == nil && round%2 == 0 && wal.Size() > int64(round)<<14 {
				break
			}
			if time.Now().After(deadline) {
				t.Fatal("the migration did not start")
			}
		}
		process.kill()

		d := f.log.Desk(desktest.Lyon, func(cfg *app.Config) { cfg.Dir = dir })
		for table, rows := range map[string]int{
			"accounts": 4, "visits": 6, "records": 10, "amounts": 5, "attachments": 7, "attachment_chunks": 3, "drafts": 1,
		} {
			wantRows(t, d, rows, table)
		}
		d.Stop()
		if left, _ := fs.Glob(os.DirFS(dir), "*"); !slices.Equal(left, []string{"desk.db", "desk.lock"}) {
			t.Errorf("round %d left %v", round, left)
		}
	}
}
