package app_test

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

func TestFeaturesDeclareWhatTheyUse(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	declared := map[string]authz.Permission{}
	for _, feature := range d.Features {
		for _, permission := range feature.Permissions {
			if _, taken := declared[permission.Name]; taken {
				t.Errorf("%s declares the permission %s again", feature.Name, permission.Name)
			}
			declared[permission.Name] = permission
		}
		for _, task := range feature.Tasks {
			if !i18n.Has("task."+task.Name) || task.Every <= 0 {
				t.Errorf("the task %s of %s lacks a message or an interval", task.Name, feature.Name)
			}
		}
	}
	for _, feature := range d.Features {
		for _, site := range []platform.Site{feature.Staff, feature.Portal} {
			for _, route := range site.Routes {
				if !route.Public && declared[route.Permission.Name] != route.Permission {
					t.Errorf("no feature declares the permission of %s", route.Pattern)
				}
			}
			for _, item := range site.Menu {
				pattern := "GET " + strings.Replace(item.URL+" ", "/ ", "/{$}", 1)
				if !slices.ContainsFunc(site.Routes, func(r ui.Route) bool { return r.Pattern == strings.TrimSpace(pattern) }) {
					t.Errorf("%s has a menu item for %s, but no such route", feature.Name, item.URL)
				}
			}
		}
	}
}

func column[T any](t *testing.T, d *desktest.Desk, query string, args ...any) []T {
	t.Helper()
	values, err := store.Read(t.Context(), d.DB, func(tx *store.Tx) ([]T, error) {
		return store.All(tx, store.Column[T], query, args...)
	})
	desktest.Must(t, err)
	return values
}

// tablesOpened runs an action, and returns the tables that its statements open with an SQLite opcode: OpenRead or
// OpenWrite. The result includes the work of triggers and foreign keys.
func tablesOpened(t *testing.T, d *desktest.Desk, opcode string, action func(context.Context) error) (tables []string) {
	t.Helper()
	statements := map[string][]any{}
	desktest.Must(t, action(store.WithTracer(t.Context(), func(query string, args []any) { statements[query] = args })))
	var pages []int64
	desktest.Must(t, d.DB.Update(t.Context(), func(tx *store.Tx) error {
		for query, args := range statements {
			program, err := store.Objects(tx, "EXPLAIN "+query, args...)
			if err != nil {
				return err
			}
			for _, text := range program {
				var instruction struct {
					Opcode string
					P2     int64 // the root page of a table or index
				}
				if desktest.Must(t, json.Unmarshal(text, &instruction)); instruction.Opcode == opcode {
					pages = append(pages, instruction.P2)
				}
			}
		}
		return nil
	}))
	return column[string](t, d, `SELECT tbl_name FROM sqlite_schema WHERE rootpage IN (SELECT value FROM json_each(?))`,
		store.JSON(&pages))
}

// tableOwners returns the name of the feature that owns each table.
func tableOwners(t *testing.T, d *desktest.Desk) map[string]string {
	owners := map[string]string{}
	for _, feature := range d.Features {
		data := feature.Data
		for _, table := range slices.Concat(data.Impersonal, data.Personal,
			slices.Collect(maps.Keys(data.Unexported)), slices.Collect(maps.Keys(data.Retained))) {
			if owners[table] != "" {
				t.Errorf("%s declares the table %s, and so does %s", feature.Name, table, owners[table])
			}
			owners[table] = feature.Name
		}
	}
	return owners
}

func TestEveryTableIsAccountedFor(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	owners := tableOwners(t, d)
	for _, table := range column[string](t, d,
		`SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*' AND name <> 'goose_db_version'`) {
		if owners[table] == "" {
			t.Errorf("no feature declares the table %s in its Data", table)
		}
		delete(owners, table)
	}
	if len(owners) > 0 {
		t.Errorf("these declared tables do not exist: %v", owners)
	}

	owner := addOwnerWithData(t, d)
	exported := tablesOpened(t, d, "OpenRead", func(ctx context.Context) error {
		_, err := d.Customers.ExportSelf(ctx, owner)
		return err
	})
	erased := tablesOpened(t, d, "OpenWrite", func(ctx context.Context) error { return d.Customers.EraseSelf(ctx, owner) })
	for _, feature := range d.Features {
		data := feature.Data
		for _, table := range data.Impersonal {
			links := column[string](t, d, `
				SELECT name FROM pragma_table_xinfo(?1) WHERE name IN ('customer', 'client', 'email', 'phone', 'plate')
				UNION SELECT "from" FROM pragma_foreign_key_list(?1)
				WHERE "table" IN ('customers', 'clients', 'client_vehicles', 'accounts')`, table)
			if links != nil {
				t.Errorf("%s is declared impersonal, but has the columns %v", table, links)
			}
		}
		for _, table := range slices.AppendSeq(slices.Clone(data.Personal), maps.Keys(data.Unexported)) {
			if !slices.Contains(erased, table) {
				t.Errorf("an erasure does not reach the table %s of %s", table, feature.Name)
			}
		}
		for _, table := range data.Personal {
			if !slices.Contains(exported, table) {
				t.Errorf("the export does not read the table %s of %s", table, feature.Name)
			}
		}
		if slices.Contains(slices.AppendSeq(slices.Collect(maps.Values(data.Unexported)), maps.Values(data.Retained)), "") {
			t.Errorf("%s omits a reason", feature.Name)
		}
	}
}

