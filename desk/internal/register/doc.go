// Package register is the area of the desk for customers and vehicles: the directory, portal access, each vehicle's
// card, record forms, recalls and imports.
package register
