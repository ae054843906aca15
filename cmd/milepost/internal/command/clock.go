package command

import "time"

// Now returns the current time for all commands. Tests replace it.
var Now = time.Now
