package record

import (
	"math/rand/v2"
	"regexp"
	"testing"
)

// The hand-written matchers accept exactly the same text as the schema's regular expressions.
func TestFormsMatchTheirPatterns(t *testing.T) {
	t.Parallel()
	noPort := regexp.MustCompile(`:[6-9][0-9]{4}$`) // above 65535, which the expression cannot exclude
	random := rand.New(rand.NewPCG(1, 2))
	const letters = "aAzZ09fFgGIOQPCBU_-.:/+?[] \n\x00é"
	for _, c := range []struct {
		pattern string
		ok      func(string) bool
		like    []string
	}{
		{codeForm.String(), codeForm.MatchString, []string{"service_in", "a", "abcdefghijklmnopqrstuvwxyz012345"}},
		{keyID.Pattern, keyID.Ok, []string{"0ccc6628"}},
		{actorID.Pattern, actorID.Ok, []string{"fitter-1", "abcdefghijklmnopqrstuvwxyz012345"}},
		{wmi.Pattern, wmi.Ok, []string{"VF1", "VF1ABC"}},
		{country.Pattern, country.Ok, []string{"FR"}},
		{zoneName.Pattern, zoneName.Ok, []string{"Europe/Paris", "America/Argentina/Buenos_Aires", "UTC"}},
		{hostPort.Pattern, hostPort.Ok, []string{"node.example:7400", "[2001:db8::1]:1", "127.0.0.1:9999"}},
		{shortForm.String(), shortForm.MatchString, []string{"AB-123", "ABCDEFGHIJKLMNOP"}},
		{campaignForm.String(), campaignForm.MatchString, []string{"26A-101"}},
		{troubleCode.Pattern, troubleCode.Ok, []string{"P0A80", "U3FFF"}},
		{failureType.Pattern, failureType.Ok, []string{"1F"}},
	} {
		re, fits := regexp.MustCompile(c.pattern), 0
		for i := range 20_000 {
			s := c.like[i%len(c.like)]
			for range i % 4 {
				at, with := random.IntN(len(s)+1), letters[random.IntN(len(letters))]
				switch random.IntN(3) {
				case 0:
					s = s[:at] + string(with) + s[at:]
				case 1:
					s = s[:at] + s[min(at+1, len(s)):]
				default:
					s = s[:at] + string(with) + s[min(at+1, len(s)):]
				}
			}
			want := re.MatchString(s)
			if want {
				fits++
			}
			if got := c.ok(s); got != want && !noPort.MatchString(s) {
				t.Errorf("%q fits %s: %v, not %v", s, c.pattern, got, want)
				break
			}
		}
		if fits < 1000 {
			t.Errorf("only %d texts fit %s", fits, c.pattern)
		}
	}
}
