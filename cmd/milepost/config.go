package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/node/cluster"
)

// settings lists the options that are set by flag or environment variable rather than in the cluster file. A test
// checks it against the flags of all commands.
var settings = []struct{ env, flag, fallback string }{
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

// secretSettings lists the settings whose values are never printed.
var secretSettings = []string{"MILEPOST_GRANT"}

// unknownVariables returns the unrecognised MILEPOST_* environment variables, which are usually typos.
func unknownVariables() (names []string) {
	for _, e := range os.Environ() {
		name, v, _ := strings.Cut(e, "=")
		if v != "" && strings.HasPrefix(name, "MILEPOST_") && !strings.HasPrefix(name, "MILEPOST_TEST_") &&
			!slices.ContainsFunc(settings, func(s struct{ env, flag, fallback string }) bool { return s.env == name }) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func configCommand() *cli.Command {
	return &cli.Command{
		Name: "config", Usage: "inspect the configuration",
		Subcommands: []*cli.Command{{
			Name: "check", Usage: "print each effective setting and its source",
			Description: "Flags override the environment, which overrides the cluster file.\n" +
				"Unknown keys in the file and unknown MILEPOST_ variables are errors.",
			Flags:  []cli.Flag{configFlag, dirFlag, nodeFlag, asFlag, policyFlag, jsonFlag},
			Action: configCheck,
		}},
	}
}

// value is an effective setting.
type value struct {
	Key    string `json:"key"`
	Value  string `json:"value"`
	Source string `json:"source"` // "flag --NAME", "environment", "file" or "default"
}

func configCheck(c *cli.Context) error {
	if _, err := operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	if names := unknownVariables(); len(names) > 0 {
		var known []string
		for _, s := range settings {
			known = append(known, s.env)
		}
		return fault.New("config", names[0], "unknown environment variable").
			WithHint("valid variables are " + strings.Join(known, ", "))
	}
	cl, err := loadCluster(c)
	if err != nil {
		return err
	}
	var values []value
	for _, s := range settings {
		values = append(values, settingOf(c, s.env, s.flag, s.fallback))
	}
	inFile, err := fileValues(c.String("config"))
	if err != nil {
		return err
	}
	values = append(values, clusterValues(cl, inFile, sourceOf(c, "MILEPOST_DIR", "dir"))...)
	if c.Bool("json") {
		return json.NewEncoder(c.App.Writer).Encode(values)
	}
	width := 0
	for _, v := range values {
		width = max(width, len(v.Key))
	}
	for _, v := range values {
		fmt.Fprintf(c.App.Writer, "%-*s  %-16s  %s\n", width, v.Key, v.Source, v.Value)
	}
	return nil
}

// sourceOf returns the source of a flag's value. If the environment variable has the same value, the environment is
// reported as the source.
func sourceOf(c *cli.Context, env, flag string) string {
	fromEnv := os.Getenv(env)
	switch {
	case flag != "" && c.IsSet(flag) && fromEnv != c.String(flag):
		return "flag --" + flag
	case fromEnv != "":
		return "environment"
	}
	return "default"
}

func settingOf(c *cli.Context, env, flag, fallback string) value {
	v := value{env, fallback, sourceOf(c, env, flag)}
	switch v.Source {
	case "environment":
		v.Value = os.Getenv(env)
	case "flag --" + flag:
		v.Value = c.String(flag)
	}
	switch {
	case slices.Contains(secretSettings, env) && v.Value != "":
		v.Value = "(set)"
	case v.Value == "":
		v.Value = "-"
	}
	return v
}

// fileValues returns the keys that a cluster file sets explicitly.
func fileValues(path string) (map[string]any, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, fault.New("config", path, "cannot read the file").Because(files.Bare(err))
	}
	out := map[string]any{}
	return out, toml.Unmarshal(data, &out)
}

// clusterValues lists the settings of a cluster file, including defaults for omitted keys.
func clusterValues(cl *cluster.Cluster, inFile map[string]any, dirSource string) (values []value) {
	set := func(in map[string]any, key string) string {
		if _, ok := in[key]; ok {
			return "file"
		}
		return "default"
	}
	add := func(key, val, source string) {
		if val == "" {
			val = "-"
		}
		values = append(values, value{key, val, source})
	}
	full := func(path string) string {
		if abs, err := filepath.Abs(path); err == nil {
			return abs
		}
		return path
	}
	if dirSource == "default" {
		dirSource = set(inFile, "dir")
	}
	add("name", cl.Name, set(inFile, "name"))
	add("dir", full(cl.Path()), dirSource)
	add("timeout", cl.Timeout, set(inFile, "timeout"))
	add("founding", full(cl.FoundingPath()), set(inFile, "founding"))
	add("policy", full(cl.PolicyPath()), set(inFile, "policy"))
	add("website", cl.Website, set(inFile, "website"))
	add("governors.names", strings.Join(cl.Governs.Names, ", "), "file")
	add("governors.threshold", strconv.Itoa(cl.Governs.Threshold), "file")
	governors, _ := inFile["governors"].(map[string]any)
	add("governors.contact", cl.Governs.Contact, set(governors, "contact"))
	tables := func(name string, i int) map[string]any {
		list, _ := inFile[name].([]any)
		if i < len(list) {
			t, _ := list[i].(map[string]any)
			return t
		}
		return nil
	}
	for i, m := range cl.Members {
		at, t := "member["+m.Name+"].", tables("member", i)
		add(at+"legal_name", m.LegalName, set(t, "legal_name"))
		add(at+"kind", strings.Join(m.Kind, ", "), set(t, "kind"))
		add(at+"country", m.Country, set(t, "country"))
		add(at+"zone", m.Zone, set(t, "zone"))
		add(at+"admins", strings.Join(m.Admins, ", "), set(t, "admins"))
		add(at+"wmi", strings.Join(m.WMI, ", "), set(t, "wmi"))
	}
	for i, n := range cl.Nodes {
		at, t := "node["+n.ID+"].", tables("node", i)
		listen := n.Listen
		if listen == "" {
			listen = n.Address
		}
		add(at+"member", n.Member, set(t, "member"))
		add(at+"address", n.Address, set(t, "address"))
		add(at+"listen", listen, set(t, "listen"))
		add(at+"votes", strconv.FormatBool(n.Votes), set(t, "votes"))
		add(at+"tls_key", n.TLSKey, set(t, "tls_key"))
	}
	return values
}
