package nodes

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

func nodeInitCommand() *cli.Command {
	return &cli.Command{
		Name: "init", Usage: "set up a member's node: keys, cluster file and a request for the governors",
		Description: "Requires cluster.toml and founding.json from any existing node; neither is secret. In a terminal,\n" +
			"prompts for values not given as flags. Existing files are preserved, so the command is safe to repeat.",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "from", Usage: "the cluster `FILE` of another node"},
			&cli.StringFlag{Name: "founding", Usage: "the genesis `FILE` (founding.json) of another node"},
			&cli.StringFlag{Name: "fingerprint",
				Usage: "the log's `FINGERPRINT` as published by the consortium (at least the first twenty digits)"},
			&cli.StringFlag{Name: "member", Usage: "the `MEMBER` that runs the node"},
			&cli.StringFlag{Name: "admins",
				Usage: "the member's administrators as `a,b`, if the member is not in the cluster file"},
			&cli.StringFlag{Name: "legal-name",
				Usage: "the legal `NAME` of a new member; the request then covers both membership and the node"},
			&cli.StringFlag{Name: "kind", Usage: "the new member's kinds, as `CODES` such as DLR,PTI"},
			&cli.StringFlag{Name: "country", Usage: "the new member's `COUNTRY`, such as NO"},
			&cli.StringFlag{Name: "zone", Usage: "the new member's time `ZONE`, such as Europe/Oslo"},
			&cli.StringFlag{Name: "node", Usage: "the node's `ID`: a-z, 0-9 and _"},
			&cli.StringFlag{Name: "address", Usage: "the `HOST:PORT` that other nodes connect to"},
			&cli.StringFlag{Name: "listen", Usage: "the `HOST:PORT` to listen on, if different from --address"},
			&cli.StringFlag{Name: "to", Value: "milepost", Usage: "set up the node in `DIR`"},
			&cli.BoolFlag{Name: "ask", Usage: "prompt for missing values even if standard input is not a terminal"},
		},
		Action: func(c *cli.Context) error {
			if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
				return err
			}
			return (&setup{c: c, p: command.NewPrompter(c)}).run()
		},
	}
}

// setup holds the values collected by `node init`.
type setup struct {
	c *cli.Context
	p *command.Prompter

	cl       *cluster.Cluster // the existing node's configuration
	text     string           // contents of the existing node's cluster file
	data     []byte           // contents of the genesis file
	founding *cluster.Founding
	entry    cluster.NodeConfig
	known    bool     // whether the cluster file already lists this node
	admins   []string // administrators, if the member is not in the cluster file
	details  []string // a new member's details as FIELD=VALUE; nil for an existing member
	dir      string
}