// addOwnerWithData returns a private owner who has enough data for the export and the erasure to run their
// conditional statements.
func addOwnerWithData(t *testing.T, d *desktest.Desk) (owner authz.Principal) {
	desktest.Must(t, d.DB.Update(t.Context(), func(tx *store.Tx) error {
		return tx.Exec(`
			INSERT INTO customers (id, name, phone, email) VALUES (7, 'Odile', '', ''), (8, 'Bruno', '', '');
			INSERT INTO clients (customer, kind) VALUES (7, 'owner');
			INSERT INTO accounts (id, name, email, client, role) VALUES (70, 'Odile', 'odile@example.org', 7, 'owner');
			INSERT INTO vehicles (id, vin) VALUES (1, 'V');
			INSERT INTO registrations (vehicle, plate, customer) VALUES (1, 'AB-123-CD', 7);
			INSERT INTO client_vehicles (vin, customer, since) VALUES ('V', 7, 1);
			INSERT INTO damage_reports (id, vin, customer, created_at, day, description) VALUES ('D', 'V', 7, 1, '', 'dent');
			INSERT INTO tickets (id, customer, subject, priority, state, due_at)
				VALUES (1, 7, 'my subject', 'normal', 'open', 0), (2, 8, 'foreign subject', 'normal', 'open', 0);
			INSERT INTO ticket_messages VALUES
				(1, 'A', '', 1, 7, 70, 0, 1, 0, 'my question'), (2, 'B', '', 2, 8, 80, 0, 1, 0, 'foreign question');
			INSERT INTO visits SELECT column1, 1, '', 'open', 1, 1, '', 'V', '', 0, NULL, json_object('notes', column2), '', '',
				'null', 0, column3, column4, NULL, NULL, '', '', 0, 0
			FROM (VALUES ('1', 'my booking', 7, NULL), ('2', 'foreign booking', 8, 7), ('3', 'foreign visit', NULL, 8))`)
	}))
	return authz.Principal{Account: 70, Client: 7, Role: authz.Owner}
}

func TestTheExportHasOnlyTheOwnersData(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	owner := addOwnerWithData(t, d)
	colleague := owner
	colleague.Role = authz.ClientCustomer
	for user, c := range map[*authz.Principal]struct{ has, lacks []string }{
		&owner:     {[]string{"AB-123-CD", "dent", "my subject", "my question", "my booking"}, []string{"foreign", "Bruno"}},
		&colleague: {[]string{"odile@example.org", "my question"}, []string{"AB-123-CD", "dent", "booking", "foreign"}},
	} {
		file, err := d.Customers.ExportSelf(t.Context(), *user)
		desktest.Must(t, err)
		for _, text := range slices.Concat(c.has, c.lacks) {
			if want := slices.Contains(c.has, text); strings.Contains(string(file), text) != want {
				t.Errorf("for the role %s, the presence of %q should be %v:\n%s", user.Role, text, want, file)
			}
		}
	}
	if _, err := d.Customers.ExportSelf(t.Context(), authz.Principal{Account: 70, Role: authz.Administrator}); err == nil {
		t.Error("a member of staff has an export")
	}
}

func TestAFailingTaskIsShownOnStatus(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada := d.Hire("Ada", authz.Administrator)
	ada.Get("/status").Lacks("task=applications")
	desktest.Must(t, d.DB.Update(t.Context(), func(tx *store.Tx) error {
		return tx.Exec(`ALTER TABLE applications RENAME TO lost`)
	}))
	d.Stop()
	d.Start()
	desktest.Eventually(t, func() error {
		if len(d.Scheduler.Failures()) == 0 {
			return errors.New("no task has failed")
		}
		return nil
	})
	ada.Get("/status").Shows("task=applications").Lacks("no such table")
}

func TestOnlyTheOwningAreaWritesATable(t *testing.T) {
	t.Parallel()
	exceptions := map[string]string{
		"clients/reminders calendar_feeds":  "a feed's token is a credential, which ends with the account",
		"clients/reminders client_vehicles": "the row holds the time of the next check",
		"platform/readmodel campaigns":      "a rebuild of the model discards everything derived from the log",
		"platform/readmodel vehicle_facts":  "likewise",
		"register/customers vehicles":       "a new customer requests a new read of the history",
		"register/recording drafts":         "an erasure deletes the drafts about the customer's vehicles",
		"trade/orders attachments":          "an erasure deletes the files of the customer's requests",
	}
	owners, write := tableOwners(t, desktest.Start(t)), regexp.MustCompile(`(?:DELETE FROM|INTO|UPDATE) (\w+)`)
	unused := maps.Clone(exceptions)
	desktest.Must(t, fs.WalkDir(os.DirFS(".."), ".", func(file string, _ fs.DirEntry, err error) error {
		area, _, _ := strings.Cut(file, "/")
		if err != nil || path.Ext(file) != ".go" || strings.Contains(file, "test") || area == "app" || area == "demo" {
			return err
		}
		source, err := os.ReadFile("../" + file)
		for _, match := range write.FindAllStringSubmatch(string(source), -1) {
			owner, use := owners[match[1]], path.Dir(file)+" "+match[1]
			if owner != "" && path.Dir(owner) != area && exceptions[use] == "" {
				t.Errorf("%s writes the table %s, which belongs to %s", file, match[1], owner)
			}
			delete(unused, use)
		}
		return err
	}))
	if len(unused) > 0 {
		t.Errorf("these exceptions are no longer needed: %v", unused)
	}
}
