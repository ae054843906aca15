package command

import (
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/importer"
)

// Flags that commands of several groups accept.
var (
	ConfigFlag = &cli.StringFlag{Name: "config", Value: "cluster.toml", EnvVars: []string{"MILEPOST_CONFIG"},
		Usage: "the cluster `FILE`"}
	DirFlag = &cli.StringFlag{Name: "dir", EnvVars: []string{"MILEPOST_DIR"},
		Usage: "use `DIR` for keys, the genesis file and data, overriding the cluster file"}
	NodeFlag = &cli.StringFlag{Name: "node", EnvVars: []string{"MILEPOST_NODE"},
		Usage: "connect to node `ID` (default: any reachable node)"}
	AsFlag     = &cli.StringFlag{Name: "as", EnvVars: []string{"MILEPOST_AS"}, Usage: "act as `MEMBER`"}
	PolicyFlag = &cli.StringFlag{Name: "policy", EnvVars: []string{"MILEPOST_POLICY"}, Usage: "the trust policy `FILE`"}
	JSONFlag   = &cli.BoolFlag{Name: "json", Usage: "print JSON"}
	GrantFlag  = &cli.StringFlag{Name: "grant", EnvVars: []string{"MILEPOST_GRANT"},
		Usage: "read without an account, using the `SECRET` from a grant link"}
	OutFlag   = &cli.StringFlag{Name: "o", Usage: "write to `FILE`; - is standard output"}
	KeyFlag   = &cli.StringFlag{Name: "key", Usage: "read the record key from `FILE` instead of the cluster directory"}
	ActorFlag = &cli.StringFlag{Name: "actor", Usage: "the `ACTOR` that the signing key is bound to, if any"}
)

// ClientFlags returns the flags for commands that connect to a node.
func ClientFlags(more ...cli.Flag) []cli.Flag {
	return append([]cli.Flag{ConfigFlag, DirFlag, NodeFlag, AsFlag}, more...)
}

// GovernorKeyFlag lets a governor use a command without a member's key. Dial honours it.
var GovernorKeyFlag = &cli.StringFlag{Name: "key",
	Usage: "connect with the governor's key in `FILE` instead of a member's TLS key"}

var UnitFlag = &cli.StringFlag{Name: "unit", EnvVars: []string{"MILEPOST_UNIT"},
	Usage: "show mileages in `UNIT`: km, mi or as-entered"}

// OwnNodeFlag selects the node to operate on, whereas NodeFlag selects a node to connect to.
var OwnNodeFlag = &cli.StringFlag{Name: "node", EnvVars: []string{"MILEPOST_NODE"}, Usage: "the `ID` of the local node"}

// AsOf returns the time given by --at, or the current time.
func AsOf(c *cli.Context) (time.Time, error) {
	if !c.IsSet("at") {
		return Now(), nil
	}
	if t, err := time.Parse(time.RFC3339, c.String("at")); err == nil {
		return t, nil
	}
	text, _, err := importer.When(c.String("at"), time.UTC) // a day begins at midnight UTC
	if err != nil {
		return time.Time{}, fault.New("usage", "--at", "not a time such as 2026-05-04T10:12:00Z, or an unambiguous date")
	}
	return time.Parse(time.RFC3339, text)
}
