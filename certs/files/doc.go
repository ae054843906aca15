// Package files reads and writes user-specified files. Reads have a size limit, regular files are replaced
// atomically, and errors include the path and cause.
package files
