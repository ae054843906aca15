package main

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/milepost-log/milepost/certs/fault/codes"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rfc3161"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

var update = flag.Bool("update", false, "regenerate the tables in docs/ from the source code")

// pageLink matches the start of a link to a page of the manual, as the source code writes it: relative to docs/.
var pageLink = regexp.MustCompile(`\]\([a-z]+/[a-z/-]+\.md`)

// relativeLinks makes the links in a generated table relative to the page that shows it.
func relativeLinks(t *testing.T, page, table string) string {
	return pageLink.ReplaceAllStringFunc(table, func(link string) string {
		target, err := filepath.Rel(filepath.Dir(page), strings.TrimPrefix(link, "]("))
		if err != nil {
			t.Fatal(err)
		}
		return "](" + filepath.ToSlash(target)
	})
}

// holdTable compares a generated table with the text between its marker and <!-- end --> in a page. With -update,
// it rewrites the table instead.
func holdTable(t *testing.T, page, mark, want string) {
	t.Helper()
	path := "../../docs/" + page
	want = relativeLinks(t, page, want)
	text := readFile(t, path)
	begin := "<!-- " + mark + ", written by go test ./cmd/milepost -run Tables -update -->\n"
	before, rest, ok := strings.Cut(text, begin)
	have, after, ok2 := strings.Cut(rest, "<!-- end -->")
	if !ok || !ok2 {
		t.Fatalf("docs/%s has no marker for the %s: %s", page, mark, begin)
	}
	if have == want {
		return
	}
	if !*update {
		t.Errorf("docs/%s: the %s are stale: go test ./cmd/milepost -run Tables -update", page, mark)
		return
	}
	if err := os.WriteFile(path, []byte(before+begin+want+"<!-- end -->"+after), 0o644); err != nil {
		t.Fatal(err)
	}
}

// row formats one row of a Markdown table.
func row(cells ...string) string {
	for i, c := range cells {
		cells[i] = strings.ReplaceAll(c, "|", `\|`)
	}
	return "| " + strings.Join(cells, " | ") + " |\n"
}

func TestErrorTables(t *testing.T) {
	var exits, all strings.Builder
	exits.WriteString("\n| exit | meaning |\n|---|---|\n")
	for status, means := range command.ExitDescriptions {
		exits.WriteString(row(fmt.Sprint(status), means))
	}
	holdTable(t, "reference/errors.md", "exit statuses", exits.String()+"\n")
	for _, s := range codes.Sections() {
		fmt.Fprintf(&all, "\n## %s\n", s.Title)
		if s.Says != "" {
			all.WriteString("\n" + s.Says + "\n")
		}
		if s.Do != "" {
			all.WriteString("\nIf the table gives no action for a code: " + s.Do + ".\n")
		}
		all.WriteString("\n| code | meaning | what to do | exit | HTTP |\n|---|---|---|---|---|\n")
		for _, c := range s.Codes {
			exit, status := strings.Trim(strings.ReplaceAll(fmt.Sprint(c.Exits), " ", ", "), "[]"), ""
			if c.HTTP != 0 {
				status = fmt.Sprint(c.HTTP)
			}
			all.WriteString(row("`"+c.Name+"`", c.Means, c.Do, exit, status))
		}
	}
	holdTable(t, "reference/errors.md", "codes", all.String()+"\n")
	warnings := "\n| code | meaning |\n|---|---|\n"
	for _, c := range codes.Warnings().Codes {
		warnings += row("`"+c.Name+"`", c.Means)
	}
	holdTable(t, "reference/api.md", "warnings", warnings+"\n")
}

func TestEndpointTables(t *testing.T) {
	var b strings.Builder
	b.WriteString("\n| method and path | who | answer |\n|---|---|---|\n")
	for _, e := range node.Endpoints() {
		who, says := fmt.Sprint(e.Who), e.Says
		if e.Whom != "" {
			who = e.Whom
		}
		if e.Signers {
			who += ", governors, administrators"
		}
		for _, q := range e.Query {
			if q == api.Strictly {
				says += " `?" + q.Name + "`"
			} else {
				says += " `?" + q.Name + "` (" + q.Says + ")"
			}
		}
		b.WriteString(row("`"+strings.ReplaceAll(e.Pattern, "...}", "}")+"`", who, says))
	}
	holdTable(t, "reference/api.md", "endpoints", b.String()+"\n")
}

