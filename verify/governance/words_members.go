package governance

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func (w *wording) admitted() {
	w.line("Admit %s (%s).", w.text("name"), w.text("legal_name"))
	for _, f := range []string{"kind", "country", "zone", "calendar", "wmi", "tax_id", "valid_from", "valid_to", "documents_checked"} {
		if v := w.b.Get(f); v.Kind != 0 {
			w.line("  %s: %s", f, plain(v))
		}
	}
	w.identifiers("", w.b.Get("wmi").Strings())
	keys, public := []string(nil), append(w.b.Get("keys").Strings(), w.b.Get("tls_keys").Strings()...)
	for _, k := range w.b.Get("admin_keys").List {
		public = append(public, k.Get("key").Str)
		keys = append(keys, "administrator "+k.Get("actor").Str+" "+KeyID(k.Get("key").Str))
	}
	for _, k := range w.b.Get("keys").Strings() {
		keys = append(keys, "records "+KeyID(k))
	}
	for _, k := range w.b.Get("tls_keys").Strings() {
		keys = append(keys, "TLS "+KeyID(k))
	}
	w.line("  keys: %s", strings.Join(keys, ", "))
	w.compare("  ", public...)
	w.line("  whoever holds these keys is this member")
}

func (w *wording) memberChanged() {
	w.line("Change the details of %s.", w.whom())
	was := map[string]jcs.Value{}
	if m := w.member; m != nil {
		was = map[string]jcs.Value{
			"legal_name": jcs.Text(m.LegalName), "kind": jcs.Texts(m.Kinds), "country": jcs.Text(m.Country), "zone": jcs.Text(m.Zone),
			"calendar": jcs.Text(m.Calendar), "documents_checked": jcs.Texts(m.Documents), "valid_from": jcs.Text(m.ValidFrom),
		}
		if m.TaxID != "" {
			was["tax_id"] = jcs.Text(m.TaxID)
		}
		if len(m.WMI) > 0 {
			was["wmi"] = jcs.Texts(m.WMI)
		}
		if m.ValidTo != "" {
			was["valid_to"] = jcs.Text(m.ValidTo)
		}
	}
	for _, f := range w.b.Obj {
		switch old := was[f.Name]; {
		case f.Name == "name" || f.Name == "prev":
		case w.member == nil:
			w.line("  %s: %s", f.Name, plain(f.Value))
		case old.Kind != 0 && bytes.Equal(old.Bytes(), f.Value.Bytes()):
			w.line("  %s: %s (as before)", f.Name, plain(f.Value))
		default:
			w.line("  %s: %s -> %s", f.Name, plain(old), plain(f.Value))
		}
	}
	w.identifiers("", w.b.Get("wmi").Strings())
}

// IdentifierWarnings warns about manufacturer identifiers that match no vehicle.
func IdentifierWarnings(wmi []string) []string {
	w := &wording{}
	w.identifiers("", wmi)
	return w.lines
}

// identifiers adds a warning for each manufacturer identifier that matches no vehicle.
func (w *wording) identifiers(member string, wmi []string) {
	for _, id := range wmi {
		switch {
		case verify.WholeIdentifier(id):
		case len(id) == 3:
			w.line("WARNING: %s%s is shared by small manufacturers: add positions 12 to 14 of the VIN, as in %s123", member, id, id)
		default:
			w.line("WARNING: %s%s matches no vehicle because its third character is not 9: use %s", member, id, id[:3])
		}
	}
}

func (w *wording) suspended() {
	w.line("Suspend %s. Reason: %s.", w.whom(), w.text("reason"))
	if w.member != nil && w.member.Suspended != nil {
		w.line("it is already suspended, reason: %s", w.member.Suspended.Reason)
	}
	w.line("the member can no longer write, connect or read; its nodes continue to replicate and cosign")
}

func (w *wording) reinstated() {
	was := ""
	if w.member != nil && w.member.Suspended != nil {
		was = fmt.Sprintf(" It was suspended on %s, reason: %s.", verify.FormatLogTime(w.member.Suspended.Time), w.member.Suspended.Reason)
	} else if w.member != nil {
		was = " It is not suspended, so this only cancels any suspension that was signed earlier."
	}
	w.line("Reinstate %s.%s", w.whom(), was)
}

func (w *wording) roleGranted() {
	w.line("Give %s of %s the role %s.%s", w.text("actor"), w.whom(), w.text("role"), w.rolesNow())
}

func (w *wording) roleRevoked() {
	w.line("Take the role %s from %s of %s.%s", w.text("role"), w.text("actor"), w.whom(), w.rolesNow())
}

func (w *wording) rolesNow() string {
	if w.member == nil {
		return ""
	}
	if have := w.member.Roles[w.text("actor")]; len(have) > 0 {
		return " Current roles: " + strings.Join(have, ", ") + "."
	}
	return " Current roles: none."
}

func (w *wording) keyAdded() {
	bound := ""
	if a := w.text("actor"); a != "" {
		bound = ", bound to actor " + a
	}
	if d := w.b.Get("device"); d.Kind != 0 {
		bound += ", bound to a device: " + strings.TrimSuffix(d.Get("kind").Str+" of "+d.Get("vehicle").Str, " of ")
	}
	w.line("Add a key for %s: %s, for %s%s.", w.whom(), KeyID(w.text("key")), useWords[w.text("use")], bound)
	w.compare("", w.text("key"))
	w.line("whoever holds this key acts for the member")
}

var useWords = map[string]string{
	verify.UseRecord: "signing records", verify.UseAdmin: "administration (adding and revoking keys)", verify.UseTLS: "connecting (TLS)",
}

func (w *wording) keyRevoked() {
	id, what := w.text("key_id"), ""
	if w.member != nil {
		if k, err := KeyOf(w.member, id); err == nil {
			what = " (" + useWords[k.Use]
			if k.Actor != "" {
				what += ", actor " + k.Actor
			}
			if !k.Live() {
				what += ", already revoked as " + k.Revoked.Reason
			}
			what += ")"
		}
	}
	reason := w.text("reason")
	if since := w.text("since"); since != "" {
		reason += " since " + since
	}
	w.line("Revoke key %s%s of %s. Reason: %s.", id, what, w.whom(), reason)
	w.line("the key can no longer write, connect or read; its earlier records remain valid")
	if w.text("reason") == "compromised" {
		w.line("new proof files mark its records as before or after the given time; keys that it added since then are also revoked")
	}
}
