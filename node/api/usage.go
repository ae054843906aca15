package api

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

const accessUsed = "access.used/1"

// usage writes access.used records, in the name of the member that runs this
// node.
type usage struct {
	pen

	mu   sync.Mutex           // held while a record is written: readers by a grant wait for it
	done map[string]time.Time // grant and reader -> hour for which it is on the log
}

// pen signs in the name of the member that runs this node.
type pen struct {
	srv    *Server
	member string
	signer certs.Signer // nil: the member's record key is not here, or not read yet
}

func (srv *Server) openUsage() {
	srv.usage = &usage{pen: pen{srv: srv}, done: map[string]time.Time{}}
	if err := srv.usage.identify(); err != nil {
		srv.Log.Warn("reads with a grant are disabled: the member's record key is unavailable", "err", err)
	}
}

// identify makes sure of the record key of the member that runs this node. A
// node may join after it has started, its member exchange the key, or another
// member take it over: then the key is read when it is needed. While the node
// is registered nowhere there is none, and no error.
func (u *pen) identify() error {
	v := u.srv.NodesNow()[u.srv.ID]
	if v == nil || u.signer != nil && u.member == v.Member {
		return nil
	}
	u.signer, u.member = nil, v.Member
	k, err := keyfile.ReadKeyFile(u.srv.Cluster.KeyPath(v.Member, keyfile.UseRecord), u.srv.Passphrase)
	if err != nil {
		return fmt.Errorf("record key of %s: %w", v.Member, err)
	}
	u.signer, err = k.Signer()
	return err
}

// use is a grant that a reading needed.
type use struct {
	*reading
	grant *verify.Grant
}

// reader is who used it, and how it showed itself.
func (u use) reader() (who, authentication string) {
	if u.grant.Member != "" {
		return u.grant.Member, "tls"
	}
	return u.grant.Secret, "grant_link"
}

func (u use) key() string {
	who, _ := u.reader()
	return u.grant.Hash + " " + who
}

// record writes down, on the log, which grants readings used, before anything
// is handed over: one access.used a grant, reader and hour. Those that needed none
// are queued.
func (u *usage) record(ctx context.Context, readings ...*reading) error {
	if err := u.recordGrants(ctx, readings); err != nil {
		return err
	}
	return u.srv.reads.enqueue(readings)
}

func (u *usage) recordGrants(ctx context.Context, readings []*reading) error {
	if !slices.ContainsFunc(readings, func(rd *reading) bool { return len(rd.used) > 0 }) {
		return nil
	}
	now := u.srv.Now().UTC()
	hour := now.Truncate(time.Hour)
	// The reader holds a view of the tree while it waits, for the others here
	// and for the quorum: not for longer than any answer may take.
	ctx, cancel := context.WithTimeout(ctx, AnswerTimeout)
	defer cancel()
	u.mu.Lock()
	defer u.mu.Unlock()
	if ctx.Err() != nil {
		return ErrLate
	}
	var due []use
	for _, rd := range readings {
		for _, g := range rd.used {
			if one := (use{rd, g}); !u.done[one.key()].Equal(hour) {
				due = append(due, one)
			}
		}
	}
	if len(due) == 0 {
		return nil
	}
	refused, err := u.write(ctx, due, now)
	if err == nil && refused != nil {
		// The member may have exchanged its key since this node read it.
		u.signer = nil
		refused, err = u.write(ctx, due, now)
	}
	if err != nil {
		return err
	}
	if refused != nil {
		return fault.New(refused.Code, "", refused.Error)
	}
	for _, one := range due {
		u.done[one.key()] = hour
	}
	for k, h := range u.done {
		if now.Sub(h) > 2*time.Hour {
			delete(u.done, k)
		}
	}
	return nil
}

// write has records of use put on the log, or says why one was refused.
func (u *usage) write(ctx context.Context, due []use, now time.Time) (refused *client.ErrorBody, err error) {
	if err := u.identify(); err != nil || u.signer == nil {
		u.srv.Log.Warn("rejected read: cannot record grant use", "member", u.member, "err", err)
		return nil, fault.New("no_usage_key", "", "this node cannot write down that a grant was used").
			WithHint("ask another node; this one's operator finds the reason in its log")
	}
	notes := make([][]byte, len(due))
	for i, one := range due {
		if notes[i], err = u.note(one, now); err != nil {
			return nil, err
		}
	}
	answer, err := u.srv.Accept(ctx, u.member, notes)
	if err != nil {
		return nil, err
	}
	for _, r := range answer.Records {
		if r.Error != nil && r.Error.Code != "id_reused" {
			return r.Error, nil
		}
	}
	return nil, nil
}

// note signs the record of one use.
func (u *usage) note(one use, now time.Time) ([]byte, error) {
	types := jcs.Text("all")
	if len(one.types) > 0 {
		types = jcs.Texts(slices.Sorted(maps.Keys(one.types)))
	}
	// The id says grant, reader and hour, so that a node that restarts does
	// not write the same twice.
	hour := now.Truncate(time.Hour)
	h := sha256.Sum256([]byte("milepost/access-used-id@v1\n" + one.key() + "\n" + hour.Format(time.RFC3339)))
	_, authentication := one.reader()
	text, err := record.Draft{
		Author: u.member, Origin: u.srv.Origin, Type: accessUsed, Subjects: []string{"access/" + one.on.VIN},
		ID: record.FormatUUID(record.UUIDv7(hour.UnixMilli(), [16]byte(h[:16]))), Captured: record.FormatUTC(now), EventTime: record.FormatUTC(now), Precision: "second",
		Body: jcs.Make(jcs.Field{Name: "authentication", Value: jcs.Text(authentication)}, jcs.Field{Name: "grant", Value: jcs.Text(one.grant.Hash)},
			jcs.Field{Name: "size", Value: jcs.Number(int64(one.size))}, jcs.Field{Name: "types", Value: types}),
	}.Text()
	if err != nil {
		return nil, err
	}
	return record.Sign(text, u.signer)
}
