// Package clicks defines what edges and the control plane share for counting clicks:
// the properties of a click, how clicks are aggregated, and how the sums are encoded.
// It must know neither how an edge stores its clicks nor how the control plane stores
// its totals.
//
// # From a click to a total
//
// An edge writes each click to a spool, a file with a random ID, and numbers them from
// 0. When a window closes, it aggregates the window's clicks into one Sum per subject
// and day, and sends them in batches. The control plane stores one Position per spool
// and accepts only batches that begin there; it adds the sums and advances the position
// atomically. So every click is counted once, even if messages are repeated, reordered
// or lost.
//
// Click and Sum.Count are the reference implementation, which counts one click at a time. Edges use a
// faster one; their tests compare it with this.
//
// A click counts for up to three subjects (see Click.AppendSubjects): its domain, its link
// and its campaign; or only for the domain's missing slugs. Days are those of the domain's
// time zone, up to 25 hours long.
//
// # Sums
//
// A sum consists of a head, by which sums are ordered, and a body. Numbers are unsigned
// varints (package encoding/binary) unless a width is given; those are big-endian.
// Changing this breaks compatibility.
//
//	head      day(2) kind(1) domain 00 name 00, also of blocks of rows, see RowWriter
//	body      format(1)=1 hours lists visitors
//	hours     mask, and for each bit that is set, from the lowest, a count
//	lists     their number, and for each, in the order of their dimensions:
//	          dimension(1) values·2+other [other: count] and for each value, in bytewise
//	          order: length, its bytes, count
//	count     people·2+1 bots, or people·2 where there are no bots
//	visitors  n ≤ 1024: n hashes(4) in ascending order
//	          n = 1025: 8192 bytes, the registers of a HyperLogLog, see Visitors
//
// Unknown dimensions are kept and added up like the others, so that edges may be newer
// than the control plane. The encoding is canonical: Decode accepts only one encoding of
// each sum.
package clicks
