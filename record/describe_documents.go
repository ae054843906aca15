package record

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record/jcs"
)

// documentDescribers describe documents, their erasure, and access to a history.
var documentDescribers = map[string]func(describer) Description{
	"evidence.external": func(d describer) Description {
		title := d.title("", "kind", d.code("kind"), "issuer", d.text("issuer"), "date", d.day("issued"))
		return titled(d.Clauses(title, d.Code("trust", d.text("trust"))))
	},
	"report.issued": func(d describer) Description {
		return titled(d.title("", "party", d.Code("party", d.text("requester"))))
	},
	"document.issued":  describePlain,
	"advice.issued":    describePlain,
	"valuation.issued": describePlain,
	"personal.erased": func(d describer) Description {
		return titled(d.title("", "record", d.hash("record"), "fields", locale.List(d.body.Get("fields").Strings()...)))
	},
	"document.erased": func(d describer) Description {
		if d.body.Has("node") {
			return titled(d.title("node", "node", d.text("node"), "document", d.hash("digest"), "record", d.hash("record")))
		}
		return titled(d.title("", "document", d.hash("digest"), "record", d.hash("record"), "basis", d.code("basis")))
	},
	"hold.placed":   describeHold,
	"hold.released": describeHold,
	"audit.anchor":  func(d describer) Description { return titled(d.title("", "sequence", d.number("sequence"))) },
	"access.granted": func(d describer) Description {
		return titled(d.title("", "reader", cmp.Or(d.body.Get("grantee").Get("member").Str, d.T("grant.link")),
			"scope", scopeWords(d.Language, d.body.Get("types")), "time", d.text("expires"), "purpose", d.text("purpose")))
	},
	"access.revoked": func(d describer) Description { return titled(d.title("", "grant", d.hash("grant"))) },
	"access.used": func(d describer) Description {
		return titled(d.title("", "grant", d.hash("grant"), "means", d.code("authentication"), "size", d.number("size")))
	},
	"access.read": func(d describer) Description {
		right := d.Code("right", d.text("right"))
		return titled(d.title("", "member", d.text("member"), "right", right, "size", d.number("size")))
	},
	"documents.shared": describeSharing,
}

func describeHold(d describer) Description {
	return titled(d.Plural(d.id, d.length("records"), "reason", d.code("reason")))
}

func describeSharing(d describer) Description {
	with, closed := d.within(d.body.Get("with")), "_closed"
	if d.flag("open") {
		closed = ""
	}
	if with.body.Has("grant") {
		return titled(d.title("grant"+closed, "grant", with.hash("grant")))
	}
	return titled(d.title("record"+closed, "record", with.hash("readers_of")))
}

// RightWords describes a member's right to read a history without a grant. It returns "" for an unknown right.
func RightWords(right string) string {
	if !locale.Has("right." + right) {
		return ""
	}
	return locale.English.Code("right", right)
}

// ScopeWords describes the scope of a grant. If the grant covers all record types of a history, the description
// names that history. Any remaining types are listed individually.
func ScopeWords(scope jcs.Value) string { return scopeWords(locale.English, scope) }

func scopeWords(lang locale.Language, scope jcs.Value) string {
	if scope.Kind != jcs.List {
		return lang.T("scope.all")
	}
	var histories []string
	rest := scope.Strings()
	for _, c := range classes {
		var all []string
		for _, t := range Types() {
			if slices.Contains(t.ReadClasses(), c.class) {
				all = append(all, t.Name)
			}
		}
		if !slices.ContainsFunc(all, func(t string) bool { return !slices.Contains(rest, t) }) {
			histories = append(histories, historyName(lang, c.subject))
			rest = slices.DeleteFunc(rest, func(t string) bool { return slices.Contains(all, t) })
		}
	}
	return lang.And(append(histories, rest...)...)
}

// historyName describes the histories of a subject class, such as "the workshop history".
func historyName(lang locale.Language, class string) string { return lang.Code("scope", class) }
