// Package blocklist changes block lists: it replaces whole lists, edits single entries, and keeps
// lists in sync with the files of a directory. It also finds the links that a change would affect.
//
// Package safety, which edges share, defines entries and matches destinations against
// them; package state stores the lists. This package must know nothing of HTTP.
package blocklist
