package authz

import (
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Session describes a user's sign-in in one browser.
type Session struct {
	Principal Principal
	Language  i18n.Language // chosen by the user; empty to follow the browser
	IdleAt    time.Time     // when the session ends unless the user is active
	EndsAt    time.Time     // when the session ends regardless of activity
	Expired   bool          // the session has timed out and may be used only to identify the owner of a draft
}
