package i18n

import (
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/locale"
)

// Message is text that has not been translated yet. The zero value prints as an empty string.
type Message struct {
	ID   string // key in the catalogue; empty for a message made by Raw or Value
	args []any  // alternating names and values, or the single value of a message without an ID
}

// M returns a catalogue message. As in log/slog, args alternate between names and values. [Printer.Format] lists the
// supported values.
func M(id string, args ...any) Message { return Message{ID: id, args: args} }

// Raw wraps text that is the same in every language, such as a name or something that a user wrote.
func Raw(text string) Message {
	if text == "" {
		return Message{}
	}
	return Value(text)
}

// Value wraps a number, date, amount or list for use where a Message is expected.
func Value(value any) Message { return Message{args: []any{value}} }

// Shared returns a message without arguments from the catalogue of package locale, which names the codes in records.
func Shared(id string) Message { return Value(locale.Message{ID: id}) }

// Distance is a distance in one of the log's units: SMI for miles, otherwise kilometres.
func Distance(value int64, unit string) Message {
	if unit == "SMI" {
		return M("unit.miles", "count", value)
	}
	return M("unit.km", "count", value)
}

// And lists items as "a, b and c".
func And(items ...Message) Message { return list("list.and", items) }

// Join lists the details of an object, such as a model and a customer, and omits those that are empty.
func Join(details ...Message) (joined Message) {
	for _, detail := range details {
		if joined.IsZero() {
			joined = detail
		} else if !detail.IsZero() {
			joined = M("list.details", "first", joined, "last", detail)
		}
	}
	return joined
}

// Or lists items as "a, b or c".
func Or(items ...Message) Message { return list("list.or", items) }

func list(id string, items []Message) Message {
	switch len(items) {
	case 0:
		return Message{}
	case 1:
		return items[0]
	}
	last := len(items) - 1
	return M(id, "first", items[:last], "last", items[last])
}

// IsZero reports whether the message is empty.
func (m Message) IsZero() bool { return m.ID == "" && len(m.args) == 0 }

// Includes reports whether m, or a message among its arguments, has the ID of want and the arguments that want
// specifies. Arguments are equal if they print alike.
func (m Message) Includes(want Message) bool {
	printer, matched := NewPrinter(English, time.UTC), 0
	for i := 1; i < len(m.args); i += 2 {
		nested, isMessage := m.args[i].(Message)
		if isMessage && nested.Includes(want) {
			return true
		}
		for j := 1; j < len(want.args); j += 2 {
			wanted, _ := want.args[j].(Message)
			equal := isMessage && nested.Includes(wanted) || printer.Format(m.args[i]) == printer.Format(want.args[j])
			if m.args[i-1] == want.args[j-1] && equal {
				matched++
			}
		}
	}
	return m.ID != "" && m.ID == want.ID && matched == len(want.args)/2
}

// String returns the English text, for diagnostic logs and the command line.
func (m Message) String() string { return NewPrinter(English, time.UTC).Text(m) }

// Error is an error that can be shown to a user in their language. It works with fault.Code and fault.Hint.
type Error struct {
	Code    string // stable error code
	Message Message
	Hint    Message // what the user can do about it; optional
}

// NewError returns an error with a stable code and a translatable message.
func NewError(code string, message Message) *Error { return &Error{Code: code, Message: message} }

// WithHint returns a copy of e with a hint.
func (e *Error) WithHint(hint Message) *Error {
	return &Error{Code: e.Code, Message: e.Message, Hint: hint}
}

func (e *Error) Error() string { return e.Message.String() }

// Unwrap returns the English form of the error.
func (e *Error) Unwrap() error {
	return &fault.Error{Code: e.Code, What: e.Message.String(), Hint: e.Hint.String()}
}
