package main

import "time"

// clock returns the current time for all commands. Tests replace it.
var clock = time.Now
