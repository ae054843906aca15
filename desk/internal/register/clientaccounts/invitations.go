package clientaccounts

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

// Invitation holds a new invitation link. The desk stores only a hash of the link's code, so the link can be shown
// only once.
type Invitation struct {
	Name   string
	Link   string
	Mailed bool
}

// inviter issues and mails the invitations of one client.
type inviter struct {
	service  *Service
	by       authz.Principal
	host     *client.MemberAnswer
	language i18n.Language // language of the invitation mail
}

// inviter returns an inviter that acts for the user. It may use the network, so call it outside a transaction.
func (s *Service) inviter(ctx context.Context, by authz.Principal, language i18n.Language) inviter {
	return inviter{service: s, by: by, host: s.Host.Host(ctx), language: language}
}

func (i inviter) invite(tx *store.Tx, id int64, person auth.Identity, access auth.Access) (Invitation, error) {
	s := i.service
	issued, err := s.Auth.ForClient(i.by, id).InviteIn(tx, person, access, i18n.CurrencyOf(i.host.Country))
	if err != nil {
		return Invitation{}, err
	}
	err = s.Notify.Send(tx, notify.Mail{
		Client: id, Invitation: issued.ID, To: person.Email, Language: i.language,
		Subject:    i18n.M("invitation.subject", "host", i.host.LegalName),
		Paragraphs: []i18n.Message{i18n.M("invitation.body", "host", i.host.LegalName), i18n.Raw(issued.Link)},
		ValidFor:   auth.InvitationLifetime,
	})
	if err != nil {
		return Invitation{}, err
	}
	delivering, err := s.Notify.Delivering(tx)
	return Invitation{Name: person.Name, Link: issued.Link, Mailed: delivering && person.Email != ""}, err
}

// maxOpenInvitations limits each client's unused invitations, so that a client cannot use them to send spam.
const maxOpenInvitations = 50

// Invite invites a person to create an account for a client. Staff and that client's administrators may do this.
func (s *Service) Invite(
	ctx context.Context, by authz.Principal, id int64, person auth.Identity, access auth.Access, language i18n.Language,
) (invitation Invitation, err error) {
	inviter := s.inviter(ctx, by, language)
	err = s.DB.Update(ctx, func(tx *store.Tx) error {
		if invitation, err = inviter.invite(tx, id, person, access); err != nil {
			return err
		}
		open, err := store.Value[int](tx, `SELECT count(*) FROM invitations WHERE client = ? AND expires_at > ?`, id, tx.Now())
		if open > maxOpenInvitations {
			return form.Errors{"": i18n.M("invitation.too_many")}
		}
		return err
	})
	return invitation, err
}

// RequestReset mails a password reset link, if the address has a portal account with a password.
func (s *Service) RequestReset(ctx context.Context, email string) error {
	return s.Auth.RequestReset(ctx, email, func(tx *store.Tx, user auth.User, link string) error {
		return s.Notify.Send(tx, notify.Mail{
			Client: user.Client, Account: user.Account, To: user.Email, Language: user.Language,
			Subject: i18n.M("reset.title"), Paragraphs: []i18n.Message{i18n.M("reset.mail"), i18n.Raw(link)},
			ValidFor: auth.ResetLifetime,
		})
	})
}
