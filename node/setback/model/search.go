package main

import (
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

var seed = maphash.MakeSeed()

// key hashes a state. States that differ only by swapping nodes 1 and 2 share a key if those nodes are symmetric.
func (s state) key() uint64 {
	k := maphash.Comparable(seed, s)
	if *back > 1 || voters < 3 {
		return k
	}
	rename := func(d *disk) {
		d.vote = [...]uint8{0, 1, 3, 2, 4, 5, 6, 7, 8, nobody}[d.vote]
		for i, e := range d.log {
			if by := e & 15; by == 1 || by == 2 {
				d.log[i] = e ^ 3
			}
		}
	}
	s.node[1], s.node[2] = s.node[2], s.node[1]
	for i := range s.node {
		n := &s.node[i]
		rename(&n.disk)
		n.votes = n.votes&^6 | n.votes&2<<1 | n.votes&4>>1
		n.match[1], n.match[2] = n.match[2], n.match[1]
		n.peerReport[1], n.peerReport[2] = n.peerReport[2], n.peerReport[1]
	}
	rename(&s.copy[0])
	rename(&s.acked)
	return k + maphash.Comparable(seed, s)
}

// search explores all states breadth first. The error lists the steps to the first violation.
func search() (summary string, err error) {
	type found struct {
		state
		from int32
	}
	begun := time.Now()
	all := []found{{from: -1}}
	known := map[uint64]struct{}{state{}.key(): {}}
	fail := func(at int32, what string) error {
		var lines []string
		for ; at > 0; at = all[at].from {
			all[all[at].from].moves(func(n state, format string, args ...any) {
				if n == all[at].state {
					lines = append(lines, fmt.Sprintf("   "+format, args...))
				}
			})
		}
		slices.Reverse(lines)
		return fmt.Errorf("%s after %d states: %s\n%s", title(), len(all), what, strings.Join(lines, "\n"))
	}
	ends := map[string]int{}
	for at := int32(0); int(at) < len(all) && len(all) < *most && err == nil; at++ {
		s := all[at].state
		for i, away := range []uint8{0, 1 << 1, 1 << 2, 1 << 3, 0, 1, 1 << 1, 1 << 2, 1 << 3} {
			if !tolerable(away) {
				continue
			}
			why := s.heal(away, i > 3)
			if ends[how(why, away)]++; why != "" && !s.excused(why, away) {
				return "", fail(at, fmt.Sprintf("no progress without nodes %04b (power cut: %v): %s", away, i > 3, why))
			}
		}
		s.moves(func(n state, format string, args ...any) {
			k := n.key()
			if _, ok := known[k]; ok {
				return
			}
			known[k] = struct{}{}
			if all = append(all, found{n, at}); n.wrong != 0 && err == nil {
				err = fail(int32(len(all)-1), broken[n.wrong])
			}
		})
	}
	if err != nil {
		return "", err
	}
	whole := "exhaustive"
	if len(all) >= *most {
		whole = "NOT exhaustive"
	}
	return fmt.Sprintf("%s nothing wrong in %d states, %s, %v%s", title(), len(all), whole,
		time.Since(begun).Round(time.Second), outcomes(ends)), nil
}

func how(why string, away uint8) string {
	if why != "" && away != 0 {
		why += " while another node is away"
	}
	return why
}

func outcomes(ends map[string]int) string {
	text := fmt.Sprintf("\n   with at most one node down, the cluster made progress %d times", ends[""])
	delete(ends, "")
	for why, n := range ends {
		text += fmt.Sprintf("\n   after a restore: %s, %d times", why, n)
	}
	return text
}

// walk follows random paths, which reach deeper than an exhaustive search.
func walk() (summary string, err error) {
	ends := map[string]int{}
	for i := range *walks {
		r := rand.New(rand.NewPCG(uint64(i), 0))
		s := state{}
		var lines []string
		for range 25 + r.IntN(100) {
			var to []state
			var what []string
			s.moves(func(n state, format string, args ...any) {
				to, what = append(to, n), append(what, fmt.Sprintf(format, args...))
			})
			if len(to) == 0 {
				break
			}
			k := r.IntN(len(to))
			s, lines = to[k], append(lines, what[k])
			away := uint8(0)
			if r.IntN(2) == 0 && tolerable(1) {
				away = 2 << r.IntN(3)
			}
			why := s.heal(away, r.IntN(2) == 0)
			ends[how(why, away)]++
			if s.wrong != 0 || why != "" && !s.excused(why, away) {
				return "", fmt.Errorf("%s walk %d: %s%s, without nodes %04b\n   %s", title(), i, broken[s.wrong], why,
					away, strings.Join(lines, "\n   "))
			}
		}
	}
	return fmt.Sprintf("%s nothing wrong on %d random walks%s", title(), *walks, outcomes(ends)), nil
}
