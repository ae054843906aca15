package apps

import (
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/desk"
	"github.com/milepost-log/milepost/node/doctor"
)

// ExamineDesks returns the lines of `milepost doctor` about the desks on this machine.
func ExamineDesks(c *cli.Context) (lines []doctor.Line) {
	cl, err := command.LoadCluster(c)
	if err != nil {
		return nil // the doctor has reported this
	}
	members := cl.MemberNames()
	if member := c.String("as"); member != "" {
		members = []string{member}
	}
	for _, member := range members {
		cfg := deskOf(c, cl, member)
		_, noKey := os.Stat(cl.KeyPath(member, keyfile.UseDesk))
		if _, noData := os.Stat(cfg.Dir); noKey != nil || noData != nil && !c.IsSet("data") {
			continue
		}
		problems, err := desk.Problems(c.Context, cfg)
		if err != nil {
			problems = append(problems, fmt.Errorf("cannot read the database: %w", err))
		}
		for _, problem := range problems {
			says := fmt.Sprintf("%s: %v [%s]", member, problem, fault.Code(problem))
			lines = append(lines, doctor.Line{State: doctor.Warning, About: "desk", Says: says, Do: fault.Hint(problem)})
		}
		if len(problems) == 0 {
			says := member + ": no outside service is failing, and no message was given up"
			lines = append(lines, doctor.Line{State: doctor.OK, About: "desk", Says: says})
		}
	}
	return lines
}
