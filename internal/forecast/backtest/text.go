package backtest

import (
	"fmt"
	"strings"
	"text/tabwriter"
)

func (s RepairScore) String() string {
	var out strings.Builder
	w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "kind\tforecasts\tbase rate\tAUC\tBrier skill\tcalibration error")
	for _, k := range s.Kinds {
		fmt.Fprintf(w, "%s\t%d\t%.3f\t%.3f\t%.3f\t%.3f\n",
			k.Kind, k.Forecasts, k.BaseRate, k.AUC, k.BrierSkill, k.CalibrationError)
	}
	w.Flush()
	if len(s.Unscored) > 0 {
		fmt.Fprintf(&out, "too little data to score: %s\n", strings.Join(s.Unscored, ", "))
	}
	fmt.Fprintf(&out, "withheld for new or inactive vehicles: %d per kind\n", s.Withheld)
	fmt.Fprintf(&out, "mean AUC %.3f, mean Brier skill %.3f, calibration error of all forecasts %.3f",
		s.MeanAUC, s.MeanBrierSkill, s.CalibrationError)
	return out.String()
}

func (s RangeScore) String() string {
	return fmt.Sprintf("median error %.1f%%, %.1f%% within the range (%d forecasts, %d withheld)",
		100*s.MedianError, 100*s.Coverage, s.Forecasts, s.Withheld)
}

func (s PriceScore) String() string {
	return fmt.Sprintf("with all columns: %v\nwithout engine size and gearbox: %v", s.AllColumns, s.LogOnly)
}
