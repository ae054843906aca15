package casework

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/record"
)

// maxLetterBytes is the size of the largest text attachment that is displayed on the page. Larger attachments are
// shown as links.
const maxLetterBytes = form.MaxTextArea * utf8.UTFMax

// Entry is one record of a case, with its letters and files.
type Entry struct {
	Member     string // legal name of the author
	User       string // name of the acting user; known only for the desk's own users
	Own        bool
	At         time.Time
	Statements []i18n.Message
	Letters    []string
	Notices    []i18n.Message // explanations for letters that cannot be shown
	Documents  []vehicles.Document
}

func (s *Service) correspondence(ctx context.Context, c *caseFile) ([]Entry, error) {
	entries := make([]Entry, len(c.records))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelFetches)
	for i, r := range c.records {
		group.Go(func() (err error) {
			entries[i], err = s.loadEntry(ctx, c, r)
			return err
		})
	}
	return entries, group.Wait()
}

func (s *Service) loadEntry(ctx context.Context, c *caseFile, r *record.Record) (Entry, error) {
	entry := Entry{
		Member: s.cfg.Log.Member(ctx, r.Author).LegalName, Own: r.Author == c.host, At: r.EventTime,
		Statements: c.statements(r),
	}
	if account, err := strconv.ParseInt(r.Actor, 10, 64); err == nil && entry.Own {
		if entry.User, err = s.cfg.AccountName(ctx, account); err != nil {
			return entry, err
		}
	}
	entry.addLetter(r.Body.Get("reasons").Str)
	for _, document := range vehicles.Documents(c.user, c.history, r) {
		file := r.Attachments()[document.Index]
		if file.MediaType != attachments.LetterType || file.Bytes > maxLetterBytes {
			entry.Documents = append(entry.Documents, document)
			continue
		}
		content, err := s.cfg.Attachments.Fetch(ctx, r, document.Index)
		if unavailable, ok := errors.AsType[*i18n.Error](err); ok {
			entry.Notices = append(entry.Notices, unavailable.Message)
		} else if err != nil {
			return entry, err
		}
		entry.addLetter(intake.Printable(string(content)))
	}
	return entry, nil
}

// addLetter adds a letter unless the entry already has the same text. Some records must carry a text twice, for
// example in a field and as an attachment.
func (e *Entry) addLetter(text string) {
	same := func(other string) bool { return slices.Equal(strings.Fields(text), strings.Fields(other)) }
	if text != "" && !slices.ContainsFunc(e.Letters, same) {
		e.Letters = append(e.Letters, text)
	}
}
