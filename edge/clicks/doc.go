// Package clicks counts visits at the edge: Record writes a click to a spool before the visitor has
// the response, and slower work happens in the background: clicks are aggregated and the sums of
// each time window are sent to the control plane. It must not know how a visit is answered, nor
// what the control plane does with sums; the messages between them are defined in package
// control/protocol/clicks.
//
// # On disk
//
// Each process has its own spool, a directory named by its random id and locked (flock) for as long
// as the process lives. A process that finds an unlocked spool takes it over and sends what is left
// in it. A spool has three kinds of files, two of them named by a number of 20 digits:
//
//	….clicks  the copy of a segment: clicks as written by visits, named by the segment's number
//	….sums    a journal: aggregated windows, named by the number of the first click
//	progress  how many clicks the others should hold
//
// The clicks of a spool are numbered from 0 in the order of its segments; torn records have no
// number. A segment receives clicks for at most a minute, and is removed, together with addresses
// and user agents, once its clicks are in a journal, at most a minute later. A journal receives
// sums for at most an hour. Journals are kept until two days after the control plane received them,
// or until space runs out, so that a control plane restored from a backup can get them again. All
// numbers are little-endian, and all checksums CRC-32C. Changing any of this breaks compatibility.
//
// # In shared memory
//
// A visit that wrote to a mapped file would wait for that file's disk. So visits write to segments
// in memory, which the collector copies to the disk five times a second. To outlive a killed
// process, they are files in a folder of shared memory: "suodi-clicks-" and the spool's id, locked
// like the spool, with a symbolic link "spool" to it. Whoever takes the spool over prefers them to
// their copies, and removes the folder. Any process removes an unlocked folder ten minutes after
// its last change if its spool is gone, and otherwise after two days.
//
// # Segment
//
// A segment has its full size from the start, initially zeros:
//
//	offset size field
//	     0    8 "SUODICLK"
//	     8    4 version, 1
//	    12    4 random seed of its checksums: visitors cannot forge a record in a text
//	    16    8 number of the segment
//	    24    8 number of its first click, set when that is read
//	    32    8 number of the first click that is in no window yet, if windows could
//	            not be written to a journal; else 0
//	    40    4 checksum of all that precedes, written after a change
//	    44    4 the same, written before it; one must be right, unless both are 0
//	    48   16 0
//	    64      records, each at a multiple of 8
//
// A record's length is written last: without it, the record does not exist, and the reader
// continues at the next multiple of 8 where length and checksum are valid.
//
//	offset size field
//	     0    4 length including this field, a multiple of 8
//	     4    4 checksum of all that follows
//	     8    8 Unix seconds, cluster time
//	    16   16 address, IPv4 as ::ffff:a.b.c.d
//	    32    2 status code
//	    34    1 Outcome
//	    35    1 visit.BotReason
//	    36    1 platform's number in the catalog
//	    37    1 operating system's
//	    38    1 abi.Device
//	    39    1 number of the route, 0: none, 255: a filter's
//	    40    1 number of the split's target, 0: none
//	    41    1 language's length
//	    42    1 referrer's length
//	    43    1 0
//	    44    2 link key's length
//	    46    2 user agent's length
//	    48    2 query's length
//	    50    2 country, as a worker's runtime knows it; 0: that of the address
//	    52    4 offset of the record that has the user agent; 0: this one
//	    56      link key, user agent, referrer, language, query; padded with 0
//
// # Journal
//
//	offset size field
//	     0    8 "SUODISUM"
//	     8    4 version, 1
//	    12    4 0
//	    16   16 id of the spool
//	    32      windows, one after the other
//
// A window that is incomplete or whose checksum is wrong is skipped:
//
//	offset size field
//	     0    4 length of the compressed sums
//	     4    4 checksum of all that follows
//	     8    8 number of its first click
//	    16    8 number of the click after its last one
//	    24      its sums, compressed (Zstandard, one or more frames), sorted by their heads: each
//	            as encoded by package control/protocol/clicks, preceded by its length as an unsigned
//	            varint
//
// # Progress
//
// The file is overwritten whenever clicks were read, sent or given up. The process that takes a
// spool over counts as lost what is owed but in no file, and writes the file again.
//
//	offset size field
//	     0    8 number of the first click that the control plane has not counted
//	     8    8 number of the first click that has not been read from a segment
//	    16    8 owed: clicks between the two that have not been counted as lost
//	    24    4 checksum of all that precedes
//
// # Aggregation
//
// Visits and the collector often share one processor, so the collector works in steps of a tenth of
// a millisecond. Clicks with the same values, except for link and visitor, form a group, whose
// values are looked up once; a click is a note of twelve bytes in the list of its link. When the
// window ends, a link's sum is computed from its groups. A window with more than 2,000 links per
// second is extended, to at most a minute, as the control plane would request.
//
// Waiting windows are merged into one before they are sent, as many as fit memory: an edge that was
// disconnected for hours sends one sum per clicked link. A window that does not fit memory or the
// disk is written to the journal in parts, which are merged when its time is over.
//
// Files: recorder (Record, and what runs in the background), segment with click and memory,
// copier, collector, adder with texts, visitor and day (the values of a click), sums with tally and order (the end of a
// window), spool with journal, progress and leftover, shipper with merge, waiting (unsent clicks), disk.
//
// # When space runs out
//
// A full disk loses no clicks at first: segments are not copied, and sums stay in
// memory until they are sent. This includes the clicks of ended processes, whose segments must be
// removed because they contain addresses. Clicks that do not fit memory either are dropped, counted
// and logged.
//
// A disk that has not answered for two seconds is treated like a full one, until it does. Windows
// then last a minute, so that their clicks stay in shared memory for as long as they may.
package clicks
