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
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// usage writes access.used records on behalf of the member that runs this node.
type usage struct {
	memberSigner

	// mu is held while access.used records are submitted, so other reads that use a grant have to wait.
	mu   sync.Mutex
	done map[string]time.Time // the last hour for which a use was logged, keyed by grant and reader
}

// memberSigner signs records on behalf of the member that runs this node.
type memberSigner struct {
	srv    *Server
	member string
	signer certs.Signer // nil if the member's record key is missing or not loaded yet
}

func (srv *Server) openUsage() {
	srv.usage = &usage{memberSigner: memberSigner{srv: srv}, done: map[string]time.Time{}}
	if err := srv.usage.identify(); err != nil {
		srv.Log.Warn("reads with a grant are disabled: the member's record key is unavailable", "err", err)
	}
}

// identify loads the record key of the member that runs this node, unless the key is already loaded. The key is
// loaded on demand, because both the node's registration and the key can change at run time. If the node is not
// registered, identify succeeds without loading a key.
func (u *memberSigner) identify() error {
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

// use pairs a read with a grant on which the read relied.
type use struct {
	*reading
	grant *verify.Grant
}

// reader returns the grantee and its authentication method.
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

// record logs the given reads. It must succeed before any data is sent to the reader. A read that used a grant is
// written to the log immediately, at most once per grant, reader and hour. Other reads go into the durable queue.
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
	// Limit the wait for the lock and the quorum, because the request holds a view of the tree.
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
		// The member may have rotated its key since this node loaded it.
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

// write submits access.used records and returns the first refusal, if any.
func (u *usage) write(ctx context.Context, due []use, now time.Time) (refused *client.ErrorBody, err error) {
	if err := u.identify(); err != nil || u.signer == nil {
		u.srv.Log.Warn("rejected read: cannot record grant use", "member", u.member, "err", err)
		return nil, fault.New("no_usage_key", "", "this node cannot record the use of a grant").
			WithHint("use another node; this node's diagnostic log gives the reason")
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

// note signs the record that logs one access.
func (u *usage) note(one use, now time.Time) ([]byte, error) {
	types := jcs.Text("all")
	if len(one.types) > 0 {
		types = jcs.Texts(slices.Sorted(maps.Keys(one.types)))
	}
	// Deriving the ID from the grant, reader and hour prevents duplicates after a restart.
	hour := now.Truncate(time.Hour)
	h := sha256.Sum256([]byte("milepost/access-used-id@v1\n" + one.key() + "\n" + hour.Format(time.RFC3339)))
	_, authentication := one.reader()
	text, err := record.Draft{
		Author: u.member, Origin: u.srv.Origin, Type: rectype.AccessUsed, Subjects: []string{"access/" + one.on.VIN},
		ID: record.FormatUUID(record.UUIDv7(hour.UnixMilli(), [16]byte(h[:16]))), Captured: record.FormatUTC(now), EventTime: record.FormatUTC(now), Precision: "second",
		Body: jcs.Make(jcs.Field{Name: "authentication", Value: jcs.Text(authentication)}, jcs.Field{Name: "grant", Value: jcs.Text(one.grant.Hash)},
			jcs.Field{Name: "size", Value: jcs.Number(int64(one.size))}, jcs.Field{Name: "types", Value: types}),
	}.Text()
	if err != nil {
		return nil, err
	}
	return record.Sign(text, u.signer)
}
