package fault

import "errors"

// refusal wraps an error marked by Refuse.
type refusal struct{ error }

func (r refusal) Unwrap() error { return r.error }

// Refuse marks err as a definite rejection: the request was evaluated and denied. An unmarked error means that the
// request could not be evaluated.
func Refuse(err error) error { return refusal{err} }

// Refused reports whether err was marked by Refuse.
func Refused(err error) bool { return errors.As(err, new(refusal)) }
