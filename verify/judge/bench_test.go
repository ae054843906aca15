package judge

import (
	"fmt"
	"testing"

	"github.com/milepost-log/milepost/internal/rectype"
)

// BenchmarkJudge500 judges two histories of 500 readings. One has no errors, and the other has an error in every
// fiftieth reading. The target is 5 ms.
func BenchmarkJudge500(b *testing.B) {
	for name, wrong := range map[string]int{"honest": 0, "broken": 50} {
		var rs []row
		for i := range int64(500) {
			v := 20_000 + i*300
			if wrong > 0 && i%int64(wrong) == 7 {
				v *= 10
			}
			rs = append(rs, row{day: i * 7, value: v, author: "garage"})
		}
		h := rows(rs...)
		b.Run(name, func(b *testing.B) {
			for range b.N {
				Judge(h, ParamsOf(nil), 0)
			}
		})
	}
}

// BenchmarkReplacedWithoutEnd judges a history with an odometer replacement at every reading. The time should be
// linear in the number of readings.
func BenchmarkReplacedWithoutEnd(b *testing.B) {
	for _, n := range []int{5_000, 10_000} {
		h := &History{}
		for i := range n {
			h.Entries = append(h.Entries, row{day: int64(i / 4), value: int64(20_000 + i), author: "garage"}.entry(2*i))
			h.Entries = append(h.Entries, happening{rectype.OdometerReplaced, int64(i / 4), 2 * i, 2 * i, 0, ""}.entry(2*i+1))
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for range b.N {
				Judge(h, ParamsOf(nil), 0)
			}
		})
	}
}
