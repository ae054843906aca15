package importrun

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/record"
)

// openingStore is the directory FILE.openings. A vehicle's openings are in VIN.opening, and continue in
// VIN-2.opening and so on when a file is full.
type openingStore string

func fileName(vin record.VIN) string { return strings.ReplaceAll(string(vin), "/", "_") }

func (s openingStore) path(vin record.VIN, part int) string {
	name := fileName(vin)
	if part > 1 {
		name = fmt.Sprintf("%s-%d", name, part)
	}
	return filepath.Join(string(s), name+attachment.Suffix)
}

// read returns the openings of a vehicle.
func (s openingStore) read(vin record.VIN) (all []record.Opening, err error) {
	for part := 1; ; part++ {
		openings, err := attachment.ReadOpenings(s.path(vin, part))
		if errors.Is(err, fs.ErrNotExist) {
			return all, nil
		}
		if err != nil {
			return nil, err
		}
		all = append(all, openings...)
	}
}

// add stores openings. They are durable when it returns.
func (s openingStore) add(byVehicle map[record.VIN][]record.Opening) error {
	dir := string(s)
	if len(byVehicle) == 0 {
		return nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fault.New("file", dir, "cannot create the directory").Because(files.Bare(err))
	}
	for vin, openings := range byVehicle {
		for part := 1; len(openings) > 0; part++ {
			stored, err := attachment.ReadOpenings(s.path(vin, part))
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			if n := min(record.MaxOpenings-len(stored), len(openings)); n > 0 {
				if err := attachment.AddOpenings(s.path(vin, part), openings[:n]...); err != nil {
					return err
				}
				openings = openings[n:]
			}
		}
	}
	if err := errors.Join(durable.SyncDir(dir), durable.SyncDir(filepath.Dir(dir))); err != nil {
		return fault.New("file", dir, "cannot sync the directory").Because(err)
	}
	return nil
}

// filesByVehicle lists the opening files, grouped so that the parts of one vehicle are together.
func (s openingStore) filesByVehicle() (map[string][]string, error) {
	entries, err := os.ReadDir(string(s))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	groups := map[string][]string{}
	for _, e := range entries {
		if name, ok := strings.CutSuffix(e.Name(), attachment.Suffix); ok {
			vehicle, _, _ := strings.Cut(name, "-")
			groups[vehicle] = append(groups[vehicle], filepath.Join(string(s), e.Name()))
		}
	}
	return groups, err
}
