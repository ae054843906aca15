//go:build js && !report

package main

import (
	"syscall/js"

	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/sketch"
)

// main exports check to the page as milepostCheck(request), then blocks so that the function stays callable.
func main() {
	js.Global().Set("milepostCheck", js.FuncOf(func(_ js.Value, args []js.Value) any {
		a := check(requestOf(args[0]))
		return map[string]any{
			"error": a.Error, "car": a.Car, "question": a.Question, "state": a.State,
			"lead": a.Lead, "rest": a.Rest, "alerts": lines(a.Alerts), "evidence": a.Evidence,
			"more": texts(a.More), "advice": texts(a.Do), "odometers": list(a.Odometers, odometerValue),
			"unit": a.Unit, "askVIN": a.AskVIN, "plot": plot(a.Plot), "beside": lines(a.Beside),
			"history": list(a.History, eventValue), "earlier": list(a.Earlier, eventValue), "earlierLabel": a.EarlierLabel,
			"proof": a.Proof, "technical": texts(a.Technical), "fingerprint": a.Fingerprint,
			"outside": texts(a.Outside), "timestamped": a.Timestamped,
		}
	}))
	select {}
}

func odometerValue(o odometer) any {
	return map[string]any{"text": o.Text, "value": o.Value, "unit": o.Unit, "false": o.False}
}

func eventValue(e buyer.Event) any {
	return map[string]any{
		"day": e.Day, "mileage": e.Mileage, "what": e.What, "who": e.Who, "details": texts(e.Details), "marks": lines(e.Marks),
	}
}

func lines(all []buyer.Note) []any {
	return list(all, func(l buyer.Note) any { return map[string]any{"sign": string(l.Sign), "text": l.Text} })
}

func plot(p *sketch.Plot) any {
	if p == nil {
		return nil
	}
	marks := list(p.Marks, func(m sketch.Mark) any {
		return map[string]any{"kind": m.Kind, "path": m.Path, "x": m.X, "y": m.Y, "text": m.Text, "end": m.End}
	})
	return map[string]any{"label": p.Label, "caption": p.Caption, "width": sketch.Width, "height": sketch.Height, "marks": marks}
}
