package apps

import (
	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/desk"
)

func mailFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "smtp", Usage: "send the portal's mail through the server at `URL`: smtp[s]://USER@HOST:PORT"},
		&cli.StringFlag{Name: "smtp-password-file", Usage: "read the SMTP user's password from `FILE`"},
		&cli.StringFlag{Name: "smtp-hello", Usage: "the desk's host `NAME` in EHLO (default: the portal's host name)"},
		&cli.StringFlag{Name: "smtp-oauth-url", Usage: "sign in with XOAUTH2, using tokens from the endpoint at `URL`"},
		&cli.StringFlag{Name: "smtp-oauth-client-id", Usage: "the desk's client `ID` at that endpoint"},
		&cli.StringFlag{Name: "smtp-oauth-secret-file", Usage: "read the client secret from `FILE`"},
		&cli.StringFlag{Name: "smtp-oauth-scope", Usage: "the `SCOPE` of the tokens"},
		&cli.StringFlag{Name: "smtp-oauth-refresh-file", Usage: "use the refresh token in `FILE` instead of client credentials"},
		&cli.StringFlag{Name: "mail-from", Usage: "the sender's `ADDRESS`"},
	}
}

func mailConfig(c *cli.Context) (mail desk.Mail, err error) {
	mail = desk.Mail{
		Server: c.String("smtp"), From: c.String("mail-from"), Hello: c.String("smtp-hello"),
		OAuth: desk.MailOAuth{
			TokenURL: c.String("smtp-oauth-url"), ClientID: c.String("smtp-oauth-client-id"), Scope: c.String("smtp-oauth-scope"),
		},
	}
	if mail.Password, err = readSecretFile(c.String("smtp-password-file")); err != nil {
		return mail, err
	}
	if mail.OAuth.ClientSecret, err = readSecretFile(c.String("smtp-oauth-secret-file")); err != nil {
		return mail, err
	}
	mail.OAuth.RefreshToken, err = readSecretFile(c.String("smtp-oauth-refresh-file"))
	return mail, err
}
