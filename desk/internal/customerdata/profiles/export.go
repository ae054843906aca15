package profiles

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// Export is the profile in the file in which owners receive their personal data.
type Export struct {
	Facts         []exportedFact       `json:"facts,omitempty"`
	Consents      []exportedConsent    `json:"consents,omitempty"`
	Handovers     []exportedHandover   `json:"handovers,omitempty"`
	Identifiers   []exportedIdentifier `json:"source_ids,omitempty"`
	MergedRecords []exportedRecord     `json:"merged_records,omitempty"`
}

type exportedFact struct {
	Kind     string            `json:"kind"`
	Function authz.Function    `json:"function"`
	Source   string            `json:"source"`
	ID       string            `json:"id"`
	Imported time.Time         `json:"imported,omitzero"`
	Fields   map[string]string `json:"fields"`
}

type exportedConsent struct {
	Purpose  consent.Purpose `json:"purpose"`
	Channels []string        `json:"channels"`
	Granted  bool            `json:"granted"`
	Expires  time.Time       `json:"expires,omitzero"`
	Receipt  int64           `json:"receipt"`
	Day      string          `json:"date"`
	Wording  string          `json:"wording"`
	Source   string          `json:"source"`
	Supplier authz.Function  `json:"function,omitempty"`
}

type exportedHandover struct {
	From    authz.Function  `json:"from"`
	To      authz.Function  `json:"to"`
	Kind    string          `json:"kind"`
	Purpose consent.Purpose `json:"purpose"`
	Fields  []string        `json:"fields"`
	At      time.Time       `json:"time"`
	Receipt int64           `json:"receipt"`
}

type exportedIdentifier struct {
	Function authz.Function `json:"function"`
	Source   string         `json:"source"`
	ID       string         `json:"id"`
}

type exportedRecord struct {
	Name  string `json:"name"`
	Phone string `json:"phone,omitempty"`
	Email string `json:"email,omitempty"`
}

// Export returns the data of a private owner who is signed in to the portal.
func (s *Service) Export(ctx context.Context, by authz.Principal) (Export, error) {
	if by.Role != authz.Owner {
		return Export{}, authz.ErrForbidden
	}
	export, err := store.Read(ctx, s.DB, func(tx *store.Tx) (Export, error) { return exportStored(tx, by.Client) })
	if err != nil {
		return Export{}, err
	}
	for after := ""; ; {
		page, err := s.Handovers.Disclosures(ctx, by, by.Client, after)
		for _, disclosure := range page.Items {
			d := disclosure.Delivery
			export.Handovers = append(export.Handovers, exportedHandover{
				From: d.From, To: d.To, Kind: d.Kind, Purpose: d.Purpose, Fields: d.Fields, At: d.At,
				Receipt: disclosure.Receipt,
			})
		}
		if after = page.Next; err != nil || after == "" {
			return export, err
		}
	}
}

func exportStored(tx *store.Tx, customer int64) (export Export, err error) {
	stored, err := facts.OfCustomer(tx, customer)
	if err != nil {
		return export, err
	}
	for _, f := range stored {
		export.Facts = append(export.Facts, exportedFact{
			Kind: f.Kind, Function: facts.Kinds[f.Kind].Owner, Source: f.Source, ID: f.SourceID, Imported: f.Imported,
			Fields: f.Fields,
		})
	}
	states, err := consent.Of(tx, customer)
	if err != nil {
		return export, err
	}
	for _, state := range states {
		export.Consents = append(export.Consents, exportedConsent(state))
	}
	identifiers, err := identity.Identifiers(tx, customer)
	if err != nil {
		return export, err
	}
	for _, i := range identifiers {
		export.Identifiers = append(export.Identifiers,
			exportedIdentifier{Function: i.Function, Source: i.Name, ID: i.Value})
	}
	merged, err := customers.MergedInto(tx, customer)
	for _, record := range merged {
		export.MergedRecords = append(export.MergedRecords, exportedRecord(record.Contact))
	}
	return export, err
}
