package api

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestATokenNeverOutlastsItsOwnersRights(t *testing.T) {
	ctx, now, owner := t.Context(), time.Now(), authz.Principal{Account: 1, Role: authz.Administrator}
	writeCatalogue := Scope{"catalogue:write", authz.ManageAccounts}
	readOrders, writeOrders := Scope{"orders:read", authz.OwnAccount}, Scope{"orders:write", authz.OwnAccount}
	s := Tokens{
		DB:     storetest.OpenWithClock(t, func() time.Time { return now }),
		Scopes: []Scope{writeCatalogue, readOrders, writeOrders},
	}
	user := func(context.Context, int64) (authz.Principal, error) { return owner, nil }
	storetest.Update(t, s.DB, func(tx *store.Tx) error { return tx.Exec(`INSERT INTO accounts (id) VALUES (1)`) })
	secret, err := s.Create(ctx, owner, "ERP", []string{"catalogue:write", "orders:read"})
	if err := errors.Join(err, s.Revoke(ctx, authz.Principal{Account: 2}, 1)); err != nil {
		t.Fatal(err)
	}
	expect := func(scope Scope, allowed bool) {
		t.Helper()
		if _, err := s.Authenticate(ctx, secret, scope, user); (err == nil) != allowed {
			t.Errorf("%s: %v", scope.Name, err)
		}
	}
	expect(writeCatalogue, true)
	expect(writeOrders, false)
	owner.Role = authz.Reception
	expect(writeCatalogue, false)
	expect(readOrders, true)
	if _, err := s.Create(ctx, owner, "ERP", []string{"catalogue:write"}); err == nil {
		t.Error("a token received a scope that its owner lacks")
	}
	now = now.Add(lifetime)
	expect(readOrders, false)
}