func (s *setup) run() error {
	for _, step := range []func() error{s.askCluster, s.askFounding, s.askMember, s.askMemberDetails, s.askID, s.askAddress, s.askDir, s.make} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (s *setup) askCluster() error {
	_, err := s.p.Ask("from", "The cluster file of another node (its cluster.toml)", "", func(v string) (err error) {
		data, err := files.Read(v, 1<<20)
		if err != nil {
			// Report an unreadable file here, because LoadCluster's hint would refer to the wrong flag, --config.
			return err
		}
		s.text = string(data)
		s.cl, err = cluster.LoadCluster(v)
		return err
	})
	return err
}

func (s *setup) askFounding() error {
	def := ""
	if _, err := os.Stat(s.cl.FoundingPath()); err == nil {
		def = s.cl.FoundingPath()
	}
	_, err := s.p.Ask("founding", "The genesis file (its founding.json)", def, func(v string) (err error) {
		if s.founding, err = cluster.ReadFounding(v); err != nil {
			return err
		}
		if path.Dir(s.founding.Origin) != s.cl.Name {
			return fault.New("founding", v,
				"the genesis file is for "+s.founding.Origin+", but the cluster file is for "+s.cl.Name).
				WithHint("copy both files from the same node")
		}
		s.data, err = os.ReadFile(v)
		return err
	})
	if err != nil {
		return err
	}
	full := record.Fingerprint(s.founding.Origin)
	_, err = s.p.Ask("fingerprint",
		"The log's fingerprint, as the consortium publishes it (all digits, or the first twenty)", "",
		func(v string) error {
			digits := func(s string) string { return strings.ToLower(strings.ReplaceAll(s, " ", "")) }
			switch v := digits(v); {
			case len(v) < 20:
				// Require twenty digits, because an attacker could forge a genesis file that matches eight digits in
				// minutes.
				return fault.New("fingerprint", "", "at least twenty digits are required")
			case !strings.HasPrefix(digits(full), v):
				// The error omits the file's fingerprint, because users would copy it instead of the published
				// fingerprint.
				return fault.New("fingerprint", "", "the genesis file has a different fingerprint").
					WithHint("use the fingerprint published by the consortium, not one sent with the file; stop if they differ")
			}
			return nil
		})
	return err
}

func (s *setup) askMember() error {
	names := s.cl.MemberNames()
	s.p.PrintLine("Members in the cluster file: %s", strings.Join(names, ", "))
	member, err := s.p.Ask("member", "The member that runs this node", "", func(v string) error {
		if !certs.ValidName(v) {
			return fault.New("usage", "", fmt.Sprintf("%q is not a valid member name, such as dealer.example/lyon", v))
		}
		return nil
	})
	if err != nil {
		return err
	}
	s.entry.Member = member
	if slices.Contains(names, member) {
		return nil
	}
	_, err = s.p.Ask("admins", member+" is not in the cluster file. Its administrators (at least two)", "chief,deputy",
		func(v string) error {
			if s.admins = command.SplitNames(v); len(s.admins) < 2 || slices.ContainsFunc(s.admins, func(a string) bool {
				return !certs.ValidName(a)
			}) {
				return fault.New("usage", "", "at least two names are required, separated by commas")
			}
			return nil
		})
	return err
}

// askMemberDetails prompts for the details that the governors need to admit a new member.
func (s *setup) askMemberDetails() error {
	if s.admins == nil || !s.p.Interactive && !s.c.IsSet("legal-name") {
		return nil
	}
	for _, f := range []struct{ flag, question, def string }{
		{"legal-name", "Legal name, to request membership too (- if already a member)", ""},
		{"kind", "Kind of member: DLR dealer, PTI inspection, INS insurer, FLT fleet, MFR manufacturer, FIN finance, " +
			"ARB arbitrator, AUD auditor", "DLR"},
		{"country", "Two-letter country code", ""},
		{"zone", "Time zone, such as Europe/Oslo", ""},
	} {
		v, err := s.p.Ask(f.flag, f.question, f.def, func(v string) error {
			if f.flag == "legal-name" && v == "-" {
				return nil
			}
			field := record.Lookup(rectype.MemberAdmitted).Field(strings.ReplaceAll(f.flag, "-", "_"))
			value, err := field.Value(v)
			if err == nil {
				err = field.Check(value)
			}
			return err
		})
		if err != nil {
			return err
		}
		if f.flag == "legal-name" && v == "-" {
			return nil
		}
		s.details = append(s.details, strings.ReplaceAll(f.flag, "-", "_")+"="+v)
	}
	return nil
}

func (s *setup) askID() error {
	def := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' || r == '_' {
			return r
		}
		return '_'
	}, path.Base(s.entry.Member))
	for _, n := range s.cl.Nodes {
		if n.Member == s.entry.Member {
			def = n.ID
		}
	}
	id, err := s.p.Ask("node", "The node's ID: a-z, 0-9 and _", def, func(v string) error {
		s.known = false
		for _, n := range s.cl.Nodes {
			if n.ID != v {
				continue
			}
			if n.Member != s.entry.Member {
				return fault.New("usage", "", fmt.Sprintf("node %q is already run by %s", v, n.Member)).
					WithHint("choose another ID; IDs are never reused")
			}
			s.known, s.entry = true, n
		}
		if !cluster.ValidID(v) {
			return fault.New("usage", "",
				fmt.Sprintf("%q is not a valid ID: use up to 32 characters from a-z, 0-9 and _, starting with a letter",
					v))
		}
		return nil
	})
	s.entry.ID = id
	return err
}

func (s *setup) askAddress() error {
	address, err := s.p.Ask("address", "The host:port that other nodes connect to", s.entry.Address, func(v string) error {
		if err := cluster.CheckReachable(v); err != nil {
			return err
		}
		for _, n := range s.cl.Nodes {
			if n.Address == v && n.ID != s.entry.ID {
				return fault.New("usage", "", fmt.Sprintf("%s is the address of node %s", v, n.ID)).
					WithHint("choose another port, or another host")
			}
		}
		if s.known && v != s.entry.Address {
			return fault.New("usage", "",
				fmt.Sprintf("the cluster file lists node %s at %s", s.entry.ID, s.entry.Address)).
				WithHint("change the address in the shared cluster file first; see docs/guides/operator/operations.md")
		}
		return nil
	})
	if err != nil {
		return err
	}
	s.entry.Address = address
	def := s.entry.Listen
	if _, port, _ := net.SplitHostPort(address); def == "" {
		if def = address; canListen(address) != nil {
			def = net.JoinHostPort("0.0.0.0", port)
		}
	}
	listen, err := s.p.Ask("listen", "The host:port to listen on", def, func(v string) error {
		if _, _, err := cluster.SplitAddress(v); err != nil {
			return err
		}
		return canListen(v)
	})
	if s.entry.Listen = listen; listen == address {
		s.entry.Listen = ""
	}
	return err
}

