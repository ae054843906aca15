package api

import (
	"cmp"
	"encoding/base64"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// readerOf is who asks to read: by TLS key, by the secret of a grant's link,
// or nobody.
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
			return reader, fault.New("request_form", "Authorization", "it is not "+client.GrantScheme+"and base64 of 32 bytes")
		}
		reader.Secret = secret
	}
	return reader, nil
}

// vehicleAt gathers, from one view of the log, what decides who may read
// about a vehicle: who worked at it, the grants on it and its cases. The records
// of its own history are shown to see on the way, which may be nil; there are
// count of them and of its workshop's.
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

// reading is one request to read about a vehicle.
type reading struct {
	srv    *Server
	reader verify.Reader
	on     *verify.Vehicle
	count  int       // records of the vehicle, but for those of access/<VIN>
	view   *log.View // held by the request
	size   uint64
	right  string                   // why no grant was needed, as access.read has it; "" if one was, or nothing was there
	used   map[string]*verify.Grant // grants that were needed, by hash
	types  map[string]bool          // of the records shown by them
}

func (srv *Server) newReading(reader verify.Reader, h *heads.Head, subject string) (*reading, error) {
	on, count, err := srv.vehicleAt(h.View, subject, nil)
	if err != nil {
		return nil, err
	}
	return &reading{srv: srv, reader: reader, on: on, count: count, view: h.View, size: h.Size, used: map[string]*verify.Grant{}, types: map[string]bool{}}, nil
}

// openVehicle begins a reading of a vehicle's history, or says why it may not
// be read. That there is none is for every member to know.
func (srv *Server) openVehicle(reader verify.Reader, c Caller, h *heads.Head, subject string) (*reading, error) {
	var by *verify.Grant
	if reader.Node == nil && reader.Member == nil {
		// It reads by a grant or not at all. Anybody may ask, and a VIN stands on
		// every windscreen: a no must not cost a whole history.
		on := verify.Vehicle{VIN: strings.TrimPrefix(subject, "vehicle/")}
		var err error
		if on.Grants, err = fsm.GrantsOn(h.View, on.VIN); err != nil {
			return nil, err
		}
		srv.State.WithAuthority(func(a *verify.Authority) { _, err = a.MayOpen(reader, &on, verify.ClassVehicle, srv.Now()) })
		if err != nil {
			return nil, srv.stranger(c, reader, err)
		}
	}
	rd, err := srv.newReading(reader, h, subject)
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
	return rd, srv.stranger(c, reader, err)
}

// open says whether the reader may have one more of the vehicle's histories,
// workshop/ or access/, in a file.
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

// notices lists the histories of what was announced that matters to the
// vehicle: by its makers, and by the authors of the records that the reader
// may see. They are for members.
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

// stranger puts a plainer refusal in the place of another for whoever comes
// with neither a member's key nor a grant.
func (srv *Server) stranger(c Caller, reader verify.Reader, err error) error {
	if err != nil && reader.Node == nil && reader.Member == nil && reader.Secret == nil {
		return srv.Admit(c, Members)
	}
	return err
}

// note remembers that a grant was needed.
func (rd *reading) note(by *verify.Grant, typ string) {
	if by == nil {
		return
	}
	rd.used[by.Hash] = by
	if typ != "" {
		rd.types[typ] = true
	}
}

// shows decides whether the reader may see the contents of a record.
func (rd *reading) shows(r *record.Record) bool {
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

// withhold leaves out the contents that the reader may not see, and never
// the count: the leaf hash stays.
func (rd *reading) withhold(h *verify.FileHistory) error {
	for i := range h.Entries {
		e := &h.Entries[i]
		r, err := record.Open(e.Note)
		if err != nil {
			return err
		}
		if !rd.shows(r) {
			e.Note = nil
		}
	}
	return nil
}

// mayReadRecord decides whether a reader may see a single record. He may if he may
// see it in the history of one of its vehicles.
func (srv *Server) mayReadRecord(r *http.Request, c Caller, h *heads.Head, rec *record.Record) (*reading, error) {
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return nil, err
	}
	vehicles := rec.Vehicles()
	if len(vehicles) == 0 {
		return nil, srv.stranger(c, reader, verify.MayReadMembers(reader))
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
	return nil, srv.stranger(c, reader, fault.New("no_access", "", "this reader may not see this record").
		WithHint("whoever has the vehicle there can grant access: milepost access grant"))
}
