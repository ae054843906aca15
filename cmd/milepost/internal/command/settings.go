package command

import (
	"os"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"
)

// Setting is an option with an environment variable.
type Setting struct {
	Env      string
	Flag     string // name of the equivalent flag; "" if there is none
	Fallback string // default value
}

// Settings lists the options that are set by flag or environment variable rather than in the cluster file. A test
// checks it against the flags of all commands.
var Settings = []Setting{
	{"MILEPOST_CONFIG", "config", "cluster.toml"},
	{"MILEPOST_DIR", "dir", ""},
	{"MILEPOST_NODE", "node", ""},
	{"MILEPOST_AS", "as", ""},
	{"MILEPOST_ADMIN", "admin", ""},
	{"MILEPOST_POLICY", "policy", ""},
	{"MILEPOST_GRANT", "grant", ""},
	{"MILEPOST_WEB", "web", ""},
	{"MILEPOST_UNIT", "unit", ""},
	{"MILEPOST_BROWSER", "browser", ""},
	{"MILEPOST_LOG_JSON", "log-json", "false"},
	{"MILEPOST_LOG_LEVEL", "log-level", "info"},
	{"MILEPOST_SCRUB", "scrub", "24h0m0s"},
	{"MILEPOST_MIN_FREE", "min-free", "256"},
	{"MILEPOST_DOCUMENT_SHARE", "document-share", "20"},
	{"MILEPOST_MAX_REQUESTS", "max-requests", "10000"},
	{"MILEPOST_METRICS", "metrics", ""},
	{"MILEPOST_BACKUP", "backup", ""},
	{"MILEPOST_BACKUP_EVERY", "backup-every", "24h0m0s"},
	{"MILEPOST_BACKUP_KEEP", "backup-keep", "14"},
	{"MILEPOST_BACKUP_DOCUMENTS", "backup-documents", "false"},
	{"MILEPOST_OUTBOX", "outbox", ""},
	{"MILEPOST_WORKSHOP", "workshop", ""},
	{"MILEPOST_WATCH_FOLDER", "watch-folder", ""},
	{"MILEPOST_PASSPHRASE_FILE", "", ""},
}

// SecretSettings lists the settings whose values are never printed.
var SecretSettings = []string{"MILEPOST_GRANT"}

// UnknownVariables returns the unrecognised MILEPOST_* environment variables, which are usually typos.
func UnknownVariables() (names []string) {
	for _, e := range os.Environ() {
		name, v, _ := strings.Cut(e, "=")
		if v != "" && strings.HasPrefix(name, "MILEPOST_") && !strings.HasPrefix(name, "MILEPOST_TEST_") &&
			!slices.ContainsFunc(Settings, func(s Setting) bool { return s.Env == name }) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// SourceOf returns the source of a flag's value. If the environment variable has the same value, the environment is
// reported as the source.
func SourceOf(c *cli.Context, env, flag string) string {
	fromEnv := os.Getenv(env)
	switch {
	case flag != "" && c.IsSet(flag) && fromEnv != c.String(flag):
		return "flag --" + flag
	case fromEnv != "":
		return "environment"
	}
	return "default"
}

// PassphraseDescription describes MILEPOST_PASSPHRASE_FILE, the only setting without a flag.
const PassphraseDescription = "a file containing the passphrase for key files"