// canListen checks that address can be bound.
func canListen(address string) error {
	l, err := net.Listen("tcp", address)
	switch {
	case err == nil:
		return l.Close()
	case errors.Is(err, syscall.EADDRINUSE):
		return fault.New("listen", address, "the address is already in use").
			WithHint("choose another port, or stop the program that uses it")
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return fault.New("listen", address, "the address does not belong to this machine").
			WithHint("use 0.0.0.0 to listen on all interfaces")
	}
	return fault.New("listen", address, "cannot listen on the address").Because(errors.Unwrap(err)).
		WithHint("ports below 1024 require privileges that a node should not have; choose a higher port")
}

func (s *setup) askDir() error {
	def := s.c.String("to")
	if info, err := os.Stat(command.ServiceDir); err == nil && info.IsDir() {
		def = command.ServiceDir // milepost was installed from a system package
	}
	_, err := s.p.Ask("to", "The directory for the node's files", def, func(v string) (err error) {
		if s.dir, err = filepath.Abs(v); err != nil {
			return err
		}
		if info, err := os.Stat(s.dir); err == nil && !info.IsDir() {
			return fault.New("file", v, "not a directory")
		}
		have, err := os.ReadFile(filepath.Join(s.dir, "cluster.toml"))
		if err == nil && string(have) != s.clusterText() {
			return fault.New("file_exists", filepath.Join(v, "cluster.toml"),
				"a different cluster file already exists").
				WithHint("choose another directory, or edit that file manually")
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fault.New("file", v, "cannot read the directory").Because(files.Bare(err))
		}
		return nil
	})
	return err
}

// clusterText returns the existing node's cluster file, with this node appended if necessary. It resets any path
// outside the file's directory to its default, because such a path is valid only on the other machine.
func (s *setup) clusterText() string {
	text := s.text
	for _, at := range []struct{ key, place, own string }{{"dir", s.cl.Dir, `dir = "cluster"`}, {"founding", s.cl.Founding, ""}, {"policy", s.cl.Trust, ""}} {
		if at.place != "" && !filepath.IsLocal(at.place) {
			text = regexp.MustCompile(`(?m)^`+at.key+`\s*=.*$`).ReplaceAllString(text, at.own)
		}
	}
	if s.admins != nil {
		text += fmt.Sprintf("\n[[member]]\nname = %q\nadmins = [\"%s\"]\n", s.entry.Member, strings.Join(s.admins, `", "`))
		for _, f := range s.details {
			name, v, _ := strings.Cut(f, "=")
			if name == "kind" {
				text += fmt.Sprintf("kind = [\"%s\"]\n", strings.Join(command.SplitNames(v), `", "`))
			} else {
				text += fmt.Sprintf("%s = %q\n", name, v)
			}
		}
	}
	if !s.known {
		text += fmt.Sprintf("\n[[node]]\nid = %q\nmember = %q\naddress = %q\n", s.entry.ID, s.entry.Member, s.entry.Address)
		if s.entry.Listen != "" {
			text += fmt.Sprintf("listen = %q\n", s.entry.Listen)
		}
		text += "votes = false # the governors decide that later\n"
	}
	return text
}

