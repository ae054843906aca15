package records

import (
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
)

// enableLookups gives the draft functions that fetch the arbitrators and the vehicle's history on demand. The history is
// fetched only once.
func (n *newDraft) enableLookups(c *cli.Context, ask *asker) {
	n.arbitrators = func() (names []string) {
		s, err := command.Dial(c, true)
		if err != nil {
			return nil
		}
		members, _ := s.Client.Members(c.Context) // on failure, the user can still type a name
		for _, m := range members {
			if slices.Contains(m.Kinds, "ARB") && m.Suspended == nil {
				names = append(names, m.Name)
			}
		}
		return names
	}
	var known *client.Vehicle
	n.look = func() (*client.Vehicle, error) {
		if known != nil {
			return known, nil
		}
		if n.vehicle == "" {
			if err := n.askVehicle(c, ask); err != nil {
				return nil, err
			}
		}
		s, err := command.Dial(c, true)
		if err != nil {
			return nil, err
		}
		known, err = s.Client.Vehicle(c.Context, n.vehicle, s.Member)
		if fault.Code(err) == "no_access" && c.String("case") == "" {
			// A member without read access may still refer to its own records.
			if own := s.Client.OwnVehicle(c.Context, n.vehicle, s.Member); own != nil {
				known, err = own, nil
			}
		}
		return known, err
	}
}

// expandHash converts prompt input (menu numbers or abbreviated hashes, separated by commas) to full hashes.
func (n *newDraft) expandHash(f record.Field, s string) (string, error) {
	if l, ok := f.Kind.(record.List); ok && len(n.choices) > 0 && !strings.HasPrefix(s, "[") {
		all := strings.Split(s, ",")
		for i := range all {
			var err error
			if all[i], err = n.expandHash(record.Field{Name: f.Name, Kind: l.Of}, strings.TrimSpace(all[i])); err != nil {
				return "", err
			}
		}
		return strings.Join(all, ","), nil
	}
	hash := strings.ToLower(s)
	if i, err := strconv.Atoi(s); err == nil && i > 0 && i <= len(n.choices) {
		return n.choices[i-1], nil
	}
	if _, isRef := f.Kind.(record.Ref); !isRef || n.look == nil || !record.IsShortHash(hash) && hash != form.Newest {
		return s, nil
	}
	h, err := n.look()
	if err != nil {
		return "", err
	}
	return h.Whole(f.Name, hash)
}

// findRecord expands a hash prefix using the history of --vehicle.
func findRecord(c *cli.Context, s *command.Session, hash string) (string, error) {
	vin := c.String("vehicle")
	if vin == "" {
		return "", fault.New("usage", "--vehicle", "which vehicle has the record beginning with "+hash+"?").
			WithHint("add --vehicle VIN, or give all 64 digits")
	}
	subject, err := record.TypedVehicle(vin)
	if err != nil {
		return "", fault.New(fault.Code(err), "--vehicle", err.Error()).WithHint(fault.Hint(err))
	}
	h, err := s.Client.Vehicle(c.Context, subject, s.Member)
	if err != nil {
		return "", err
	}
	return h.Whole("", hash)
}
