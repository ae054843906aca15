package app_test

import (
	"bufio"
	"errors"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

const providerSecret = "a secret for the test"

// startRealProvider runs npm's oidc-provider for a desk, and returns the issuer.
func startRealProvider(t *testing.T, deskURL string) string {
	root, _ := exec.Command("npm", "root", "--global").Output()
	directory := filepath.Join(strings.TrimSpace(string(root)), "oidc-provider")
	if _, err := os.Stat(directory); err != nil {
		t.Skip("the OpenID provider is missing: npm install --global oidc-provider")
	}
	provider := exec.CommandContext(t.Context(), "node", "testdata/oidc-provider.mjs", directory, providerSecret, deskURL+"/sso/callback")
	provider.Stderr = t.Output()
	output, err := provider.StdoutPipe()
	desktest.Must(t, errors.Join(err, provider.Start()))
	t.Cleanup(func() { provider.Wait() })
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if issuer, ok := strings.CutPrefix(lines.Text(), "issuer "); ok {
			return issuer
		}
	}
	t.Fatal("the provider did not start")
	return ""
}

// sharedComputer is a browser whose cookies outlast a session on the desk.
type sharedComputer struct {
	t      *testing.T
	client *http.Client
}

// open follows redirects, and returns the last page with its address. It posts the form unless that is nil.
func (c sharedComputer) open(address string, form url.Values) (*desktest.Page, string) {
	c.t.Helper()
	request := c.client.Get
	if form != nil {
		request = func(address string) (*http.Response, error) { return c.client.PostForm(address, form) }
	}
	response, err := request(address)
	desktest.Must(c.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	desktest.Must(c.t, err)
	return desktest.NewPage(c.t, "text/html", string(body)), response.Request.URL.String()
}

// signIn requires the provider to ask for a password, and returns the desk's page after that.
func (c sharedComputer) signIn(start, login string) *desktest.Page {
	c.t.Helper()
	page, address := c.open(start, nil)
	if !strings.Contains(page.HTML, `name="password"`) {
		c.t.Fatalf("the provider did not ask for a password: %s", page.Text())
	}
	page, address = c.open(address, url.Values{"prompt": {"login"}, "login": {login}, "password": {"any"}})
	if strings.Contains(page.HTML, `value="consent"`) {
		page, _ = c.open(address, url.Values{"prompt": {"consent"}})
	}
	return page
}

func TestSignInWithARealProvider_Long(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t, func(cfg *app.Config) {
		cfg.SSO = auth.SSOConfig{Issuer: startRealProvider(t, cfg.URL), ClientID: "desk", ClientSecret: "a mistyped secret"}
	})
	ada := d.Hire("Ada", authz.Administrator)
	ada.WaitFor("/status", msg("outside.cause.outside_credentials"))
	d.Stop()
	d.Config.SSO.ClientSecret = providerSecret
	d.Start()
	ada.WaitFor("/status", msg("outside.working"))

	site := d.URL.String()
	for login, wantAddress := range map[string]string{"sam@garage.example": "sam@garage.example", "kim": "typed@garage.example"} {
		jar, err := cookiejar.New(nil)
		desktest.Must(t, err)
		computer := sharedComputer{t, &http.Client{Jar: jar}}
		link, err := d.Auth.InviteAdministrator(t.Context())
		desktest.Must(t, err)
		page := computer.signIn(strings.Replace(link, "/join", "/sso", 1), login)
		if login != wantAddress {
			page.Shows(msg("sso.address"))
			page, _ = computer.open(site+"/sso/address", url.Values{"email": {wantAddress}})
		}
		page.Shows(msg("signin.done"))
		page, _ = computer.open(site+"/people", nil)
		page.Shows(wantAddress)

		// The provider's session remains, but it must ask for the password again.
		computer.open(site+"/signout", url.Values{})
		computer.signIn(site+"/sso", login).Shows(msg("signin.done"))
	}
}
