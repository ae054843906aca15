package api

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// known returns the current time and the rules needed to interpret records.
func (srv *Server) known() *client.KnownAnswer {
	k := &client.KnownAnswer{AsOf: srv.Now().UnixMilli(), Cases: []cases.Status{}, Effects: []cases.Effect{}, Disputed: []string{}}
	srv.State.WithAuthority(func(a *verify.Authority) {
		rules := &a.Governance.Rules
		k.Rules, k.Bounds, k.Judgement, k.Calendars = rules.Version, rules.Cases, rules.Judgement, rules.Calendars
	})
	return k
}

// knownOf extends the result of the method "known" with the cases and decisions found in the given histories of a
// vehicle.
func (srv *Server) knownOf(view *log.View, subject string, histories []string) (*client.KnownAnswer, error) {
	book := cases.NewMemory()
	if err := fsm.Casework(view, book, histories...); err != nil {
		return nil, err
	}
	k := srv.known()
	k.Cases = append(k.Cases, verify.CasesAbout(book, subject, k.AsOf)...)
	if err := summariseCases(view, k.Cases); err != nil {
		return nil, err
	}
	srv.State.WithAuthority(func(a *verify.Authority) { k.Makers = a.Makers(subject) })
	k.Effects = append(k.Effects, cases.Effects(book, subject)...)
	k.Disputed = append(k.Disputed, cases.Disputed(book, subject, k.AsOf)...)
	return k, nil
}

// historyOptions specifies the additions requested with a vehicle's history.
type historyOptions struct {
	histories []string // other histories of the same vehicle
	notices   bool     // notices from the vehicle's manufacturers and from the authors of its records
	meaning   bool     // the mileage assessment and other derived facts
	leaseKM   int64
}

// parseHistoryOptions parses ?with=workshop,access,notices,meaning and ?lease_km.
func parseHistoryOptions(r *http.Request, subject string, may ...string) (b historyOptions, err error) {
	q := r.URL.Query()
	if with := q.Get("with"); with != "" {
		seen := map[string]bool{}
		for _, what := range strings.Split(with, ",") {
			if !slices.Contains(may, what) || seen[what] {
				return b, fault.New("request_form", "with", fmt.Sprintf("%q is unknown or repeated; expected a comma-separated list of %s", what, strings.Join(may, ", ")))
			}
			seen[what] = true
		}
		for _, class := range []string{"workshop", "access"} {
			if seen[class] {
				b.histories = append(b.histories, class+strings.TrimPrefix(subject, "vehicle"))
			}
		}
		b.notices, b.meaning = seen["notices"], seen["meaning"]
	}
	if lease := q.Get("lease_km"); lease != "" {
		b.leaseKM, err = strconv.ParseInt(lease, 10, 64)
		if err != nil || b.leaseKM < 1 || b.leaseKM > record.MaxOdometer {
			return b, fault.New("request_form", "lease_km", "expected a distance in whole kilometres")
		}
	}
	return b, nil
}

// vehicleParam reads {vin}: a VIN, or short/<number> with the slash escaped.
func vehicleParam(r *http.Request) (string, error) {
	return record.ParseVehicle(r.PathValue("vin"))
}

func (srv *Server) getVehicle(w http.ResponseWriter, r *http.Request, c Caller) error {
	subject, err := vehicleParam(r)
	if err != nil {
		return err
	}
	with, err := parseHistoryOptions(r, subject, "workshop", "access", "notices", "meaning")
	if err != nil {
		return err
	}
	if err := srv.Strict(r); err != nil {
		return err
	}
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return err
	}
	return srv.Heads.View(func(h *heads.Head) error {
		rd, err := srv.openVehicle(reader, c, h, subject, newLoadedRecords(subject))
		if err != nil {
			return err
		}
		out, err := rd.answer(h, subject, &with)
		if err != nil {
			return err
		}
		if err := srv.usage.record(r.Context(), rd); err != nil {
			return err
		}
		w.Header().Set(client.SizeHeader, strconv.FormatUint(h.Size, 10))
		WriteJSON(w, http.StatusOK, out)
		return nil
	})
}

