package logclient

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record/importer/zones"
)

// directoryLifetime is the age at which the cached list of members is fetched again.
const directoryLifetime = 5 * time.Minute

// directory caches the members of the log. The map and its values are replaced, never modified.
type directory struct {
	mu        sync.Mutex
	byName    map[string]*client.MemberAnswer
	requested time.Time // start of the last refresh; zero if it failed

	zones sync.Map // maps time zone names to *time.Location
}

// RefreshMembers fetches the members with their keys and roles. On failure the cached list stays in use.
func (c *Client) RefreshMembers(ctx context.Context) error {
	d := &c.members
	d.mu.Lock()
	if d.byName != nil {
		d.requested = c.cfg.Now() // concurrent callers continue with the cached list
	}
	d.mu.Unlock()

	members, err := Call(ctx, c, func(ctx context.Context, node *client.Client) ([]*client.MemberAnswer, error) {
		return node.Members(ctx)
	})

	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		d.requested = time.Time{}
		return err
	}
	d.requested, d.byName = c.cfg.Now(), make(map[string]*client.MemberAnswer, len(members))
	for _, m := range members {
		d.byName[m.Name] = m
	}
	return nil
}

func (d *directory) snapshot() (map[string]*client.MemberAnswer, time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.byName, d.requested
}

// currentMembers returns the cached members, refreshing them first if they are stale and the log is available.
func (c *Client) currentMembers(ctx context.Context) map[string]*client.MemberAnswer {
	members, requested := c.members.snapshot()
	if c.cfg.Now().Sub(requested) > directoryLifetime && !c.Offline() && c.RefreshMembers(ctx) == nil {
		members, _ = c.members.snapshot()
	}
	return members
}

// Members returns the known members, sorted by legal name. Callers must not modify them.
func (c *Client) Members(ctx context.Context) []*client.MemberAnswer {
	return slices.SortedFunc(maps.Values(c.currentMembers(ctx)), func(a, b *client.MemberAnswer) int {
		return strings.Compare(a.LegalName, b.LegalName)
	})
}

// Member describes a member and never returns nil. Until a node has responded it falls back on the cluster file,
// which has no keys or roles. It may make a request, so do not call it inside a database transaction.
func (c *Client) Member(ctx context.Context, name string) *client.MemberAnswer {
	if m := c.currentMembers(ctx)[name]; m != nil {
		return m
	}
	for _, m := range c.cfg.Cluster.Members {
		if m.Name == name {
			return &client.MemberAnswer{
				Name: name, LegalName: m.LegalName, Country: m.Country, Zone: m.Zone, Kinds: m.Kind,
			}
		}
	}
	return &client.MemberAnswer{Name: name, LegalName: name}
}

// Host describes the member that hosts the desk.
func (c *Client) Host(ctx context.Context) *client.MemberAnswer { return c.Member(ctx, c.cfg.Member) }

// Zone returns the time zone of the member that hosts the desk, or UTC if it is unknown.
func (c *Client) Zone(ctx context.Context) *time.Location {
	name := c.Host(ctx).Zone
	if zone, ok := c.members.zones.Load(name); ok {
		return zone.(*time.Location)
	}
	zone, err := zones.Load(name)
	if err != nil {
		return time.UTC
	}
	c.members.zones.Store(name, zone)
	return zone
}

// Registered reports for each public key whether it is an unrevoked key of the member that hosts the desk. If any
// key is missing from the cached list, it refreshes the list once.
func (c *Client) Registered(ctx context.Context, publicKeys ...string) []bool {
	lookUp := func() (live []bool) {
		keys := c.Host(ctx).Keys
		for _, public := range publicKeys {
			live = append(live, slices.ContainsFunc(keys, func(k client.KeyAnswer) bool {
				return k.Public == public && k.State == "live"
			}))
		}
		return live
	}
	live := lookUp()
	if slices.Contains(live, false) && !c.Offline() && c.RefreshMembers(ctx) == nil {
		return lookUp()
	}
	return live
}

// Roles returns the roles that the log grants to one of the host member's actors. If the expected role is missing
// from the cache, Roles refreshes the cache once, because the role may have just been granted. The expected role may
// be empty.
func (c *Client) Roles(ctx context.Context, actor, expected string) []string {
	roles := c.Host(ctx).Roles[actor]
	if expected != "" && !slices.Contains(roles, expected) && !c.Offline() && c.RefreshMembers(ctx) == nil {
		return c.Host(ctx).Roles[actor]
	}
	return roles
}
