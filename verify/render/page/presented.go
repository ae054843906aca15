package page

import "github.com/milepost-log/milepost/record"

// Presented is the result of matching supplied files against the records' attachments.
type Presented struct {
	Files   []File // in the order supplied
	Missing []Slot // attachments for which no file was supplied
}

// File is one supplied file.
type File struct {
	Name   string // without its directory
	Bytes  int64
	SHA256 [32]byte
	Of     []Slot // attachments whose digest matches this file
	// Closed counts the salted attachments that have the same size as this file, but cannot be compared with it
	// because their openings are missing.
	Closed int

	// Picture holds the content of a matched JPEG, PNG, GIF or WebP file for display. Type is its media type.
	Picture []byte
	Type    string
}

// Slot is one attachment of one record.
type Slot struct {
	record.Attachment
	Record *record.Record
	Number int // position among the record's attachments, counted from 1
}
