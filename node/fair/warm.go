package fair

import "time"

// warm is where goroutines wait that have done their work.
var warm = make(chan func())

// warmFor is how long one of them waits for more.
const warmFor = time.Second

// Go is the go statement for what every record waits for. It takes a goroutine
// that has just finished, if there is one: a new one copies its stack several
// times before it is deep enough for TLS or a signature.
func Go(work func()) {
	select {
	case warm <- work:
	default:
		go stayWarm(work)
	}
}

func stayWarm(work func()) {
	for idle := time.NewTimer(warmFor); ; {
		work()
		idle.Reset(warmFor)
		select {
		case work = <-warm:
		case <-idle.C:
			return
		}
	}
}
