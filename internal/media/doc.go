// Package media identifies attachments by content and removes location metadata from photos.
//
// RemoveLocation overwrites metadata in place. The file keeps its length, pixels and orientation, and the same
// input always gives the same output, so a cleaned copy can be matched to its original later. The work is linear
// in the size of the file, and a file that cannot be inspected is reported as unchecked.
//
// The package assumes that a location is stored in a standard place: EXIF, XMP, IPTC, a PNG text chunk or the
// header of an embedded video. It does not decode proprietary maker notes, captions or the picture itself.
package media
