package nodes

import (
	"encoding/json"
	"fmt"
	"sync"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/record"
)

// dataCommands returns the commands that administer a node's data directory.
func dataCommands() []*cli.Command {
	own := &cli.StringFlag{Name: "node", EnvVars: []string{"MILEPOST_NODE"}, Usage: "the node's `ID`"}
	return []*cli.Command{
		recoverCommand(own),
		importDocumentsCommand(own),
		{
			Name: "backup", Usage: "make a consistent backup of a running or stopped node", ArgsUsage: "DIR",
			Description: "DIR must be new or empty. Run the command on the node's machine, because it uses the node's TLS key.\n" +
				"The backup contains raft.db, tree.db, heads.db and manifest.json, and appears under its name only after\n" +
				"it has been verified. It contains no keys: store those separately, together with cluster.toml and\n" +
				"founding.json. A running node continues to serve requests, but its files grow during the backup.\n" +
				"To verify the backup later, use `milepost node check DIR` or `milepost audit DIR`.",
			Flags: []cli.Flag{command.ConfigFlag, command.DirFlag, own, command.JSONFlag,
				&cli.BoolFlag{Name: "documents", Usage: "include the node's documents; restoring them requires its documents key"}},
			Action: nodeBackup,
		},
		{
			Name: "restore", Usage: "bring back a node that lost its data, or initialise a new node from a backup",
			ArgsUsage: "[BACKUP]",
			Description: "The node's data directory must be new or empty. The manifest, pages, hashes, signatures, write rights and\n" +
				"the checkpoint's quorum are all verified first. Documents are restored if the backup has them. The source\n" +
				"node's votes and cosignatures are not copied. On starting, the node fetches later records and erasures.\n" +
				"A node that has lost its data but not its keys rejoins under its own ID, from any node's backup or, with\n" +
				"--rejoin, without one. It neither votes nor cosigns until its peers have confirmed its tree. The only\n" +
				"node of a log has no peers, and needs `milepost node recover`.",
			Flags: []cli.Flag{command.ConfigFlag, command.DirFlag, own, command.PolicyFlag, command.JSONFlag,
				documentsKeyFlag,
				&cli.BoolFlag{Name: "rejoin", Usage: "the node has lost its data; BACKUP is then optional"}},
			Action: nodeRestore,
		},
		{
			Name: "rebuild", Usage: "rebuild tree.db from raft.db", ArgsUsage: "[DATA-DIR]",
			Description: "The node must be stopped. Every record is verified again, and the new tree must match every checkpoint\n" +
				"that the node has cosigned. Only then is the old tree renamed to tree.db.old.\n" +
				"DATA-DIR defaults to the data directory of --node.",
			Flags: []cli.Flag{command.ConfigFlag, command.DirFlag, own, command.JSONFlag}, Action: nodeRebuild,
		},
		{
			Name: "check", Usage: "check the databases in a data directory or backup for corruption", ArgsUsage: "[DATA-DIR]",
			Description: "Reads every page and recomputes every hash, from the ledger up to the cosigned checkpoints. To verify\n" +
				"signatures and write rights, use `milepost audit`. The node must be stopped; a running node checks itself\n" +
				"in the background (node run --scrub). DATA-DIR defaults to the data directory of --node.\n" +
				"Exit status: 0 intact, 1 corrupt, 2 the check could not be run.",
			Flags: []cli.Flag{command.ConfigFlag, command.DirFlag, own, command.JSONFlag, askFlag}, Action: nodeCheck,
		},
	}
}

// ownNode returns the cluster and the ID of the node selected by --node.
func ownNode(c *cli.Context) (*cluster.Cluster, string, error) {
	cl, err := command.LoadCluster(c)
	if err != nil {
		return nil, "", err
	}
	id := c.String("node")
	if here := cl.NodesHere(); id == "" && len(here) == 1 {
		id = here[0]
	}
	if id == "" {
		return nil, "", fault.New("usage", "--node", "which node?").WithHint("add --node ID, or set MILEPOST_NODE")
	}
	n, err := cl.Node(id)
	if err != nil {
		return nil, "", err
	}
	return cl, n.ID, nil
}

