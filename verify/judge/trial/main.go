// Command trial injects fraud and entry errors into real odometer series, and prints the resulting verdicts and
// judgements. docs/reference/performance.md quotes the figures, and this package's tests enforce limits on them.
package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"text/tabwriter"
)

func main() {
	data := flag.String("data", "../shared/data", "folder with readings that are not part of the project")
	flag.Parse()
	if err := run(os.Stdout, *data); err != nil {
		fmt.Fprintln(os.Stderr, "trial:", err)
		os.Exit(2)
	}
}

func run(out io.Writer, data string) error {
	cars, source, err := load(data)
	if err != nil {
		return err
	}
	if err := confusionTable(out, data); err != nil {
		return err
	}
	return table(out, cars, source)
}

func table(out io.Writer, cars []series, source string) error {
	all := variants(cars)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	line := func(format string, args ...any) { fmt.Fprintf(w, format+"\n", args...) }

	line("Unmodified readings (%s)", source)
	line("tolerance\tcars\treadings\tbreaks\tjump flags\tstatic flags\t")
	for _, r := range honest(cars) {
		line("%s\t%d\t%d\t%d\t%d\t%d\t", r.tolerance, r.cars, r.readings, r.breaks, r.jumps, r.standing)
	}
	w.Flush()

	line("\nOne reading wrong (the series, and every 5th and 20th reading of the long ones)")
	line("error\tinjected\tcontradict nothing\tcontradict\tnamed\tlisted\tmissed\thonest named\ttruth in first three\t")
	sum := tally{name: "all entry errors"}
	row := func(t tally) {
		line("%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t", t.name, t.injected, t.silent, t.visible, t.named, t.listed, t.missed, t.wrong, t.repaired)
	}
	for _, t := range typos(all) {
		row(t)
		sum.add(t)
	}
	row(sum)
	row(strangers(all, 500))
	w.Flush()
	line("\nper cent of contradicting errors named: %s; per cent of those with the true value in the first three suggestions: %s",
		percent(sum.named, sum.visible), percent(sum.repaired, sum.named))

	line("\nOdometer wound back by 40,000 miles, at every position")
	line("readings to leave out for the sides to agree\tplaces\tunseen\tlevel shifted\tboth sides\tlow one named\thonest named\t")
	cuts := rollbackTally{name: "all places"}
	place := func(t *rollbackTally) {
		line("%s\t%d\t%d\t%d\t%d\t%d\t%d\t", t.name, t.cuts, t.silent, t.sustained, t.bothSides, t.namedLow, t.namedHonest)
	}
	for _, t := range rollbacks(all).rows() {
		place(t)
		cuts.add(*t)
	}
	place(&cuts)
	return w.Flush()
}

func percent(n, of int) string {
	if of == 0 {
		return "-"
	}
	return fmt.Sprintf("%d.%d", n*100/of, n*1000/of%10)
}
