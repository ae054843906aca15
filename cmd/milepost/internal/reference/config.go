package reference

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
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/cluster"
)

// ConfigCommand returns `milepost config`.
func ConfigCommand() *cli.Command {
	return &cli.Command{
		Name: "config", Usage: "inspect the configuration",
		Subcommands: []*cli.Command{{
			Name: "check", Usage: "print each effective setting and its source",
			Description: "Flags override the environment, which overrides the cluster file.\n" +
				"Unknown keys in the file and unknown MILEPOST_ variables are errors.",
			Flags: []cli.Flag{command.ConfigFlag, command.DirFlag, command.NodeFlag, command.AsFlag,
				command.PolicyFlag, command.JSONFlag},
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
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	if names := command.UnknownVariables(); len(names) > 0 {
		var known []string
		for _, s := range command.Settings {
			known = append(known, s.Env)
		}
		return fault.New("config", names[0], "unknown environment variable").
			WithHint("valid variables are " + strings.Join(known, ", "))
	}
	cl, err := command.LoadCluster(c)
	if err != nil {
		return err
	}
	var values []value
	for _, s := range command.Settings {
		values = append(values, settingOf(c, s.Env, s.Flag, s.Fallback))
	}
	inFile, err := fileValues(c.String("config"))
	if err != nil {
		return err
	}
	values = append(values, clusterValues(cl, inFile, command.SourceOf(c, "MILEPOST_DIR", "dir"))...)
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

func settingOf(c *cli.Context, env, flag, fallback string) value {
	v := value{env, fallback, command.SourceOf(c, env, flag)}
	switch v.Source {
	case "environment":
		v.Value = os.Getenv(env)
	case "flag --" + flag:
		v.Value = c.String(flag)
	}
	switch {
	case slices.Contains(command.SecretSettings, env) && v.Value != "":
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
