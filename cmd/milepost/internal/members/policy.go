package members

import (
	"bytes"
	"fmt"
	"os"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render"
)

// PolicyCommand returns `milepost policy`.
func PolicyCommand() *cli.Command {
	return &cli.Command{
		Name: "policy", Usage: "update trust policies, which specify the signatures that a checkpoint needs",
		Subcommands: []*cli.Command{{
			Name: "follow", Usage: "derive the current policy from an older policy and a proof file, offline",
			ArgsUsage: "OLD.policy",
			Description: "Updates a pinned policy using the bridges in a proof file. Each policy change is printed, and\n" +
				"must be covered by a checkpoint signed by the previous quorum; otherwise no policy is written.\n" +
				"Exit status: 0 updated or already current, 1 the changes cannot be verified, 2 the command could not run.",
			Flags: []cli.Flag{
				&cli.StringFlag{Name: "proof", Usage: "a recent proof `FILE` for any vehicle in this log"},
				&cli.StringFlag{Name: "o",
					Usage: "write the new policy to `FILE`, which must not exist; - is standard output"},
				&cli.StringFlag{Name: "at", Usage: "check as of this `TIME` (RFC 3339) instead of now"},
			},
			Action: followPolicy,
		}, {
			Name: "refresh", Usage: "make an old proof file verifiable under the current policy", ArgsUsage: "FILE",
			Description: "Adds a node's proof that the file's seal is included in the current checkpoint.\n" +
				"It also adds the cosignatures of outside witnesses and the seal's timestamp, if the log has any.\n" +
				"No records are added: the history is still complete only as of the file's own seal.",
			Flags:  command.ClientFlags(&cli.StringFlag{Name: "o", Usage: "write to `FILE` (default: in place)"}),
			Action: refreshProof,
		}},
	}
}

func refreshProof(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one proof file")
	if err != nil {
		return err
	}
	data, err := files.Read(args[0], verify.MaxFile)
	if err != nil {
		return err
	}
	f, err := verify.ParseFile(data)
	if err != nil {
		return fault.New(fault.Code(err), args[0], err.Error()).WithHint(fault.Hint(err))
	}
	seal, err := verify.ParseSeal(f.Seal)
	if err != nil {
		return fault.New(fault.Code(err), args[0], err.Error())
	}
	s, err := command.Dial(c, false)
	if err != nil {
		return err
	}
	bridge, err := s.Client.Bridge(c.Context, seal.Index)
	if err != nil {
		return err
	}
	// Remove any bridge proof that an earlier refresh added. Retain the bridges that prove changes of policy.
	if n := len(f.Bridges); n > 0 {
		if last, err := verify.ParseTLogProof(f.Bridges[n-1]); err == nil && last.Index == seal.Index {
			f.Bridges, bridge = f.Bridges[:n-1], withTimestampsOf(last, bridge)
		}
	}
	f.Bridges = append(f.Bridges, bridge)
	text, err := s.Client.Get(c.Context, "/v1/policy")
	if err != nil {
		return err
	}
	policy, err := verify.ParsePolicy(text)
	if err != nil {
		return err
	}
	out := f.Bytes()
	rep := verify.Verify(out, verify.Options{Policy: policy, Now: command.Now(), AllowWithheld: true})
	if !rep.Verified {
		return fault.Refuse(fault.New(fault.Code(rep.Failure), args[0],
			"the file does not verify under the current policy").Because(rep.Failure))
	}
	path := c.String("o")
	if path == "" {
		path = args[0]
	}
	if err := command.Write(c, path, out); err != nil || path == "-" {
		return err
	}
	fmt.Fprintf(c.App.Writer, "%s: %s\n", path, rep.Scope())
	fmt.Fprint(c.App.Writer, render.OutsideText(rep))
	return nil
}

func followPolicy(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "the old policy file")
	if err != nil {
		return err
	}
	if c.String("proof") == "" {
		return fault.New("usage", "--proof", "a proof file is required").WithHint("add --proof FILE with a recent proof file")
	}
	now, err := command.AsOf(c)
	if err != nil {
		return err
	}
	path := c.String("o")
	if _, err := os.Lstat(path); path != "" && path != "-" && err == nil {
		return fault.New("file_exists", path, "the file already exists").WithHint("choose another name with -o")
	}
	old, err := cluster.ReadPolicy(args[0])
	if err != nil {
		return err
	}
	data, err := files.Read(c.String("proof"), verify.MaxFile)
	if err != nil {
		return err
	}
	next, steps, err := verify.Follow(old, data, now)
	// Print messages to standard error when the policy goes to standard output.
	out := c.App.Writer
	if path == "-" {
		out = c.App.ErrWriter
	}
	for i, s := range steps {
		fmt.Fprintf(out, "step %d: %s\n", i+1, s)
	}
	if err != nil {
		return fault.Refuse(fault.New(fault.Code(err), args[0],
			"cannot verify the changes from this policy to the policy in "+c.String("proof")).Because(err).
			WithHint(fault.Hint(err)))
	}
	// Print the file's date: an old file cannot show later policy changes or key compromises.
	f, _ := verify.ParseFile(data) // Follow has already validated the file
	seal, _ := verify.ParseSeal(f.Seal)
	if at := verify.FormatLogTime(seal.Time); len(steps) == 0 {
		fmt.Fprintf(out, "The policy was in force at %s, where the file ends: there is nothing to follow.\n", at)
	} else {
		fmt.Fprintf(out, "The policy at %s, where the file ends: quorum %d of %d, tolerates %d dishonest\n", at,
			next.Quorum(), next.Of(), next.Tolerates())
	}
	if path == "" {
		return nil
	}
	return command.Write(c, path, []byte(next.Text()))
}

// withTimestampsOf copies the timestamps of a replaced bridge to its successor, as far as there is space. They cannot be
// obtained again without a new file.
func withTimestampsOf(replaced *verify.TLogProof, bridge []byte) []byte {
	proof, err := verify.ParseTLogProof(bridge)
	_, previous, previousErr := verify.ParseCheckpoint(replaced.Checkpoint)
	if err != nil || previousErr != nil {
		return bridge // the verification reports a malformed bridge
	}
	for _, sig := range previous.Sigs {
		if line := []byte(sig.Line()); stamp.IsLine(sig) && !bytes.Contains(proof.Checkpoint, line) {
			extended := slices.Concat(proof.Checkpoint, line)
			if _, _, err := verify.ParseCheckpoint(extended); err == nil {
				proof.Checkpoint = extended
			}
		}
	}
	return proof.Bytes()
}
