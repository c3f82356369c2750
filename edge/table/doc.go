// Package table is an edge's copy of the feed: the links, looked up by key without
// a lock, and a few other buckets. It is kept on disk, so that an edge starts and
// serves without the control plane. It must know nothing of HTTP, nor of what the
// values in buckets other than links mean. DESIGN.md explains the design and gives
// measurements.
//
// # Layers
//
// The table is a log-structured merge tree with one level. A segment is an
// immutable, mapped file of links with an index in private memory. A memtable
// holds the changes since, and a log keeps them on disk. When there are many, a
// goroutine compacts them into a new segment, while further changes go to a new
// memtable and a new log. A look-up searches the memtables, then the segment; it
// takes no lock and never waits. A snapshot of the feed is built into a segment
// beside the current one and replaces it when it is complete.
//
// The previous segment is kept, with every change since. When a file turns out to
// be damaged, which every read checks, it is quarantined, and the previous segment
// with those changes takes its place. If that would lose changes and only a few
// entries are damaged, the segment stays, and their buckets (DamagedBuckets) have
// to be replaced from the feed. Otherwise Held returns an earlier revision, from
// which the feed has to continue, and until the table has caught up (Complete), it
// serves no link.
//
// When the disk is full or fails, the table continues in memory, reports it
// (Table.Saving), and retries. It then rejects snapshots and keeps its contents.
//
// # Files
//
// Segments and logs are numbered by generation, from 1; a new one is higher than
// any that the directory has held.
//
//	base-%016x.tbl      a segment, by its generation
//	changes-%016x.log   the changes since that segment; or, when the compaction that was
//	                    to make it was not finished, since the log before
//	damaged.tbl         the last segment that was quarantined, for inspection
//	fold.tmp            a segment being compacted
//	snapshot.tmp        a segment being received from the feed
//	snapshot.state      how much of it was received, for the next start to resume
//	incomplete          exists while the files hold less than the table once
//	                    held: any link may be out of date. Its text is the revision
//	                    that ends this, a space, and that revision's CRC in hex
//	table.lock          locked by the process that uses the directory
//
// Numbers are little-endian, CRCs CRC-32C (Castagnoli), unlisted bytes zero.
// Changing a line below breaks compatibility.
//
// # Segment, format 1
//
//	offset size field
//	     0    8 magic        "SUODIBAS"
//	     8    4 format       u32, 1
//	    12    4 checks       u32, link.RecordChecks of the program that wrote it
//	    16    8 generation   u64
//	    24    4 epoch        u32 of the revision
//	    32    8 index        u64 of the revision
//	    40    8 links        u64, entries
//	    48    8 slots        u64 of the index, more than links
//	    56    8 entries end  u64, offset where the next section begins
//	    64    8 others end   u64, likewise
//	    72    8 buckets end  u64, likewise
//	    80    8 index end    u64, the file's size
//	    88   32 seed         4 × u64, secret
//	   120    4 others crc   u32
//	   124    4 buckets crc  u32
//	   128    4 index crc    u32
//	   132    4 salt         u32
//	   136    2 cluster size u16, at most 128
//	   138      cluster id
//	  4092    4 header crc   u32, of the 4,092 bytes before
//	  4096      entries, others, buckets, index
//
// Entries are the links, grouped by bucket, each at a multiple of 8:
//
//	0    4 crc          u32, of the rest without padding, beginning with the salt
//	4    2 key length   u16, low 15 bits; the highest one says that the
//	                    record failed link.CheckRecord
//	6    2 value length u16
//	8      key, value   link.Key, link.Record
//	       padding      up to a multiple of 8
//
// Others are the entries of buckets that hold no links, one after the other:
//
//	 0    2 bucket       u16
//	 2    2 flags        u16, 0
//	 4    4 key length   u32
//	 8    4 value length u32
//	12      key, value
//
// Buckets are the buckets in order, up to the last one received, those without
// links without entries:
//
//	 0    8 start        u64, offset of the first entry, 0 when there is none
//	 8    8 end          u64, offset after the last one
//	16    4 epoch        u32 of the revision it was received at
//	24    8 index        u64 of the revision it was received at
//
// The index is slots of 8 bytes: 0 when free, else the low 24 bits of the
// key's hash above the offset of its entry in units of 8 bytes, 40 bits. The
// search for a hash begins at the slot hash × slots ÷ 2^64 and continues, wrapping
// around, to the first free slot. The hash is seed.hash of the key.
//
// # Unfinished snapshot, format 1
//
// Written about every ten seconds and at the end of the process, after the part of
// the segment's file that it describes was synced:
//
//	offset size field
//	     0    8 magic        "SUODISNP"
//	     8    4 format       u32, 1
//	    12    4 checks       u32, as the segment's
//	    16    8 number       u64, from which the salt is derived
//	    24   32 seed         4 × u64, as the segment's
//	    56    4 buckets      u32, received
//	    60    2 cluster size u16, at most 128
//	    64      cluster id
//	   192    8 links        u64, entries
//	   208      buckets      each as in a segment, and u64 the sum of its hashes
//	         4 crc          u32, of everything before
//
// # Log, format 2
//
// (Format 1 was a log of the feed's messages, table.log.)
//
//	offset size field
//	     0    8 magic        "SUODILOG"
//	     8    4 format       u32, 2
//	    12    4 epoch        u32 of the revision its changes start from
//	    16    8 generation   u64
//	    24    8 index        u64 of the revision its changes start from
//	    32    2 cluster size u16, at most 128
//	    34      cluster id
//	   252    4 header crc   u32, of the 252 bytes before
//	   256      frames
//
// A frame is a length (u32) and a CRC (u32) of a payload, and the payload, a
// change:
//
//	 0    1 kind         1: a delta; 2: a bucket is replaced
//	 2    2 bucket       u16, the replaced one
//	 4    4 epoch        u32 of the revision before
//	 8    8 index        u64 of the revision before
//	16    8 index        u64 of the revision of the delta, or of the bucket
//	24    4 epoch        u32, likewise
//	28    4 entries      u32
//	32    8 links        u64 of the table afterwards
//	40      entries      as a segment's others; bit 0 of the flags: the key was deleted
//
// Replay ends at a change that does not follow the one before, or is torn or
// damaged. A change is written before it is applied, so a killed edge restarts
// with all that it acknowledged.
package table
