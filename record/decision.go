package record

// Unchained reports whether r is a decision of the governors that omits prev, and so does not depend on the newest
// record of its history. Logs accept such decisions from feature level 3. A genesis or an admission begins its history,
// and is never unchained.
func (r *Record) Unchained() bool {
	// An admin key is always bound to an actor, whereas a governor's key never is.
	return r.Def != nil && r.Def.Governed() && r.Actor == "" && !r.Body.Has("prev") &&
		r.Type != "log.genesis/1" && r.Type != "member.admitted/1"
}

// An ID is unique only within its author's name, and a member may have the same name as a governor. Such a member could
// void a decision by using its ID first. IDs that end in four zero bytes are therefore reserved for decisions.
const reservedSuffix = "00000000"

// ReserveID turns a new ID into one that is reserved for the governors' decisions.
func ReserveID(id string) string { return id[:len(id)-len(reservedSuffix)] + reservedSuffix }
