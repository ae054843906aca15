package cases

import (
	_ "embed"
	"encoding/binary"
	"strings"
	"sync"
	"time"
)

// zoneTable is a built-in time zone table. Deadlines determine which records the log accepts, so all nodes must
// agree on when a day ends. The system's tzdata cannot be used, because it may differ between nodes. For the same
// reason, changing the table requires a new feature level. The table omits clock changes that a POSIX rule cannot
// express, such as Morocco's change during Ramadan.
//
//go:embed zones.txt
var zoneTable string

// zoneTable2 holds the entries that override zoneTable from feature level 2 onwards.
//
//go:embed zones2.txt
var zoneTable2 string

var (
	zones  = sync.OnceValue(func() map[string]*time.Location { return parseZones(zoneTable) })
	zones2 = sync.OnceValue(func() map[string]*time.Location { return parseZones(zoneTable2) })
)

func parseZones(table string) map[string]*time.Location {
	m := map[string]*time.Location{}
	for line := range strings.Lines(table) {
		rule, names, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		if rule == "#" {
			continue
		}
		loc, err := time.LoadLocationFromTZData(rule, tzif(rule))
		if err != nil {
			panic("table of zones: " + rule + ": " + err.Error())
		}
		for name := range strings.FieldsSeq(names) {
			m[name] = loc
		}
	}
	return m
}

// ZoneAt returns the named IANA zone as defined at a feature level, or UTC if the name is unknown. Each zone applies
// a single rule to all times since 1970, so historical changes are ignored.
func ZoneAt(name string, level int64) *time.Location {
	if loc := zones2()[name]; loc != nil && level >= 2 {
		return loc
	}
	return Zone(name)
}

// Zone returns the named time zone as defined at feature level 1; see ZoneAt.
func Zone(name string) *time.Location {
	if loc := zones()[name]; loc != nil {
		return loc
	}
	return time.UTC
}

// tzif builds a time zone file (RFC 9636) from a single POSIX rule.
func tzif(rule string) []byte {
	header := func(b []byte, times, types, chars uint32) []byte {
		b = append(append(b, "TZif2"...), make([]byte, 15)...)
		for _, n := range []uint32{0, 0, 0, times, types, chars} {
			b = binary.BigEndian.AppendUint32(b, n)
		}
		return b
	}
	b := header(header(nil, 0, 0, 0), 1, 1, 4)
	b = append(b, make([]byte, 8)...) // one transition, in 1970; the rule applies after it
	b = append(b, 0)                  // the transition selects local time type 0
	b = append(b, make([]byte, 6)...) // local time type 0 is UTC
	b = append(b, "UTC\x00"...)
	return append(append(append(b, '\n'), rule...), '\n')
}
