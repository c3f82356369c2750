// Package safety checks whether destinations are on a block list or look suspicious. Edges and the
// control plane share it. It must know nothing of how lists are stored or distributed.
//
// # Confusables
//
// Two hosts look alike if they have the same skeleton, in which every letter is replaced by the
// ASCII letters that it is easily mistaken for, according to Unicode Technical Standard 39, and
// accents are removed. The table is generated from Unicode's and limited to letters that are valid
// in hosts and look like ASCII ones. Hosts are compared with our own domains and with a list of
// well-known hosts.
//
// # Parts
//
// The entries of a list are stored in parts, so that changing a few of a million entries transfers
// little data. A part is named by two bytes: its type, and its number of 256. Changing this breaks
// compatibility.
//
//	'h' n   hosts, each followed by a line feed, in byte order; n is the low byte of
//	        the host's FNV-1a hash of 32 bits
//	'n' n   networks of a named list, likewise
//	'w' n   words or slugs of a named list, likewise
//	'u' n   SHA-256 hashes of canonical URLs, 32 bytes each, in byte order; n is
//	        the first byte of each
//
// A host includes all its subdomains. Hosts are canonical, as returned by link.ParseDestination: in
// lower case, IDN in punycode, without port.
package safety
