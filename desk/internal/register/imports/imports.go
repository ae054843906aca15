package imports

import (
	"bytes"
	"context"
	"errors"
	"net/url"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record/importer"
)

// ImportRecords lets a user import readings and work orders from a file.
var ImportRecords = authz.Permit("records.import", authz.Administrator, authz.Reception)

// Limits of an import at the desk. Larger files need the command line.
const (
	MaxBytes = 2 << 20
	MaxRows  = 5000

	previewLifetime = 30 * time.Minute
	planTimeout     = 2 * time.Minute
)

// Service builds import plans and signs their records.
type Service struct {
	DB     *store.DB
	Log    *logclient.Client
	Submit *submit.Service
	Origin string // origin of the log
	Signer func(tx *store.Tx, account int64) (certs.Signer, error)

	previews sync.Map // maps each account number to its latest *Preview
}

// Options describe a file. All are optional.
type Options struct {
	Mapping string // as for `milepost import --map`
	VIN     string // for a file without a vehicle column
	Sheet   string
}

// Preview is a plan that awaits confirmation.
type Preview struct {
	*importplan.Plan
	ID string // the form ID under which its records are signed
}

// ToSign returns the number of rows that will be imported if the preview is confirmed.
func (p *Preview) ToSign() int { return p.Counts[importplan.New] + p.Counts[importplan.Suspicious] }

// Path returns the URL path of a preview. After confirmation, the same page shows the import's progress.
func Path(id string) string { return "/import?preview=" + url.QueryEscape(id) }

var errExpired = i18n.NewError("not_found", i18n.M("import.expired"))

// Plan compares a file with the log, and returns the ID of the resulting preview. Invalid input is reported as
// form.Errors.
func (s *Service) Plan(ctx context.Context, by authz.Principal, file []byte, options Options) (string, error) {
	if err := by.Require(ImportRecords); err != nil {
		return "", err
	}
	key, err := store.Read(ctx, s.DB, func(tx *store.Tx) (certs.Signer, error) { return s.Signer(tx, by.Account) })
	if err != nil {
		return "", err
	}
	author := importplan.Author{Member: s.Log.Name(), Actor: by.Actor(), Origin: s.Origin, Key: key}
	preview := &Preview{ID: drafts.NewID(s.DB.Now())}
	err = s.checkSize(ctx, file, options)
	if err == nil {
		err = s.Log.DoWithin(ctx, planTimeout, func(ctx context.Context, node *client.Client) error {
			rows, err := s.open(ctx, file, options)
			if err == nil {
				preview.Plan, err = importplan.Build(ctx, rows, importplan.Config{Log: node, Author: author, Now: s.DB.Now})
			}
			return err
		})
	}
	if _, invalid := errors.AsType[form.Errors](err); invalid || logclient.IsUnavailable(err) {
		return "", err
	}
	if err != nil {
		return "", form.Errors{"file": i18n.M("import.unreadable", "reason", err.Error(), "code", fault.Code(err))}
	}
	if err := checkTexts(preview.Plan); err != nil {
		return "", err
	}
	s.previews.Store(by.Account, preview)
	id := preview.ID // Capture only the ID, so that the timer does not keep a replaced plan in memory.
	time.AfterFunc(previewLifetime, func() { s.previews.CompareAndDelete(by.Account, s.preview(by, id)) })
	return id, nil
}

func (s *Service) checkSize(ctx context.Context, file []byte, options Options) error {
	tooLarge := form.Errors{"file": i18n.M("import.too_large", "rows", MaxRows, "size", MaxBytes>>20)}
	if len(file) > MaxBytes {
		return tooLarge
	}
	rows, err := s.open(ctx, file, options)
	if err != nil {
		return err
	}
	count := 0
	for row, err := range rows.All() {
		if err != nil {
			return err
		}
		if count += 1 + len(row.More); count > MaxRows {
			return tooLarge
		}
	}
	return nil
}

func (s *Service) open(ctx context.Context, file []byte, options Options) (_ *importer.Reader, err error) {
	settings := importer.Options{Author: s.Log.Name(), Zone: s.Log.Zone(ctx), Sheet: options.Sheet}
	if options.Mapping != "" {
		if settings.Mapping, err = importer.ParseMapping(options.Mapping); err != nil {
			return nil, err
		}
	}
	if options.VIN != "" {
		if settings.Vehicles, err = importer.ParseVehicles([]string{options.VIN}); err != nil {
			return nil, form.Errors{"vin": i18n.M("vehicle.invalid_vin")}
		}
	}
	return importer.NewReader(bytes.NewReader(file), settings)
}

// preview returns the user's preview if it has the given ID, or nil.
func (s *Service) preview(by authz.Principal, id string) *Preview {
	if stored, ok := s.previews.Load(by.Account); ok && stored.(*Preview).ID == id {
		return stored.(*Preview)
	}
	return nil
}

// Get returns one of the user's previews. If the preview has been confirmed, Get returns the submission status of
// its records instead.
func (s *Service) Get(ctx context.Context, by authz.Principal, id string) (*Preview, submit.Outcome, error) {
	if err := by.Require(ImportRecords); err != nil {
		return nil, submit.Outcome{}, err
	}
	if preview := s.preview(by, id); preview != nil {
		return preview, submit.Outcome{}, nil
	}
	if !drafts.ValidID(id) {
		return nil, submit.Outcome{}, errExpired
	}
	outcome, err := s.Submit.Await(ctx, id)
	if err == nil && (len(outcome.Records) == 0 || outcome.Records[0].Account != by.Account) {
		return nil, submit.Outcome{}, errExpired
	}
	return nil, outcome, err
}

// Confirm signs the records in a preview. Repeating the request has no further effect.
func (s *Service) Confirm(ctx context.Context, by authz.Principal, id string) error {
	preview, _, err := s.Get(ctx, by, id)
	if preview == nil || preview.ToSign() == 0 {
		return err
	}
	change := submit.Change{FormID: id, By: by, Path: Path(id), Action: "file.imported"}
	if err := s.Submit.Commit(ctx, change, preview.sign); err != nil {
		return err
	}
	s.previews.CompareAndDelete(by.Account, preview)
	return nil
}

func (p *Preview) sign(w *submit.Writer) error {
	signer := p.NewSigner(nil)
	for entry := range p.Entries(0, importplan.New, importplan.Suspicious) {
		records, err := signer.Sign(entry)
		if err != nil {
			return err
		}
		for _, signed := range records {
			if _, err := w.Queue(string(entry.Draft.VIN), signed.Note, signed.Openings); err != nil {
				return err
			}
		}
	}
	return nil
}
