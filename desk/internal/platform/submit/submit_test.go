package submit

import (
	"errors"
	"log/slog"
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// newOfflineService returns a service without nodes, and a valid change for it.
func newOfflineService(t *testing.T) (*Service, Change) {
	const member = "dealer.example"
	db := storetest.Open(t)
	log := logclient.New(logclient.Config{Member: member, Cluster: &cluster.Cluster{}})
	queue := jobs.New(db, slog.New(slog.DiscardHandler))
	key := &keyfile.Key{Use: keyfile.UseRecord, Name: member}
	s := New(Config{
		DB: db, Log: log, Jobs: queue, Attachments: attachments.New(db, log, queue),
		Origin: "milepost.example/test/0123456789012345678901234567890123456789",
		Signer: func(*store.Tx, int64) (certs.Signer, error) { return key.Signer() },
	})
	return s, Change{
		FormID: drafts.NewID(db.Now()), By: authz.Principal{Account: 1, Role: authz.Reception},
		Action: "visit.checked_in", Input: url.Values{"km": {"5"}},
	}
}

func signReading(w *Writer) error {
	definition := record.Lookup("odometer.reading/1")
	body, err := jcs.Read([]byte(definition.Example))
	if err == nil {
		_, err = w.Sign(Entry{
			Type: definition.Name, Vehicle: "VF1AAAA0000000001", Body: body, Letters: map[string]string{"note": "text"},
		})
	}
	return err
}

func TestFormCommitsOnceOrNotAtAll(t *testing.T) {
	s, change := newOfflineService(t)
	edited, colleague, reader := change, change, change
	edited.Input, colleague.By.Account, reader.By.Role = url.Values{"km": {"6"}}, 2, authz.Reader
	failure := errors.New("failed after signing")
	for _, step := range []struct {
		name          string
		change        Change
		failure, want error
		rows          int
	}{
		{"no permission", reader, nil, authz.ErrForbidden, 0},
		{"rolled back", change, failure, failure, 0},
		{"committed", change, nil, nil, 1},
		{"repeated", change, nil, nil, 1},
		{"different input", edited, nil, drafts.ErrSubmitted, 1},
		{"different account", colleague, nil, drafts.ErrInvalidForm, 1},
	} {
		err := s.Commit(t.Context(), step.change, func(w *Writer) error {
			return errors.Join(signReading(w), step.failure)
		})
		if !errors.Is(err, step.want) {
			t.Errorf("%s: got %v, want %v", step.name, err, step.want)
		}
		for _, table := range []string{"records", "jobs", "audit_events", "attachments"} {
			if rows := storetest.Value[int](t, s.cfg.DB, "SELECT count(*) FROM "+table); rows != step.rows {
				t.Errorf("%s: %d rows in %s", step.name, rows, table)
			}
		}
	}
}

func TestMismatchedResponseLeavesTheRecordPending(t *testing.T) {
	s, change := newOfflineService(t)
	if err := s.Commit(t.Context(), change, signReading); err != nil {
		t.Fatal(err)
	}
	batch := storetest.Read(t, s.cfg.DB, nextBatch)
	for _, responses := range [][]client.RecordAnswer{
		nil,
		{{Status: "accepted", Index: new(uint64), LeafHash: "another record"}},
		{{Status: "accepted", LeafHash: batch[0].Leaf}},
		{{Status: "refused"}},
	} {
		err := s.cfg.DB.Update(t.Context(), func(tx *store.Tx) error { return s.storeResponses(tx, batch, responses) })
		if err == nil || len(storetest.Read(t, s.cfg.DB, nextBatch)) != 1 {
			t.Errorf("the response %+v was believed", responses)
		}
	}
	err := s.cfg.DB.Update(t.Context(), func(tx *store.Tx) error { return Discard(tx, change.FormID) })
	if err != drafts.ErrSubmitted {
		t.Errorf("discarding a pending record: %v", err)
	}
}