// make creates the node's files. It preserves existing keys, so an interrupted setup can be repeated.
func (s *setup) make() error {
	registered := false
	for _, g := range s.founding.Nodes() {
		registered = registered || g.Get("id").Str == s.entry.ID
	}
	text := s.clusterText()
	if _, err := cluster.ParseCluster([]byte(text)); err != nil {
		return err
	}
	if s.dir == command.ServiceDir { // all input files have been read, so root can drop its privileges
		if err := command.BecomeOwner(command.ServiceDir); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return fault.New("file", s.dir, "cannot create the directory").Because(files.Bare(err))
	}
	file := filepath.Join(s.dir, "cluster.toml")
	if err := command.Write(s.c, file, []byte(text)); err != nil {
		return err
	}
	cl, err := cluster.LoadCluster(file)
	if err != nil {
		return err
	}
	if registered {
		if _, err := os.Stat(cl.KeyPath("node/"+s.entry.ID, keyfile.UseLog)); err != nil {
			return fault.New("node_known", s.entry.ID,
				"the log already has keys for this node, but they are not in "+cl.Path("keys")).
				WithHint("copy the node's three key files there; if they are lost, " +
					"the governors must replace the node (see docs/guides/operator/operations.md)")
		}
	}
	if err := os.MkdirAll(cl.Path(), 0o700); err != nil {
		return fault.New("file", cl.Path(), "cannot create the directory").Because(files.Bare(err))
	}
	policy := []byte(verify.PolicyText(s.founding.PolicyRecord()))
	for path, data := range map[string][]byte{cl.FoundingPath(): s.data, cl.PolicyPath(): policy} {
		if _, err := os.Stat(path); err == nil {
			continue
		}
		if err := command.Write(s.c, path, data); err != nil {
			return err
		}
	}
	a := &proposal.Asking{Cluster: cl, Origin: s.founding.Origin, Passphrase: command.Passphrase(s.c)}
	var asks []*cluster.Request
	if s.details != nil { // the member's details are now in the cluster file
		q, err := a.Member(s.entry.Member, nil, nil)
		if err != nil {
			return err
		}
		asks = append(asks, q)
	}
	q, err := a.Node(s.entry.ID, s.entry.Member, s.entry.Address, nil)
	if err != nil {
		return err
	}
	request, data := filepath.Join(s.dir, s.entry.ID+".request"), []byte(nil)
	for _, q := range append(asks, q) {
		data = append(data, q.Bytes()...)
	}
	if err := command.Write(s.c, request, data); err != nil {
		return err
	}
	s.next(file, request, a.Made, append(asks, q), registered)
	return nil
}

// next lists the created files and the operator's next steps.
func (s *setup) next(file, request string, made []string, asks []*cluster.Request, registered bool) {
	out := func(format string, args ...any) { fmt.Fprintf(s.c.App.Writer, format+"\n", args...) }
	out("Node %s of %s is set up in %s:", s.entry.ID, record.LogName(s.founding.Origin), s.dir)
	out("  %s", file)
	for _, m := range made {
		out("  %s   secret", m)
	}
	out("  %s   for the governors; not secret", request)
	out("")
	out("Next:")
	step := 0
	do := func(format string, args ...any) { step++; out("  %d. "+format, append([]any{step}, args...)...) }
	if s.details != nil {
		do("Keep a copy of the secret files in a safe place, and move the administrators' keys (.admin.) to their holders.")
	} else {
		do("Keep a copy of the secret files in a safe place, off this machine.")
	}
	if s.admins != nil && s.details == nil {
		do("If %s is not yet a member, first request membership from the governors:", s.entry.Member)
		out("     milepost member request member %s --config %s legal_name='...' kind=DLR country=.. zone=Europe/... "+
			"-o member.request", s.entry.Member, file)
	}
	if !registered {
		to := cmp.Or(s.cl.Governs.Contact, "any of "+strings.Join(s.cl.Governs.Names, ", "))
		do("Send %s to the governors (%s), and confirm these codes by telephone:", filepath.Base(request), to)
		if s.dir == command.ServiceDir {
			out("     The file belongs to the service user: sudo cat %s > %s", request, filepath.Base(request))
		}
		for _, q := range asks {
			out("       %s   %s %s", proposal.Spoken(q), q.Kind, q.Name)
		}
		if s.details != nil {
			out("     A governor runs: milepost member propose member.admitted --request %s "+
				"documents_checked=register_extract --signers A,B -o %s.proposal", filepath.Base(request), s.entry.ID)
		} else {
			out("     A governor runs: milepost member propose node.added --request %s --signers A,B -o added.proposal",
				filepath.Base(request))
		}
	}
	do("Open the firewall so that other nodes can reach %s.", s.entry.Address)
	if s.dir == command.ServiceDir {
		do("sudo milepost doctor")
		do("sudo systemctl enable --now milepost")
	} else {
		do("milepost doctor --config %s --node %s", file, s.entry.ID)
		do("milepost node run --config %s --node %s", file, s.entry.ID)
	}
	if !registered {
		out("     Start the node before the governors submit their record, because the quorum includes it from then on.")
	}
}
