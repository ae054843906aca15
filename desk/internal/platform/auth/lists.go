package auth

import (
	"context"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

// ManagedUser is an account as an administrator sees it.
type ManagedUser struct {
	User
	Setup  Setup
	Locked bool // the password is disabled after too many failures
}

// Overview is one page of accounts and one page of open invitations.
type Overview struct {
	Users             store.Page[ManagedUser]
	Invitations       store.Page[Invitation] // the invitations' secrets are omitted
	SoleAdministrator bool
	Member            string
}

// view fetches the host member's current keys from the log, and then runs the given function in a read-only
// transaction.
func (a Admin) view(ctx context.Context, read func(*store.Tx, *client.MemberAnswer) error) error {
	if !a.permits(a.principal) {
		return authz.ErrForbidden
	}
	host := a.service.currentHost(ctx)
	if err := a.service.applyRevocations(ctx, host); err != nil {
		return err
	}
	return a.service.db.View(ctx, func(tx *store.Tx) error { return read(tx, host) })
}

func describeUser(tx *store.Tx, user User, host *client.MemberAnswer) (ManagedUser, error) {
	failures, _, err := loadFailures(tx, user.throttleKey())
	return ManagedUser{User: user, Setup: setupOf(user, host), Locked: failures >= maxFailures}, err
}

// User returns an open account, or store.ErrNotFound.
func (a Admin) User(ctx context.Context, account int64) (managed ManagedUser, err error) {
	err = a.view(ctx, func(tx *store.Tx, host *client.MemberAnswer) error {
		user, err := a.load(tx, account)
		if err != nil {
			return err
		}
		managed, err = describeUser(tx, user, host)
		return err
	})
	return managed, err
}

// Overview lists accounts and invitations after the given cursors.
func (a Admin) Overview(ctx context.Context, afterUser, afterInvitation string) (Overview, error) {
	return a.SortedOverview(ctx, store.Sort{}, afterUser, afterInvitation)
}

// SortedOverview is like Overview, but can sort the users by "name", "email", "role" or "number".
func (a Admin) SortedOverview(
	ctx context.Context, sort store.Sort, afterUser, afterInvitation string,
) (overview Overview, err error) {
	err = a.view(ctx, func(tx *store.Tx, host *client.MemberAnswer) error {
		users, err := store.List(tx, scanUser, store.Query{
			Select: userColumns, From: "accounts", Key: []string{"id"}, After: afterUser,
			Where: "closed = 0 AND client = ? AND role <> ?", Args: []any{a.client, authz.PortalKey},
		}.Sorted(sort, map[string]string{
			"name": "name COLLATE NOCASE", "email": "coalesce(email, '')", "role": "role", "number": "id",
		}))
		if err != nil {
			return err
		}
		overview.Member, overview.Users.Next = host.Name, users.Next
		for _, user := range users.Items {
			managed, err := describeUser(tx, user, host)
			if err != nil {
				return err
			}
			overview.Users.Items = append(overview.Users.Items, managed)
		}
		if overview.Invitations, err = a.listInvitations(tx, afterInvitation); err != nil {
			return err
		}
		administrators, err := countAdministrators(tx, a.client)
		overview.SoleAdministrator = administrators < minAdministrators
		return err
	})
	return overview, err
}

func (a Admin) listInvitations(tx *store.Tx, after string) (store.Page[Invitation], error) {
	scan := func(row store.Row) (in Invitation, err error) {
		err = row.Scan(&in.ID, &in.Account, &in.Name, &in.Role, &in.Expires)
		return in, err
	}
	return store.List(tx, scan, store.Query{
		Select: "i.id, i.account, coalesce(a.name, i.name), coalesce(a.role, i.role), i.expires_at",
		From:   "invitations i LEFT JOIN accounts a ON a.id = i.account",
		Where:  "i.expires_at > ? AND coalesce(a.closed, 0) = 0 AND i.client = ?", Args: []any{tx.Now(), a.client},
		Key: []string{"i.id"}, After: after,
	})
}

// Activity is an audit event with the current names of the accounts that it mentions. The name of a closed account
// is empty.
type Activity struct {
	audit.Event
	ActorName   string
	SubjectName string
}

// Activity returns a page of the audit trail, newest first.
func (a Admin) Activity(ctx context.Context, after string) (page store.Page[Activity], err error) {
	if err := a.principal.Require(authz.ViewAudit); err != nil {
		return page, err
	}
	err = a.service.db.View(ctx, func(tx *store.Tx) error {
		events, err := audit.List(tx, after)
		if err != nil {
			return err
		}
		page.Next = events.Next
		for _, event := range events.Items {
			activity := Activity{Event: event}
			if activity.ActorName, err = nameOf(tx, event.Account); err != nil {
				return err
			}
			if number, ok := strings.CutPrefix(event.Subject, "account/"); ok {
				account, _ := strconv.ParseInt(number, 10, 64)
				if activity.SubjectName, err = nameOf(tx, account); err != nil {
					return err
				}
			}
			page.Items = append(page.Items, activity)
		}
		return nil
	})
	return page, err
}
