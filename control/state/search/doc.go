// Package search finds links among millions with an index of its own. The index is not part of the
// replicated state: each node builds its own from its links and follows their changes in the
// changelog, so nothing is written for it, and nodes of two versions may have different indexes. It
// must know nothing of HTTP.
//
// Links are stored in blocks of up to 256, ordered by id and thus by age. A block has its links in
// columns, lists the links of each term, and has a signature with a bit for the hash of every few bytes
// of text. A search scans only the texts of blocks whose signature matches: few, for a rare word. Blocks
// never change, but are replaced; so most of them are mapped from the file that the index is kept in for
// the next start.
package search
