package scalar

import "strconv"

// The highest odometer values that records may hold.
const (
	MaxOdometer = 1_999_999 // in every type but odometer.reading/2
	MaxReading  = 9_999_999 // in odometer.reading/2
)

// Kinds of entry error. They appear in JSON output.
const (
	Transposed   = "transposed"
	UnitMixed    = "unit_mixed"
	ExtraDigit   = "extra_digit"
	MissingDigit = "missing_digit"
	WrongDigit   = "digit_typo"
)

// Typo is a value that the author may have intended.
type Typo struct {
	Kind    string
	Rank    int // 1 for the most common error, 5 for the least common
	Value   int64
	Unit    string // KMT or SMI
	Guessed bool   // the missing last digit was guessed, and the guess is not 0
}

// Typos lists the odometer values that the author may have meant, assuming that the given value contains one entry
// error. The result depends on the digits and the unit only; callers decide which are plausible for the vehicle. Values
// above MaxOdometer are so rare that they are listed only for a value of that size, or with a limit in TyposUpTo.
func Typos(value int64, unit string) []Typo {
	if value > MaxOdometer/2 {
		return TyposUpTo(value, unit, MaxReading)
	}
	return TyposUpTo(value, unit, MaxOdometer)
}

// TyposUpTo is like Typos, but lists all values up to a limit.
func TyposUpTo(value int64, unit string, limit int64) (all []Typo) {
	s := strconv.FormatInt(value, 10)
	all = make([]Typo, 0, 22*len(s)+10)
	add := func(c Typo, digits string) {
		n, err := strconv.ParseInt(digits, 10, 64)
		if err == nil && digits[0] != '0' && n >= 2 && n <= limit && n != value {
			c.Value, c.Unit = n, unit
			all = append(all, c)
		}
	}
	for i := 0; i+1 < len(s); i++ {
		add(Typo{Kind: Transposed, Rank: 1}, s[:i]+s[i+1:i+2]+s[i:i+1]+s[i+2:])
	}
	if value >= 2 {
		other := "KMT"
		if unit == "KMT" {
			other = "SMI"
		}
		all = append(all, Typo{Kind: UnitMixed, Rank: 2, Value: value, Unit: other})
	}
	for i := range s {
		add(Typo{Kind: ExtraDigit, Rank: 3}, s[:i]+s[i+1:])
	}
	for d := '0'; d <= '9'; d++ {
		add(Typo{Kind: MissingDigit, Rank: 3, Guessed: d != '0'}, s+string(d))
		for i := range s {
			add(Typo{Kind: WrongDigit, Rank: 4}, s[:i]+string(d)+s[i+1:])
			add(Typo{Kind: MissingDigit, Rank: 5}, s[:i]+string(d)+s[i:])
		}
	}
	return all
}
