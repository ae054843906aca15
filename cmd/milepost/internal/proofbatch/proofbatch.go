package proofbatch

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/fleet"
)

const extension = ".mileproof"

// Result is the outcome for a folder.
type Result struct {
	Files   []File            `json:"files"`
	Failed  int               `json:"failed"`           // files that did not verify
	Members []fleet.MemberRow `json:"members"`          // statistics from each vehicle's latest verified file
	Claims  []Claim           `json:"claims,omitempty"` // in the order of their table
}

// File is the outcome for one proof file.
type File struct {
	Path     string        `json:"file"`
	VIN      string        `json:"vin,omitempty"` // set only if the file is genuine
	Verified bool          `json:"verified"`
	Code     string        `json:"code,omitempty"` // error code if it did not verify
	Error    string        `json:"error,omitempty"`
	AsOf     string        `json:"complete_as_of,omitempty"`
	Answer   *buyer.Answer `json:"answer,omitempty"`

	treeSize uint64
	withheld int
	members  fleet.Scorecard
	claims   []Claim // the vehicle's claims, compared with this file
}

// Verify checks every proof file below root, which may also be a single file, and compares each claim with its
// vehicle's latest verified file. It fails only if the folder cannot be listed or has no proof file (code "file"), or
// if ctx ends.
func Verify(ctx context.Context, root string, opt verify.Options, claims ...Claim) (*Result, error) {
	paths, err := list(root)
	if err != nil {
		return nil, err
	}
	r := &Result{Files: make([]File, len(paths)), Claims: slices.Clone(claims)}
	byVIN := map[string][]Claim{}
	for _, c := range claims {
		if c.Result != claimInvalid {
			byVIN[c.VIN] = append(byVIN[c.VIN], c)
		}
	}
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for i, path := range paths {
		g.Go(func() error {
			if ctx.Err() == nil {
				r.Files[i] = verifyFile(path, opt, byVIN)
			}
			return ctx.Err()
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	r.summarise()
	return r, nil
}

func list(root string) (paths []string, err error) {
	if info, err := os.Stat(root); err == nil && !info.IsDir() {
		return []string{root}, nil
	}
	// The trailing separator makes WalkDir follow root itself if it is a symbolic link.
	err = filepath.WalkDir(filepath.Clean(root)+string(filepath.Separator), func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return fault.New("file", path, "cannot list the folder").Because(errors.Unwrap(err))
		}
		if !d.IsDir() && strings.EqualFold(filepath.Ext(path), extension) {
			paths = append(paths, path)
		}
		return nil
	})
	if err == nil && len(paths) == 0 {
		err = fault.New("file", root, "the folder contains no *"+extension+" files")
	}
	return paths, err
}

func read(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() { // a named pipe would block the batch
		return nil, fault.New("file", path, "not a regular file")
	}
	return files.Read(path, verify.MaxFile)
}

func verifyFile(path string, opt verify.Options, claims map[string][]Claim) File {
	data, err := read(path)
	if err != nil {
		return File{Path: path, Code: fault.Code(err), Error: err.Error()}
	}
	if subject, err := record.ParseVehicle(strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))); err == nil {
		opt.Subject = subject
	}
	r := verify.Verify(data, opt)
	f := File{Path: path, Verified: r.Verified, treeSize: r.Size, withheld: r.Withheld}
	if r.Failure != nil {
		f.Code, f.Error = fault.Code(r.Failure), r.Failure.Error()
	}
	if r.Found != nil {
		f.VIN = strings.TrimPrefix(r.Subject, "vehicle/")
	}
	if r.Found != nil && r.Verified {
		f.claims = compare(claims[f.VIN], r)
	}
	if r.Genuine && r.AsOf > 0 {
		f.AsOf = record.FormatUTC(time.Unix(r.AsOf, 0))
	}
	if r.Meaning != nil {
		authors := map[string]*verify.Member{}
		for _, e := range r.Results {
			if e.Author != nil {
				authors[e.Author.Name] = e.Author
			}
		}
		f.members = fleet.Score(r.Meaning, r.Results, verify.FindUnattended(r.Results, authors))
	}
	if a := buyer.Of(r, buyer.Question{File: data, VIN: cmp.Or(opt.Subject, r.Subject), Now: opt.Now}); a != nil {
		// The original answer holds references to the whole file. Copy only its results, so that the file can be
		// freed.
		f.Answer = &buyer.Answer{
			State: a.State, Sentence: a.Sentence, More: a.More, Do: a.Do, Reasons: a.Reasons, Beside: a.Beside,
			Evidence: a.Evidence, DashboardAtLeastKM: a.DashboardAtLeastKM, CoveredAtLeastKM: a.CoveredAtLeastKM,
			Notes: a.Notes, NotCounted: a.NotCounted, TotalKM: a.TotalKM, InDoubtKM: a.InDoubtKM,
			LastReading: a.LastReading, Decrease: a.Decrease, Damage: a.Damage, DashboardUnit: strings.Clone(a.DashboardUnit),
		}
	}
	f.VIN = strings.Clone(f.VIN) // the VIN may also point into the file
	return f
}

// summarise counts the failures, and takes the member figures and the results of claims from each vehicle's latest file.
func (r *Result) summarise() {
	latest := map[string]File{}
	for _, f := range r.Files {
		other := latest[f.VIN]
		if !f.Verified {
			r.Failed++
		} else if cmp.Or(cmp.Compare(f.treeSize, other.treeSize), cmp.Compare(other.withheld, f.withheld)) > 0 {
			latest[f.VIN] = f
		}
	}
	members, byLine := fleet.Scorecard{}, map[int]Claim{}
	for _, f := range latest {
		members.Merge(f.members)
		for _, c := range f.claims {
			byLine[c.Line] = c
		}
	}
	for i, c := range r.Claims {
		if compared, ok := byLine[c.Line]; ok {
			r.Claims[i] = compared
		}
		if c.VIN != "" { // even an invalid claim is shown with its vehicle's verdict
			r.Claims[i].file = latest[c.VIN].Path
		}
	}
	r.Members = append([]fleet.MemberRow{}, members.Rows()...)
}