// dataDir returns the directory given as an argument, or else the directory of --node. id is empty if the node is
// unknown.
func dataDir(c *cli.Context) (dir, id string, err error) {
	args, err := command.Operands(c, 0, 1, "one data directory")
	if err != nil {
		return "", "", err
	}
	if len(args) == 1 {
		return args[0], c.String("node"), nil
	}
	cl, id, err := ownNode(c)
	if err != nil {
		return "", "", err
	}
	return cl.DataPath(id), id, nil
}

func nodeBackup(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one new directory")
	if err != nil {
		return err
	}
	cl, id, err := ownNode(c)
	if err != nil {
		return err
	}
	m, err := datadir.Backup(c.Context, datadir.BackupOptions{
		Cluster: cl, ID: id, Dir: args[0], Passphrase: sync.OnceValues(command.Passphrase(c)), Now: command.Now,
		Documents: c.Bool("documents"),
	})
	if err != nil {
		return err
	}
	out := c.App.Writer
	if c.Bool("json") {
		return json.NewEncoder(out).Encode(m)
	}
	total := int64(0)
	for _, f := range m.Files {
		total += f.Size
	}
	fmt.Fprintf(out, "Backup of node %s in %s, %d bytes, checked.\n", m.Node, args[0], total)
	fmt.Fprintf(out, "Log: %s\nFingerprint: %s\n", m.Origin, record.Fingerprint(m.Origin))
	fmt.Fprintf(out, "Tree size %d, root %s, up to ledger entry %d.\n", m.TreeSize, m.Root, m.Applied)
	if c.Bool("documents") {
		printDocuments(c, m.Documents)
	} else {
		fmt.Fprintln(out, "Documents are not included; add --documents to include them.")
	}
	return nil
}

func nodeRestore(c *cli.Context) error {
	least := 1
	if c.Bool("rejoin") {
		least = 0
	}
	args, err := command.Operands(c, least, 1, "one backup, or --rejoin to copy the log from the other nodes")
	if err != nil {
		return err
	}
	cl, id, err := ownNode(c)
	if err != nil {
		return err
	}
	if len(args) == 0 {
		return rejoinWithoutBackup(c, cl, id)
	}
	opt := datadir.RestoreOptions{Cluster: cl, ID: id, Backup: args[0], Rejoin: c.Bool("rejoin"), Now: command.Now(),
		Keys: documentKeys(c)}
	if c.String("policy") != "" {
		if opt.Policy, err = command.LoadPolicy(c); err != nil {
			return err
		}
	}
	progress, end := command.ProgressBar(c)
	defer end()
	opt.Progress = progress
	rep, err := datadir.Restore(c.Context, opt)
	if err != nil {
		if fault.Code(err) == "restore_wrong" {
			return fault.Refuse(err)
		}
		return err
	}
	end()
	out := c.App.Writer
	if c.Bool("json") {
		return json.NewEncoder(out).Encode(rep)
	}
	fmt.Fprintf(out, "Node %s begins with %d records under %d seals, replayed and verified: tree size %d, root %s.\n", id, rep.Records, rep.Seals, rep.Size, rep.Root)
	fmt.Fprintf(out, "Log: %s\nFingerprint: %s\n", rep.Origin, record.Fingerprint(rep.Origin))
	printDocuments(c, rep.Documents)
	rejoining, err := datadir.Rejoining(cl, id)
	if rejoining {
		printRejoinSteps(c, id)
	} else {
		fmt.Fprintf(out, "Start it: milepost node run --node %s. Once the governors have registered it, it fetches later records from its peers.\n", id)
	}
	return err
}

func rejoinWithoutBackup(c *cli.Context, cl *cluster.Cluster, id string) error {
	origin, err := datadir.Rejoin(cl, id)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return json.NewEncoder(c.App.Writer).Encode(datadir.AuditReport{Origin: origin})
	}
	fmt.Fprintf(c.App.Writer, "Node %s begins without data.\nLog: %s\nFingerprint: %s\n", id, origin, record.Fingerprint(origin))
	printRejoinSteps(c, id)
	return nil
}

