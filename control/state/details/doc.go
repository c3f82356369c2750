// Package details keeps clicks one by one, in files by day, and answers questions across their
// properties, such as the referrers of iPhone users in Germany. It must know neither HTTP nor how
// clicks are replicated: Store.Update gets them from its caller.
//
// # File
//
// A day has one or several files, named 2026-12-01.0 and so on, each with a part of its clicks. Numbers
// are little-endian. Changing this breaks compatibility.
//
//	offset size field
//	     0    8 "SUODIROW"
//	     8    4 version, 2
//	    12    4 checksum (CRC-32C) of all that follows
//	    16    4 day
//	    20   17 key in the state of the last block of rows in the file
//	    37    3 0
//	    40      sections, one after the other
//
// A section has numbers of the same width: how many (4), their width in bits (4), and the
// numbers, lowest bit first, padded with at least 8 bytes to a multiple of 8. Texts are two sections: where each
// ends, and all bytes. In this order:
//
//	clicks     visitor << 11 | minute of the day, sorted by link and minute
//	hashes     of the visitors, who are sorted by client and place
//	groups     visitors with the same client and place: the first of each, and the end
//	clients    of the groups; bots are the last
//	places     of the groups
//	links      the first click of each, and the end
//	domains    the first link of each, and the end
//	texts      of domains, then of the tables in package clicks; of links the slugs
//	columns    for each table from clicks.ReferrerTable on: whether each click has a text; how many clicks
//	           before each 512 have one; their texts
//
// A visitor is a person with a client at a place, or all bots with that client there.
//
// # Answers
//
// The clicks of a part that a question selects are a bit for each: first those on its links, then less with each
// column and property that it filters by. Filters are decided once for each text, or for each group of visitors and
// then looked up by visitor. Only what is wanted of the selected clicks is read. Several processors read a day each.
//
// Files do not change, so what they answer is remembered for some minutes: an open page reads only new clicks again.
package details
