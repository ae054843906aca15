package embed

import (
	"context"
	"crypto/rand"
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// AddKey registers the key in a request, like `milepost key add --request`. The member's first administrator signs.
func (c *Cluster) AddKey(ctx context.Context, request []byte) error {
	q, err := cluster.ParseRequest(request)
	if err != nil {
		return err
	}
	return c.administer(ctx, q.Name, rectype.KeyAdded, q.Body())
}

// GrantRole grants a role to one of a member's actors, as `milepost member role grant` does.
func (c *Cluster) GrantRole(ctx context.Context, member, actor, role string) error {
	return c.administer(ctx, member, rectype.RoleGranted,
		jcs.Make(jcs.Field{Name: "actor", Value: jcs.Text(actor)}, jcs.Field{Name: "role", Value: jcs.Text(role)}))
}

// administer submits a record about a member, signed by its first administrator.
func (c *Cluster) administer(ctx context.Context, name, typ string, body jcs.Value) error {
	admin := ""
	for _, m := range c.Cluster.Members {
		if m.Name == name {
			admin = m.Admins[0]
		}
	}
	k, err := keyfile.ReadKeyFile(c.Cluster.KeyPath(name+"/"+admin, keyfile.UseAdmin), nil)
	if err != nil {
		return err
	}
	signer, err := k.Signer()
	if err != nil {
		return err
	}
	client, err := c.Client(c.IDs()[0], name)
	if err != nil {
		return err
	}
	defer client.Close()
	member, err := client.Member(ctx, name, false)
	if err != nil {
		return err
	}
	origin, err := c.Cluster.Origin()
	if err != nil {
		return err
	}
	now := c.cfg.now()
	id, err := record.NewUUIDv7(now, rand.Reader)
	if err != nil {
		return err
	}
	text, err := record.Draft{
		Actor: admin, Author: name, Body: body.With("name", jcs.Text(name)).With("prev", jcs.Text(member.Last)),
		Captured: record.FormatUTC(now), EventTime: record.FormatUTC(now), ID: id, Origin: origin, Precision: "second",
		Subjects: []string{record.MemberSubject(name)}, Type: typ,
	}.Text()
	if err != nil {
		return err
	}
	note, err := record.Sign(text, signer)
	if err != nil {
		return err
	}
	ans, err := client.Submit(ctx, note)
	if err == nil && ans.Refused() > 0 {
		err = fault.New(ans.Records[0].Error.Code, "", ans.Records[0].Error.Error)
	}
	if err != nil {
		return fmt.Errorf("submit %s for %s: %w", typ, name, err)
	}
	return nil
}