func printRejoinSteps(c *cli.Context, id string) {
	fmt.Fprintf(c.App.Writer, "Start it: milepost node run --node %s. It copies the missing records from its peers,\n"+
		"and votes and cosigns again once they have confirmed its tree. Leave the other nodes running.\n"+
		"`milepost cluster status` shows its progress. Never start the node from its previous disk again.\n", id)
}

func nodeRebuild(c *cli.Context) error {
	dir, id, err := dataDir(c)
	if err != nil {
		return err
	}
	progress, end := command.ProgressBar(c)
	defer end()
	rep, err := datadir.Rebuild(c.Context, dir, command.FixedActivity(progress, "replaying"))
	if err != nil {
		if fault.Code(err) == "rebuild_differs" {
			return fault.Refuse(err)
		}
		return err
	}
	end()
	// Clear the corruption marker only if the other files are intact too.
	check, err := datadir.Check(c.Context, dir,
		datadir.CheckOptions{Node: id, Progress: command.FixedActivity(progress, "checking")})
	if err != nil {
		return err
	}
	out := c.App.Writer
	if c.Bool("json") {
		if err := json.NewEncoder(out).Encode(rep); err != nil {
			return err
		}
	} else {
		fmt.Fprintf(out, "tree.db was rebuilt from %d ledger entries: tree size %d, root %s; %d stored checkpoints match it.\n", rep.Entries, rep.Size, rep.Root, rep.Heads)
		if rep.Aside != "" {
			fmt.Fprintf(out, "The previous tree is %s; delete it once the node is running.\n", rep.Aside)
		}
	}
	if len(check.Damage) > 0 {
		for _, d := range check.Damage {
			fmt.Fprintf(c.App.ErrWriter, "milepost: %s\n", d)
		}
		return fault.Refuse(command.ErrShown)
	}
	_, err = datadir.ClearDamage(dir)
	return err
}

func nodeCheck(c *cli.Context) error {
	dir, id, err := dataDir(c)
	if err != nil {
		return err
	}
	opt := datadir.CheckOptions{Node: id, Now: command.Now()}
	if opt.Elsewhere, err = peerCheckpoints(c, id); err != nil {
		return err
	}
	progress, end := command.ProgressBar(c)
	defer end()
	opt.Progress = command.FixedActivity(progress, "checking")
	rep, err := datadir.Check(c.Context, dir, opt)
	if err != nil {
		return err
	}
	end()
	rep.SetBack = staleDataWarning(c, id)
	out := c.App.Writer
	if c.Bool("json") {
		if err := json.NewEncoder(out).Encode(rep); err != nil {
			return err
		}
	} else {
		if len(rep.Damage) == 0 {
			printCheckPassed(out, dir, rep.Size, rep.SetBack, rep.Held)
		} else {
			fmt.Fprintf(out, "DAMAGED: %s\n", dir)
			for _, d := range rep.Damage {
				fmt.Fprintf(out, "  %s\n", d)
			}
			for _, hint := range datadir.Advice(rep.Damage) {
				fmt.Fprintf(out, "  hint: %s\n", hint)
			}
		}
		fmt.Fprintf(out, "Read %d ledger entries, %d records under %d seals, %d histories, %d cosigned heads.\n", rep.Entries, rep.Records, rep.Seals, rep.Histories, rep.Heads)
		if rep.Root != "" {
			fmt.Fprintf(out, "Tree size %d, root %s.\n", rep.Size, rep.Root)
		}
	}
	if len(rep.Damage) > 0 {
		return fault.Refuse(command.ErrShown)
	}
	cleared, err := datadir.ClearDamage(dir)
	if cleared {
		fmt.Fprintln(c.App.ErrWriter, "milepost: the corruption that stopped the node is gone; it can be started again")
	}
	if err == nil && rep.SetBack != "" {
		return fault.Refuse(command.ErrShown)
	}
	return err
}
