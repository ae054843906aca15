package notify

import (
	"cmp"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// ConfirmErasure queues a last mail to a customer who is about to be erased in tx. The address is stored only until
// the mail is sent or expires.
func (s *Service) ConfirmErasure(tx *store.Tx, customer int64, text i18n.Message) error {
	mail := Mail{Language: i18n.English, Subject: i18n.M("portal.erase.done"), Paragraphs: []i18n.Message{text}}
	if err := tx.Get(`SELECT email FROM customers WHERE id = ?`, customer).Scan(&mail.To); err != nil {
		return err
	}
	users, err := auth.UsersOf(tx, customer)
	if err != nil {
		return err
	}
	for _, user := range users {
		if user.Can(authz.ViewInvoices) && user.HasCredentials() {
			mail.To, mail.Language = cmp.Or(mail.To, user.Email), cmp.Or(user.Language, mail.Language)
			break
		}
	}
	return s.Send(tx, mail)
}
