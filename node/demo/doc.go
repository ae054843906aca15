// Package demo bootstraps a four-member log in one process and submits real odometer readings. It then verifies an
// honest car and a simulated fraud offline, and shows that three forged files are rejected.
package demo
