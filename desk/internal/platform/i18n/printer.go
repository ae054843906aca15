package i18n

import (
	"fmt"
	"strings"
	"time"

	goi18n "github.com/nicksnyder/go-i18n/v2/i18n"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Printer renders messages and values in one language and time zone. It is safe for concurrent use.
type Printer struct {
	Language Language
	Zone     *time.Location

	unbroken bool
}

// Unbroken returns a printer that joins each amount to its currency with a no-break space. It is for text that a
// browser wraps, not for the values of fields or files.
func (p Printer) Unbroken() *Printer {
	p.unbroken = true
	return &p
}

// NewPrinter returns a printer. It falls back to English and UTC.
func NewPrinter(lang Language, zone *time.Location) *Printer {
	if !lang.Supported() {
		lang = English
	}
	if zone == nil {
		zone = time.UTC
	}
	return &Printer{Language: lang, Zone: zone}
}

// T translates the message with the given ID and arguments.
func (p *Printer) T(id string, args ...any) string { return p.Text(M(id, args...)) }

// Text translates a message. An unknown ID is printed as ⟦ID⟧, so that tests can detect missing messages on a page.
func (p *Printer) Text(m Message) string {
	if m.IsZero() {
		return ""
	}
	if m.ID == "" {
		return p.Format(m.args[0])
	}
	translator := active()
	source := translator.messages[m.ID][p.Language]
	values := make(map[string]string, len(m.args)/2)
	request := &goi18n.LocalizeConfig{MessageID: m.ID, TemplateData: values}
	for i := 0; i+1 < len(m.args); i += 2 {
		name, _ := m.args[i].(string)
		values[name] = p.Format(m.args[i+1])
		if name == "count" && source != nil && source.One != "" {
			request.PluralCount = fmt.Sprint(m.args[i+1])
		}
	}
	text, err := translator.localizers()[p.Language].Localize(request)
	if err != nil {
		return "⟦" + m.ID + "⟧"
	}
	return text
}

// Format renders a message argument: a string, an integer, a scalar.Amount, a Message, a list of strings or messages,
// a time.Time, a Date, a Day or a locale.Value. Integers are printed with digit grouping, so pass years and IDs as
// strings.
func (p *Printer) Format(value any) string {
	switch v := value.(type) {
	case string:
		return v
	case int:
		return p.Number(int64(v))
	case int64:
		return p.Number(v)
	case uint64:
		return p.Number(int64(v))
	case Hundredths:
		return p.Decimal(float64(v)/100, -1)
	case scalar.Amount:
		return p.Money(v)
	case *scalar.Amount:
		return p.Money(*v)
	case Message:
		return p.Text(v)
	case *Message:
		return p.Text(*v)
	case []string:
		return strings.Join(v, ", ")
	case []Message:
		texts := make([]string, len(v))
		for i, message := range v {
			texts[i] = p.Text(message)
		}
		return strings.Join(texts, ", ")
	case locale.Value:
		return v.Format(p.Language)
	case Date:
		return p.Date(time.Time(v))
	case Day:
		return p.Day(string(v))
	case time.Time:
		return p.DateTime(v)
	}
	return fmt.Sprint(value)
}
