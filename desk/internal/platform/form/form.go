package form

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Errors maps field names to validation messages. The empty name refers to the whole form.
type Errors map[string]i18n.Message

// Err returns e as an error, or nil if it is empty.
func (e Errors) Err() error {
	if len(e) == 0 {
		return nil
	}
	return e
}

func (e Errors) Error() string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(e)) {
		parts = append(parts, fault.New("field", name, e[name].String()).Error())
	}
	return strings.Join(parts, " ")
}

// Unwrap gives the errors the stable code "field".
func (e Errors) Unwrap() error { return fault.New("field", "", e.Error()) }

// Reports lets tests recognise an error without its wording. It reports whether err includes a message, or, if want
// is from i18n.Raw, whether that text is the error's code or the name of an invalid field.
func Reports(err error, want i18n.Message) bool {
	fields, _ := errors.AsType[Errors](err)
	if want.ID == "" {
		return err != nil && (fault.Code(err) == want.String() || !fields[want.String()].IsZero())
	}
	messages := slices.Collect(maps.Values(fields))
	if refusal, ok := errors.AsType[*i18n.Error](err); ok {
		messages = append(messages, refusal.Message)
	}
	return slices.ContainsFunc(messages, func(message i18n.Message) bool { return message.Includes(want) })
}

// Kind selects the control that is rendered for a field.
type Kind string

// The kinds of field.
const (
	Text       Kind = "text"
	TextArea   Kind = "textarea"
	Email      Kind = "email"
	Phone      Kind = "tel"
	Money      Kind = "money"
	Mileage    Kind = "mileage"
	Date       Kind = "date"
	Time       Kind = "time"
	Radio      Kind = "radio"
	Checkboxes Kind = "checkbox"
	Select     Kind = "select"
	File       Kind = "file"
	Hidden     Kind = "hidden"
	Search     Kind = "search"
	Colour     Kind = "color"
)

// MaxTextArea is the length limit of a TextArea field, in characters.
const MaxTextArea = 8000

// Field describes one input.
type Field struct {
	Name     string
	Kind     Kind
	Label    i18n.Message
	Help     i18n.Message
	Options  []Option // choices of a Radio, Checkboxes or Select field
	Value    string   // initial value
	Required bool
	Inline   bool // consecutive inline fields are laid out in rows of three

	MaxLength int    // if not 0, overrides the default limit MaxTextArea
	Accept    string // file extensions to accept, for a File field that takes data files instead of photos and PDFs
}

// Option is one choice of a field.
type Option struct {
	Value string
	Label i18n.Message
}

// Fact is a statement with a status icon.
type Fact struct {
	Tone   string // good, warn, bad or none
	Text   i18n.Message
	Detail i18n.Message
}

// Spec describes a form.
type Spec struct {
	Name     string // distinguishes forms on one page; submitted as the field "do"
	Title    i18n.Message
	Facts    []Fact // shown above the fields
	Fields   []Field
	AddRow   i18n.Message // label of an optional button that submits more=1 to request another inline row
	Preview  i18n.Message // label of an optional button that submits more=1 and returns to the anchor #do
	Submit   i18n.Message // label of the submit button
	Footnote i18n.Message
}

// Validate checks required fields and lengths. The second argument lists the File fields for which a file has been
// uploaded.
func (s Spec) Validate(values url.Values, uploaded []string) Errors {
	errs := Errors{}
	for _, field := range s.Fields {
		value := strings.TrimSpace(values.Get(field.Name))
		present := value != ""
		if field.Kind == File {
			present = slices.Contains(uploaded, field.Name)
		}
		switch limit := cmp.Or(field.MaxLength, MaxTextArea); {
		case field.Required && !present:
			errs[field.Name] = i18n.M("form.required")
		case field.Kind == TextArea && utf8.RuneCountInString(value) > limit:
			errs[field.Name] = i18n.M("form.too_long", "limit", limit)
		}
	}
	return errs
}

// Submission is the content of a submitted form.
type Submission struct {
	Values url.Values
	Files  []Upload
	Errors Errors // files that were skipped because of their size; never nil
}

// Upload is a submitted file. It is held in memory, so that it never reaches the disk unencrypted.
type Upload struct {
	Field string
	Data  []byte
}

// Revision returns the hidden field that tells a service on which revision of an object an edit is based.
func Revision(revision int64) Field {
	return Field{Name: "revision", Kind: Hidden, Value: strconv.FormatInt(revision, 10)}
}

// Options returns an option for each value.
func Options[T ~string](values []T, label func(T) i18n.Message) (options []Option) {
	for _, value := range values {
		options = append(options, Option{Value: string(value), Label: label(value)})
	}
	return options
}

// IsText reports whether text is valid UTF-8 of at most limit characters, without control characters.
func IsText(text string, limit int) bool {
	return utf8.ValidString(text) && utf8.RuneCountInString(text) <= limit &&
		!strings.ContainsFunc(text, unicode.IsControl)
}

var phonePattern = regexp.MustCompile(`^[+(]{0,2}(\d[ ()./-]{0,3}){4,20}$`)

// IsPhone reports whether text looks like a telephone number.
func IsPhone(text string) bool { return phonePattern.MatchString(text) }

// ParseMileage reads a mileage such as "84,210", "84.210" or "52300 miles".
func ParseMileage(typed, defaultUnit string) (value int64, unit string, ok bool) {
	return parseDistance(typed, defaultUnit, scalar.MaxOdometer)
}

// ParseReading is like ParseMileage, but accepts the higher values that only an odometer reading can hold.
func ParseReading(typed, defaultUnit string) (value int64, unit string, ok bool) {
	return parseDistance(typed, defaultUnit, scalar.MaxReading)
}

func parseDistance(typed, defaultUnit string, limit int64) (value int64, unit string, ok bool) {
	d, ok := scalar.ParseDistance(typed)
	if !ok || d.Value > limit {
		return 0, defaultUnit, false
	}
	return d.Value, cmp.Or(d.Unit, defaultUnit), true
}
