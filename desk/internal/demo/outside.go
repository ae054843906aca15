package demo

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/textproto"
	"os"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
)

// unknownMailbox is the only recipient that the demo's mail server refuses.
const unknownMailbox = "dipsatch@demo.example"

// outside stands for the servers that a business already has: a mail server, and a system that receives webhooks.
type outside struct {
	mail, webhooks string // URLs
}

// startOutside serves both on loopback. Mail is saved in a directory and never forwarded. Webhooks are discarded.
func (w *world) startOutside(mailDir string) {
	mailListener, _ := w.listen(0)
	hookListener, _ := w.listen(0)
	if !w.check(os.MkdirAll(mailDir, 0o700)) {
		return
	}
	w.outside = outside{mail: "smtp://" + mailListener.Addr().String(), webhooks: "http://" + hookListener.Addr().String()}
	w.serve(hookListener, http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
		response.WriteHeader(http.StatusNoContent)
	}))
	w.running.Go(func() error {
		for {
			conn, err := mailListener.Accept()
			if errors.Is(err, net.ErrClosed) {
				return nil
			} else if err != nil {
				return fmt.Errorf("accept mail: %w", err)
			}
			go receiveMail(textproto.NewConn(conn), mailDir)
		}
	})
}

// connect lets a desk with a portal use the servers.
func (o outside) connect(config *app.Config) (err error) {
	if config.SMTP, err = (notify.SMTPConfig{Server: o.mail, From: "desk@demo.example"}).Parse(); err != nil {
		return err
	}
	config.WebhookAllow, err = webhooks.ParseAllowList([]string{o.webhooks})
	return err
}

// receiveMail conducts one SMTP session, without extensions.
func receiveMail(conn *textproto.Conn, dir string) {
	defer conn.Close()
	for reply := "220 demo.example"; conn.PrintfLine("%s", reply) == nil && !strings.HasPrefix(reply, "221"); {
		line, err := conn.ReadLine()
		if err != nil {
			return
		}
		switch verb, argument, _ := strings.Cut(line, " "); {
		case verb == "QUIT":
			reply = "221 Goodbye"
		case verb == "RCPT" && strings.Contains(argument, unknownMailbox):
			reply = "550 5.1.1 No such mailbox"
		case verb == "DATA" && saveMail(conn, dir) != nil:
			reply = "451 4.3.0 Cannot save the message"
		default:
			reply = "250 OK"
		}
	}
}

func saveMail(conn *textproto.Conn, dir string) error {
	if err := conn.PrintfLine("354 Send the message"); err != nil {
		return err
	}
	message, err := conn.ReadDotBytes()
	if err != nil {
		return err
	}
	file, err := os.CreateTemp(dir, "*.eml")
	if err != nil {
		return err
	}
	_, err = file.Write(message)
	return errors.Join(err, file.Close())
}

// useOutside subscribes the clients to mail. It gives both desks with a portal a webhook destination, and an invitation
// whose address has a typo.
func useOutside(w *world) {
	w.today(func() {
		for _, u := range w.users {
			if u.Client != 0 {
				w.check(u.desk.Notify.Subscribe(w.ctx, u.Principal, notify.Kinds))
			}
		}
		for i, client := range []string{"fleet_client", "parts_buyer"} {
			admin := w.users[customerDataRoles[i]]
			_, _, err := admin.desk.Webhooks.Add(w.ctx, admin.Principal, w.newID(), w.outside.webhooks+"/crm", webhooks.Topics)
			w.check(err)
			_, err = admin.desk.Clients.Invite(w.ctx, admin.Principal, w.users[client].Client,
				auth.Identity{Name: "Dispatch", Email: unknownMailbox}, auth.Access{Role: authz.ClientCustomer}, i18n.English)
			w.check(err)
		}
	})
}
