// Package keyfile stores private keys on disk, one key per file.
//
// A key file has mode 0600 and exactly four lines:
//
//	milepost/key@v1
//	use: record
//	name: dealer.example/lyon
//	seed: <base64 of 32 bytes>
//
// With a passphrase, these lines are encrypted in the armoured age format (scrypt), so `age --decrypt` can also open
// the file.
//
// The package never overwrites a file, syncs new files before WriteFile returns, rejects files that other users can
// read, and omits the seed when a Key is printed or logged. Callers are responsible for obtaining passphrases and
// deciding what a key may sign.
//
// The file system must honour O_EXCL and fsync. File permissions are not checked on Windows.
package keyfile
