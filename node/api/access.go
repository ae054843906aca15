package api

import (
	"cmp"
	"encoding/base64"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// readerOf identifies the reader from the client's TLS key and the secret of a grant link. A request may lack
// either.
func (srv *Server) readerOf(r *http.Request, c Caller) (verify.Reader, error) {
	var reader verify.Reader
	if c.Pin != "" {
		srv.State.WithAuthority(func(a *verify.Authority) { reader = a.ReaderByPin(c.Pin).At(srv.Now()) })
		if reader.Node == nil {
			reader.Node = c.Node
		}
	}
	if h := r.Header.Get("Authorization"); h != "" {
		secret, err := base64.StdEncoding.Strict().DecodeString(strings.TrimPrefix(h, client.GrantScheme))
		if err != nil || len(secret) != 32 || !strings.HasPrefix(h, client.GrantScheme) {
			return reader, fault.New("request_form", "Authorization", "expected the scheme "+client.GrantScheme+"followed by 32 bytes in base64")
		}
		reader.Secret = secret
	}
	return reader, nil
}

// vehicleAt loads the facts that determine read access to a vehicle: the members that worked on it, its grants and
// its cases. The callback "see", unless it is nil, is called for each record of the vehicle history. The result
// "count" is the number of records in the vehicle and workshop histories.
func (srv *Server) vehicleAt(view *log.View, subject string, see func(verify.Entry, *record.Record)) (v *verify.Vehicle, count int, err error) {
	vin := strings.TrimPrefix(subject, "vehicle/")
	v = &verify.Vehicle{VIN: vin, Authors: map[string]bool{}}
	if v.Grants, err = fsm.GrantsOn(view, vin); err != nil {
		return nil, 0, err
	}
	for _, s := range []string{subject, "workshop/" + vin} {
		err := fsm.EachRecord(view, s, func(e verify.Entry, r *record.Record) error {
			if s == subject && see != nil {
				see(e, r)
			}
			count++
			srv.State.WithAuthority(func(a *verify.Authority) { a.Take(v, r, e.Index) })
			return nil
		})
		if err != nil {
			return nil, 0, err
		}
		more, err := fsm.PartsIn(view, s, srv.Now().UnixMilli())
		if err != nil {
			return nil, 0, err
		}
		v.Cases = append(v.Cases, more...)
	}
	return v, count, nil
}

// reading is the state of one request's access to one vehicle. It determines which records the reader may see, and
// collects the facts that are needed to log the read.
type reading struct {
	srv    *Server
	reader verify.Reader
	on     *verify.Vehicle
	count  int       // number of records in the vehicle and workshop histories
	view   *log.View // view of the tree; the request's handler releases it
	size   uint64
	// right is the read right to state in the access.read record. It is empty if the read needs no such record.
	right string
	used  map[string]*verify.Grant // grants on which the read relied, keyed by leaf hash
	types map[string]bool          // record types disclosed under those grants
	// loaded holds the vehicle history for a proof file. It is otherwise nil, because a request about a whole fleet
	// cannot retain every record.
	loaded *loadedRecords
}

func (srv *Server) newReading(reader verify.Reader, h *heads.Head, subject string) (*reading, error) {
	return srv.loadReading(reader, h, subject, nil)
}

// loadReading is like newReading, and also adds the vehicle history to loaded unless that is nil.
func (srv *Server) loadReading(reader verify.Reader, h *heads.Head, subject string, loaded *loadedRecords) (*reading, error) {
	on, count, err := srv.vehicleAt(h.View, subject, loaded.add)
	if err != nil {
		return nil, err
	}
	return &reading{
		srv: srv, reader: reader, on: on, count: count, view: h.View, size: h.Size,
		used: map[string]*verify.Grant{}, types: map[string]bool{}, loaded: loaded,
	}, nil
}

// openVehicle starts a read of a vehicle's history, or returns the refusal. Any member may learn that a vehicle has
// no history. The history's records are added to loaded, which may be nil.
func (srv *Server) openVehicle(reader verify.Reader, c Caller, h *heads.Head, subject string,
	loaded *loadedRecords) (*reading, error) {
	var by *verify.Grant
	if reader.Node == nil && reader.Member == nil {
		// An anonymous reader needs a grant, so check the grants before loading the history. VINs are public, and
		// anyone could otherwise make the node load a whole history for a request that it then refuses.
		on := verify.Vehicle{VIN: strings.TrimPrefix(subject, "vehicle/")}
		var err error
		if on.Grants, err = fsm.GrantsOn(h.View, on.VIN); err != nil {
			return nil, err
		}
		srv.State.WithAuthority(func(a *verify.Authority) { _, err = a.MayOpen(reader, &on, verify.ClassVehicle, srv.Now()) })
		if err != nil {
			return nil, srv.explainRefusal(c, reader, err)
		}
	}
	rd, err := srv.loadReading(reader, h, subject, loaded)
	if err != nil {
		return nil, err
	}
	srv.State.WithAuthority(func(a *verify.Authority) {
		if rd.count == 0 && verify.MayReadMembers(reader) == nil {
			return
		}
		if by, err = a.MayOpen(reader, rd.on, verify.ClassVehicle, srv.Now()); err == nil && rd.count > 0 {
			rd.right = a.Right(reader, rd.on, srv.Now())
		}
	})
	rd.note(by, "")
	return rd, srv.explainRefusal(c, reader, err)
}

// open checks that the reader may also open the vehicle's workshop or access history.
func (rd *reading) open(subject string) (err error) {
	class := verify.ClassAccess
	if strings.HasPrefix(subject, "workshop/") {
		class = verify.ClassWorkshop
	}
	var by *verify.Grant
	rd.srv.State.WithAuthority(func(a *verify.Authority) { by, err = a.MayOpen(rd.reader, rd.on, class, rd.srv.Now()) })
	rd.note(by, "")
	return err
}

// notices lists the histories of notices (service plans and outages) that concern a vehicle. These are the notices
// of the vehicle's manufacturers, and of each member that wrote a record visible to the reader. Only members may
// read notices.
func (rd *reading) notices(h *heads.Head, subject string) (subjects, makers []string, err error) {
	if err := verify.MayReadMembers(rd.reader); err != nil {
		return nil, nil, err
	}
	authors := map[string]bool{}
	err = fsm.EachRecord(h.View, subject, func(_ verify.Entry, r *record.Record) error {
		if rd.shows(r) {
			authors[r.Author] = true
		}
		return nil
	})
	rd.srv.State.WithAuthority(func(a *verify.Authority) {
		subjects, makers = a.NoticeHistories(subject, slices.Sorted(maps.Keys(authors)))
	})
	return subjects, makers, err
}

// explainRefusal replaces a refusal with an authentication error if the caller has neither a member's key nor a
// link.
func (srv *Server) explainRefusal(c Caller, reader verify.Reader, err error) error {
	if err != nil && reader.Node == nil && reader.Member == nil && reader.Secret == nil {
		return srv.Admit(c, Members)
	}
	return err
}

// note remembers that the read relied on a grant.
func (rd *reading) note(by *verify.Grant, typ string) {
	if by == nil {
		return
	}
	rd.used[by.Hash] = by
	if typ != "" {
		rd.types[typ] = true
	}
}

// shows reports whether the reader may see a record's content. An amendment repeats the content of its entry, so the
// reader must be able to see both.
func (rd *reading) shows(r *record.Record) bool {
	if r.Type == rectype.CorrectionAmended {
		if entry, _, err := recordAt(rd.view, r.Body.Get("target").Str); err != nil || !rd.permits(entry) {
			return false
		}
	}
	return rd.permits(r)
}

func (rd *reading) permits(r *record.Record) bool {
	var by *verify.Grant
	var err error
	rd.srv.State.WithAuthority(func(a *verify.Authority) {
		by, err = a.MaySee(rd.reader, rd.on, r, rd.srv.Now())
	})
	if err == nil {
		rd.note(by, r.Type)
	}
	return err == nil
}

// withhold removes the content of records that the reader may not see. Their leaf hashes remain, so the history
// stays complete.
func (rd *reading) withhold(h *verify.FileHistory) error {
	for i := range h.Entries {
		e := &h.Entries[i]
		r, err := rd.loaded.open(*e)
		if err != nil {
			return err
		}
		if !rd.shows(r) {
			e.Note = nil
		}
	}
	return nil
}

// mayReadRecord checks that the caller may read a single record. If the record concerns several vehicles, access
// through any one of them is sufficient.
func (srv *Server) mayReadRecord(r *http.Request, c Caller, h *heads.Head, rec *record.Record) (*reading, error) {
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return nil, err
	}
	vehicles := rec.Vehicles()
	if len(vehicles) == 0 {
		return nil, srv.explainRefusal(c, reader, verify.MayReadMembers(reader))
	}
	for _, vehicle := range vehicles {
		rd, err := srv.newReading(reader, h, vehicle)
		if err != nil {
			return nil, err
		}
		if !rd.shows(rec) {
			continue
		}
		if reader.Node != nil || reader.Member != nil && reader.Member.Name != rec.Author {
			srv.State.WithAuthority(func(a *verify.Authority) { rd.right = cmp.Or(a.Right(reader, rd.on, srv.Now()), "party") })
		}
		return rd, nil
	}
	return nil, srv.explainRefusal(c, reader, fault.New("no_access", "", "this reader may not see this record").
		WithHint("a dealer or the manufacturer can grant access with `milepost access grant`"))
}
