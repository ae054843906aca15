// Package form builds a record body from user input and adds field descriptions to validation errors.
package form