// answer builds the history that the reader may see. The caller must log the read before sending it.
func (rd *reading) answer(h *heads.Head, subject string, with *historyOptions) (*client.HistoryAnswer, error) {
	for _, s := range with.histories {
		if err := rd.open(s); err != nil {
			return nil, err
		}
	}
	out := &client.HistoryAnswer{Subject: subject, Size: h.Size, Entries: []client.HistoryEntry{}}
	histories := append([]string{subject}, with.histories...)
	for _, s := range histories {
		entries, err := rd.loaded.historyEntries(h.View, s, strings.TrimPrefix(s, subject), rd.withhold)
		if err != nil {
			return nil, err
		}
		out.Entries = append(out.Entries, entries...)
	}
	slices.SortStableFunc(out.Entries, func(a, b client.HistoryEntry) int { return cmp.Compare(a.Index, b.Index) })
	if with.notices {
		if err := rd.addNotices(h, out); err != nil {
			return nil, err
		}
	}
	if slices.Contains(with.histories, "access"+strings.TrimPrefix(subject, "vehicle")) && hasReads(subject) {
		var err error
		if out.ReadsSince, err = rd.srv.reads.since(h.View); err != nil {
			return nil, err
		}
	}
	var err error
	if out.Unattended, err = rd.unattended(h.View); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(out.Entries, func(e client.HistoryEntry) bool { return e.Note == "" }) {
		out.Known, err = rd.srv.knownOf(h.View, subject, histories)
	}
	if out.Known != nil {
		err = rd.addStandings(out)
	}
	if err == nil && with.meaning {
		err = out.AddMeaning(with.leaseKM)
	}
	return out, err
}

// addNotices adds the notices from the vehicle's manufacturers and record authors.
func (rd *reading) addNotices(h *heads.Head, a *client.HistoryAnswer) error {
	subjects, makers, err := rd.notices(h, a.Subject)
	if err != nil {
		return err
	}
	a.Makers = makers
	for _, s := range subjects {
		entries, err := historyEntries(h.View, s, "", nil)
		if err != nil {
			return err
		}
		a.Notices = append(a.Notices, client.NoticeHistory{Member: strings.TrimPrefix(s, "notice/"), Entries: entries})
	}
	return nil
}

func (srv *Server) getProof(w http.ResponseWriter, r *http.Request, c Caller) error {
	subject, err := vehicleParam(r)
	if err != nil {
		return err
	}
	with, err := parseHistoryOptions(r, subject, "workshop", "access", "notices")
	if err != nil {
		return err
	}
	if err := srv.Strict(r); err != nil {
		return err
	}
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return err
	}
	srv.Refresh(r.Context())
	return srv.Heads.View(func(h *heads.Head) error {
		rd, err := srv.openVehicle(reader, c, h, subject, newLoadedRecords(subject))
		if err != nil {
			return err
		}
		for _, s := range with.histories {
			if err := rd.open(s); err != nil {
				return err
			}
		}
		subjects := append([]string{subject}, with.histories...)
		if with.notices {
			announced, _, err := rd.notices(h, subject)
			if err != nil {
				return err
			}
			subjects = append(subjects, announced...)
		}
		f, err := rd.loaded.proofFile(h.View, subjects, h.Note, srv.Heads.Bridges(h.Size), rd.withhold)
		if err != nil {
			return err
		}
		if err := srv.usage.record(r.Context(), rd); err != nil {
			return err
		}
		return srv.writeProof(w, r, h, f)
	})
}

var errResponseTooLarge = fault.New("too_large", "", "the response would exceed the size limit of a proof file")

func (srv *Server) writeProof(w http.ResponseWriter, r *http.Request, h *heads.Head, f *verify.File) error {
	if srv.Attester != nil {
		if err := srv.Attester.Attach(r.Context(), h.View, f); err != nil {
			return err
		}
	}
	data := f.Bytes()
	if len(data) > verify.MaxFile {
		return errResponseTooLarge
	}
	w.Header().Set(client.SizeHeader, strconv.FormatUint(h.Size, 10))
	return WriteText(w, "application/json", data)
}

// addStandings adds the credibility of each odometer reading. The client needs it to reach the verdict that a proof
// file would give.
func (rd *reading) addStandings(a *client.HistoryAnswer) error {
	results := make([]verify.Result, 0, len(a.Entries))
	for _, e := range a.Entries {
		if e.Subject != "" { // only the main history has readings
			continue
		}
		r, err := rd.loaded.open(verify.FileEntry{Index: e.Index, Note: []byte(e.Note)})
		if err != nil {
			return fmt.Errorf("record at log index %d: %w", e.Index, err)
		}
		results = append(results, verify.Result{Index: e.Index, Time: e.Time, Hash: r.Hash, Record: r})
	}
	rd.srv.State.WithAuthority(func(auth *verify.Authority) { a.Known.Standings = auth.Standings(results) })
	return nil
}