func TestStatusTables(t *testing.T) {
	var b strings.Builder
	b.WriteString("\n| field | meaning |\n|---|---|\n")
	fieldRows(&b, reflect.TypeFor[client.Status](), "json", "")
	holdTable(t, "reference/api.md", "status", b.String()+"\n")
}

func TestClusterFileTables(t *testing.T) {
	var b strings.Builder
	b.WriteString("\n| key | meaning |\n|---|---|\n")
	fieldRows(&b, reflect.TypeFor[cluster.Cluster](), "toml", "")
	holdTable(t, "reference/configuration.md", "cluster file", b.String()+"\n")
}

// fieldRows writes a table row for each field of a JSON or TOML object, including the fields of nested objects. The
// descriptions come from the struct tags.
func fieldRows(b *strings.Builder, of reflect.Type, format, in string) {
	for _, f := range reflect.VisibleFields(of) {
		name, _, _ := strings.Cut(f.Tag.Get(format), ",")
		if name == "" || name == "-" {
			continue
		}
		b.WriteString(row("`"+in+name+"`", f.Tag.Get("doc")))
		inner, path := f.Type, in+name+"."
		if inner.Kind() == reflect.Slice {
			inner, path = inner.Elem(), in+name+"[]."
		}
		if inner.Kind() == reflect.Struct && inner != reflect.TypeFor[client.ErrorBody]() {
			fieldRows(b, inner, format, path)
		}
	}
}

func TestSettingTables(t *testing.T) {
	usage := map[string]string{"MILEPOST_PASSPHRASE_FILE": command.PassphraseDescription}
	eachCommand(newApp(nil, nil, nil).Commands, func(c *cli.Command) {
		for _, f := range c.Flags {
			if d, ok := f.(cli.DocGenerationFlag); ok {
				for _, env := range d.GetEnvVars() {
					usage[env] = cmp.Or(usage[env], d.GetUsage())
				}
			}
		}
	})
	var b strings.Builder
	b.WriteString("\n| environment | flag | meaning | default |\n|---|---|---|---|\n")
	for _, s := range command.Settings {
		flag := ""
		if s.Flag != "" {
			flag = "`--" + s.Flag + "`"
		}
		b.WriteString(row("`"+s.Env+"`", flag, usage[s.Env], s.Fallback))
	}
	holdTable(t, "reference/configuration.md", "settings", b.String()+"\n")
}

func TestCapTables(t *testing.T) {
	table := "\n| what | at most |\n|---|---|\n"
	for _, c := range []struct {
		what string
		most int
	}{
		{"bytes of a record note", record.MaxBytes},
		{"subjects of a record", record.MaxSubjects},
		{"signature lines of a record", record.MaxSignatures},
		{"nesting of a record's JSON", record.MaxDepth},
		{"bytes of a file of openings", record.MaxOpeningsBytes},
		{"openings in it", record.MaxOpenings},
		{"bytes of a value in it", record.MaxPersonalValue},
		{"bytes of a checkpoint with its signatures", verify.MaxCheckpoint},
		{"signature lines of a checkpoint", verify.MaxCheckpointSigs},
		{"bytes of a policy file", verify.MaxPolicy},
		{"lines of a policy file, without comments and blank lines", verify.MaxPolicyLines},
		{"hashes of a tlog-proof", verify.MaxProofHashes},
		{"bytes of a tlog-proof", verify.MaxTLogProof},
		{"steps of an index proof", verify.MaxMPTSteps},
		{"bytes of an index proof", verify.MaxMPTProof},
		{"bytes of a proof file", verify.MaxFile},
		{"histories of a proof file", verify.MaxHistories},
		{"entries of a proof file, in all histories together", verify.MaxEntries},
		{"bridges of a proof file", verify.MaxBridges},
		{"bytes of a timestamp token", rfc3161.MaxToken},
		{"leaves of a timestamp line", stamp.MaxLeaves},
	} {
		table += row(c.what, message.NewPrinter(language.English).Sprint(c.most))
	}
	holdTable(t, "reference/format.md", "caps", table+"\n")
}
