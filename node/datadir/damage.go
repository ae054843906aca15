package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/heads"
)

// Files of a data directory.
const (
	LedgerFile = "raft.db"
	TreeFile   = "tree.db"
	markFile   = "damaged.json" // records the corruption that stopped the node
)

// Damage describes stored data that does not match the signed tree, and gives its location as precisely as possible.
type Damage struct {
	Node     string  `json:"node"`
	File     string  `json:"file"`
	Entry    uint64  `json:"ledger_entry,omitempty"`
	Position *int    `json:"position,omitempty"` // the record's position in its ledger entry
	Leaf     *uint64 `json:"leaf,omitempty"`     // log index
	LeafHash string  `json:"leaf_hash,omitempty"`
	Record   string  `json:"record,omitempty"` // type, author and ID, if readable
	What     string  `json:"what"`
}

func (d Damage) String() string {
	var where []string
	if d.Leaf != nil {
		where = append(where, fmt.Sprintf("leaf %d", *d.Leaf))
	}
	if d.Record != "" {
		where = append(where, d.Record)
	}
	if d.LeafHash != "" {
		where = append(where, "leaf hash "+d.LeafHash)
	}
	if d.Position != nil {
		where = append(where, fmt.Sprintf("position %d of ledger entry %d", *d.Position, d.Entry))
	} else if d.Entry > 0 {
		where = append(where, fmt.Sprintf("ledger entry %d", d.Entry))
	}
	at := fmt.Sprintf("node %s, %s: ", d.Node, d.File)
	if len(where) > 0 {
		at += strings.Join(where, ", ") + ": "
	}
	return at + d.What
}

// damageHint returns the remedy for corruption in a file.
func damageHint(file string) string {
	switch file {
	case TreeFile:
		return "stop the node and run `milepost node rebuild`, which recreates tree.db from raft.db"
	case LedgerFile:
		return "a running node repairs the entry from a peer if it can verify the replacement; otherwise, " + heads.ReplaceNode
	}
	return heads.ReplaceNode
}

// Fault returns the finding as an error with a hint.
func (d Damage) Fault() *fault.Error {
	return fault.New("damaged", "", d.String()).WithHint(damageHint(d.File))
}

// MarkDamaged writes a marker file that lists the corruption that is stopping a node. Without the marker, a
// restarted node could run for hours before the scrub found the corruption again.
func MarkDamaged(dir string, all []Damage) error {
	data, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	if err := durable.WriteFile(filepath.Join(dir, markFile), append(data, '\n'), 0o600); err != nil {
		return fmt.Errorf("save the corruption marker: %w", err)
	}
	return nil
}

// RefuseDamaged fails if the data directory has a corruption marker.
func RefuseDamaged(dir string) error {
	data, err := os.ReadFile(filepath.Join(dir, markFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if errors.Is(err, fs.ErrPermission) {
		return fault.New("data_dir", dir, "cannot read the corruption marker").Because(err)
	}
	var all []Damage
	if err == nil {
		err = json.Unmarshal(data, &all)
	}
	if err != nil || len(all) == 0 {
		return fault.New("damaged", dir, "this node stopped because its data is corrupt").Because(err).
			WithHint("run `milepost node check`")
	}
	return all[0].Fault()
}

// ClearDamage removes the corruption marker after a successful check, and reports whether there was one.
func ClearDamage(dir string) (bool, error) {
	err := os.Remove(filepath.Join(dir, markFile))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, fault.New("file", filepath.Join(dir, markFile), "cannot remove the corruption marker").Because(err)
	}
	return true, nil
}

// Advice returns the distinct remedies for a list of findings.
func Advice(all []Damage) (hints []string) {
	for _, d := range all {
		if h := damageHint(d.File); !slices.Contains(hints, h) {
			hints = append(hints, h)
		}
	}
	return hints
}

// Databases are the files of a data directory that grow with the log.
var Databases = []string{LedgerFile, TreeFile, heads.File}
