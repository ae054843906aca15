package main

import (
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"time"
)

var seed = maphash.MakeSeed()

// key hashes a state. States that differ only by swapping nodes 1 and 2 share a key if those nodes are symmetric.
func (s state) key() uint64 {
	k := maphash.Comparable(seed, s)
	if *back > 1 {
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

// search explores all states breadth first.
func search() {
	type found struct {
		state
		from int32
	}
	begun := time.Now()
	all := []found{{from: -1}}
	known := map[uint64]struct{}{state{}.key(): {}}
	fail := func(at int32, what string) {
		fmt.Println(title(), "after", len(all), "states:", what)
		var lines []string
		for ; at > 0; at = all[at].from {
			all[all[at].from].moves(func(n state, format string, args ...any) {
				if n == all[at].state {
					lines = append(lines, fmt.Sprintf("   "+format, args...))
				}
			})
		}
		slices.Reverse(lines)
		fmt.Println(strings.Join(lines, "\n"))
		os.Exit(1)
	}
	ends := map[string]int{}
	for at := int32(0); int(at) < len(all) && len(all) < *most; at++ {
		s := all[at].state
		for i, away := range []uint8{0, 1 << 1, 1 << 2, 1 << 3, 0, 1, 1 << 1, 1 << 2, 1 << 3} {
			why := s.heal(away, i > 3)
			if ends[how(why, away)]++; why != "" && !s.excused(why, away) {
				fail(at, fmt.Sprintf("no progress without nodes %04b (power cut: %v): %s", away, i > 3, why))
			}
		}
		s.moves(func(n state, format string, args ...any) {
			k := n.key()
			if _, ok := known[k]; ok {
				return
			}
			known[k] = struct{}{}
			if all = append(all, found{n, at}); n.wrong != 0 {
				fail(int32(len(all)-1), broken[n.wrong])
			}
		})
	}
	whole := "exhaustive"
	if len(all) >= *most {
		whole = "NOT exhaustive"
	}
	fmt.Printf("%s nothing wrong in %d states, %s, %v\n", title(), len(all), whole, time.Since(begun).Round(time.Second))
	printOutcomes(ends)
}

func how(why string, away uint8) string {
	if why != "" && away != 0 {
		why += " while another node is away"
	}
	return why
}

func printOutcomes(ends map[string]int) {
	fmt.Printf("   with at most one node down, the cluster made progress %d times\n", ends[""])
	delete(ends, "")
	for why, n := range ends {
		fmt.Printf("   after a restore: %s, %d times\n", why, n)
	}
}

// walk follows random paths, which reach deeper than an exhaustive search.
func walk() {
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
			if r.IntN(2) == 0 {
				away = 2 << r.IntN(3)
			}
			why := s.heal(away, r.IntN(2) == 0)
			ends[how(why, away)]++
			if s.wrong != 0 || why != "" && !s.excused(why, away) {
				fmt.Printf("%s walk %d: %s%s, without nodes %04b\n   %s\n", title(), i, broken[s.wrong], why, away, strings.Join(lines, "\n   "))
				os.Exit(1)
			}
		}
	}
	fmt.Println(title(), "nothing wrong on", *walks, "random walks")
	printOutcomes(ends)
}
