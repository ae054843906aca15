package vehicles

import (
	"context"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/render/page"
)

// Proof returns the vehicle's proof file, after verifying it.
func (s *Service) Proof(ctx context.Context, by authz.Principal, vin string) (File, error) {
	input, err := s.fetchProof(ctx, by, vin)
	if err != nil {
		return File{}, err
	}
	file := File{Name: input.FileName, MediaType: "application/json", Content: input.File}
	return file, s.recordExport(ctx, by, "vehicle.proof_saved", vin)
}

// ReportOptions selects the form of an evidence report.
type ReportOptions struct {
	Language i18n.Language
	Summary  bool   // the one-page summary instead of the full report
	Case     string // if not empty, the report covers this case alone
}

// Report returns the evidence report as HTML.
func (s *Service) Report(ctx context.Context, by authz.Principal, vin string, options ReportOptions) ([]byte, error) {
	var related []string
	if options.Case != "" {
		if err := by.RequireVehicle(authz.ViewCases, vin); err != nil {
			return nil, err
		}
		related = []string{"workshop"}
	}
	input, err := s.fetchProof(ctx, by, vin, related...)
	if related != nil && logclient.IsForbidden(err) {
		// Inspection bodies and insurers read disputes without the workshop history, which only warranty claims need.
		input, err = s.fetchProof(ctx, by, vin)
	}
	if err != nil {
		return nil, err
	}
	if options.Case != "" {
		if input.Case, err = input.FindCase(options.Case); err != nil {
			return nil, store.ErrNotFound
		}
	}
	input.Lang, input.Summary = string(options.Language), options.Summary
	report, err := page.HTML(input)
	if err != nil {
		return nil, err
	}
	return report, s.recordExport(ctx, by, "vehicle.report_opened", vin)
}

func (s *Service) fetchProof(ctx context.Context, by authz.Principal, vin string, related ...string) (page.Input, error) {
	history, err := s.open(ctx, by, vin, s.cfg.Model.History)
	if err != nil {
		return page.Input{}, err
	}
	input := page.Input{
		FileName: strings.ReplaceAll(vin, "/", "_") + ".mileproof",
		VIN:      history.Subject(), Now: s.cfg.DB.Now(), Version: client.Version, Allowed: true,
	}
	if input.Policy, err = s.cfg.Log.Policy(); err != nil {
		return input, err
	}
	input.File, err = logclient.CallForProof(ctx, s.cfg.Log, func(ctx context.Context, node *client.Client) ([]byte, error) {
		return node.Proof(ctx, history.Subject(), related...)
	})
	if err != nil {
		return input, err
	}
	input.Verify(history.Subject())
	if failure := input.Report.Failure; !input.Report.Verified {
		return input, fault.New(fault.Code(failure), "", "the node sent a proof file that does not verify").
			Because(failure)
	}
	return input, nil
}

func (s *Service) recordExport(ctx context.Context, by authz.Principal, action, vin string) error {
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		return audit.Record(tx, audit.Event{Account: by.Account, Action: action, Subject: record.VehicleSubject(vin)})
	})
}
