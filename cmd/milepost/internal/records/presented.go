package records

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render/page"
)

// bundle holds the records against which attachments and openings are checked: one record, or the visible records of
// a proof file.
type bundle struct {
	records  []*record.Record
	withheld int
	checked  bool // the proof file was verified against a policy
	isProof  bool
}

// readBundle reads a record, a draft or a proof file. If a policy is given, it verifies the proof file first.
func readBundle(c *cli.Context, path string) (*bundle, error) {
	data, err := files.Read(path, verify.MaxFile)
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(data, []byte(record.Header+"\n")) {
		r, err := record.Open(data)
		if draft, derr := record.OpenDraft(string(data)); derr == nil {
			r, err = draft, nil
		}
		if err != nil {
			return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
		}
		return &bundle{records: []*record.Record{r}}, nil
	}
	f, err := verify.ParseFile(data)
	if err != nil {
		return nil, fault.New(fault.Code(err), path, err.Error()).WithHint("neither a record nor a whole proof file; " + fault.Hint(err))
	}
	b, err := bundleOf(f)
	if err != nil || c.String("policy") == "" {
		return b, err
	}
	p, err := command.LoadPolicy(c)
	if err != nil {
		return nil, err
	}
	rep := verify.Verify(data, verify.Options{Policy: p, Now: command.Now(), AllowWithheld: true})
	if !rep.Verified {
		return nil, fault.Refuse(fault.New(fault.Code(rep.Failure), path, "the proof file does not verify").Because(rep.Failure))
	}
	b.checked = true
	return b, nil
}

// bundleOf lists the visible records of a proof file, without duplicates.
func bundleOf(f *verify.File) (*bundle, error) {
	b, seen := &bundle{isProof: true}, map[[32]byte]bool{}
	for _, h := range f.Histories {
		for i, e := range h.Entries {
			switch {
			case seen[e.Hash]:
			case e.Note == nil:
				b.withheld++
			default:
				r, err := record.Open(e.Note)
				if err != nil {
					return nil, fault.Refuse(fault.New("record", fmt.Sprintf("%s, entry %d", h.Subject, i), "the record is malformed").Because(err))
				}
				b.records = append(b.records, r)
			}
			seen[e.Hash] = true
		}
	}
	return b, nil
}

// openingsFor collects the openings given by flag and those stored next to the files.
func openingsFor(c *cli.Context, files []string) (openings []record.Opening, err error) {
	for _, path := range command.ListedFiles(c, "key") {
		more, err := attachment.ReadOpenings(path)
		if err != nil {
			return nil, err
		}
		openings = append(openings, more...)
	}
	for _, path := range files {
		more, err := attachment.ReadOpenings(path + attachment.Suffix)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		openings = append(openings, more...)
	}
	return openings, nil
}

// MatchAttachments matches the supplied attachments against the records of a verified proof file.
func MatchAttachments(c *cli.Context, data []byte) (*page.Presented, error) {
	f, err := verify.ParseFile(data)
	if err != nil {
		return nil, err
	}
	b, err := bundleOf(f)
	if err != nil {
		return nil, err
	}
	files := presentedFiles(command.ListedFiles(c, "attachment"))
	openings, err := openingsFor(c, files)
	if err != nil {
		return nil, err
	}
	return attachment.Match(b.records, files, openings)
}

// presentedFiles replaces each directory in paths with the files in it.
func presentedFiles(paths []string) (all []string) {
	for _, path := range paths {
		entries, err := os.ReadDir(path)
		if err != nil {
			all = append(all, path) // a plain file; any read error is reported later
			continue
		}
		for _, e := range entries {
			if e.Type().IsRegular() && !strings.HasSuffix(e.Name(), attachment.Suffix) {
				all = append(all, filepath.Join(path, e.Name()))
			}
		}
	}
	return all
}
