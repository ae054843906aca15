package clientaccounts

import (
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// SetMember records which member of the log a corporate client is, or returns store.ErrNotFound. An empty name removes
// the link.
func SetMember(tx *store.Tx, client int64, member string) error {
	changed, err := tx.ExecCount(`UPDATE clients SET member = ? WHERE customer = ? AND kind = ?`, member, client, Company)
	if err == nil && changed == 0 {
		return store.ErrNotFound
	}
	return err
}
