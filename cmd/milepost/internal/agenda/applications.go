package agenda

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Application is a file that requests membership, and possibly a node for the new member.
type Application struct {
	Path     string
	Requests []*cluster.Request // empty if Err is set
	Err      error              // reason why the file cannot be read or the applicant cannot be admitted
}

// ReadApplications reads request files. A directory stands for all its files named *.request.
func ReadApplications(paths []string) (all []Application, err error) {
	for _, path := range paths {
		inside := []string{path}
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			if inside, err = requestsIn(path); err != nil {
				return nil, err
			}
		}
		for _, file := range inside {
			requests, err := proposal.ReadRequests(file)
			all = append(all, Application{Path: file, Requests: requests, Err: err})
		}
	}
	return all, nil
}

func requestsIn(dir string) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fault.New("file", dir, "cannot read the directory").Because(files.Bare(err))
	}
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".request") {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	if len(paths) == 0 {
		return nil, fault.New("request_missing", dir, "the directory has no files named *.request")
	}
	return paths, nil
}

// Admit adds an admission with the given options for one application, followed by the registration of its node, if any.
func (a *Agenda) Admit(opt proposal.Options, application Application) error {
	if application.Err != nil {
		return application.Err
	}
	opt.Requests = application.Requests[:1]
	name := opt.Requests[0].Name
	if other, twice := a.sources[name]; twice {
		return fault.New("request_twice", application.Path, other+" also requests the name "+name+", with other keys").
			WithHint("confirm the applicant's code by telephone, and remove the other file")
	}
	if err := a.Add(opt); err != nil {
		return err
	}
	if a.sources[name] = application.Path; len(application.Requests) == 1 {
		return nil
	}
	opt.Type, opt.Body, opt.Requests = record.Lookup(rectype.NodeAdded), jcs.Make(), application.Requests[1:]
	return a.Add(opt)
}

// AdmitAll calls Admit for each application, but skips applicants that are already admitted, or already on the agenda,
// with the same keys. It returns the number skipped, and the applications that failed.
func (a *Agenda) AdmitAll(opt proposal.Options, applications []Application) (skipped int, failed []Application) {
	for _, application := range applications {
		if application.Err == nil && a.admitted(application.Requests[0]) {
			skipped++
		} else if application.Err = a.Admit(opt, application); application.Err != nil {
			failed = append(failed, application)
		}
	}
	return skipped, failed
}

// admitted reports whether the applicant is a member that has had all the keys of its request.
func (a *Agenda) admitted(q *cluster.Request) bool {
	m := a.state.Authority.Members[q.Name]
	return m != nil && q.Kind == cluster.AskMember && !slices.ContainsFunc(q.Keys, func(requested cluster.RequestKey) bool {
		return !slices.ContainsFunc(m.Keys, func(k *verify.Key) bool { return k.VKey == requested.Public })
	})
}
