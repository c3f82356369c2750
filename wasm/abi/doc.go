// Package abi is the byte layout that the host and a filter share: the visit
// a filter reads, the verdict it returns and the manifest it carries. It must know
// nothing about WebAssembly runtimes, links or HTTP, and imports only the standard
// library, so that guests can use it too.
//
// # Module
//
// A filter is one WebAssembly module that exports
//
//	memory                        its only memory
//	suodi_abi()   -> i32          1
//	suodi_visit() -> i32          address of a buffer of BufferSize bytes
//	suodi_filter(len i32) -> i64  the verdict; len is the visit's length
//
// and imports nothing. Its custom section "suodi.manifest" holds a Manifest
// as JSON; without one a filter gets every fact and its codes show as numbers.
//
// # Visit, version 1
//
// One little-endian record. Changing a line below breaks compatibility with
// every filter ever compiled; a new fact takes reserved space and a new bit.
//
//	offset size field
//	     0    4 version        u32, 1
//	     4    4 length         u32, bytes in use: head, strings and params
//	     8    4 facts          u32, bit set of the facts that are present
//	    12    2 platform       u16, number of the most specific platform
//	    14    2 os             u16, platform number of the operating system
//	    16    2 os major       u16, 0 = unknown
//	    18    2 browser major  u16, 0 = unknown
//	    20    1 device         u8, 0 unknown, 1 mobile, 2 tablet, 3 desktop
//	    21    1 bot            u8, 0 or 1
//	    22    1 weekday        u8, 1 Monday … 7 Sunday, in the domain's zone
//	    23    1 hour           u8, 0 … 23, in the domain's zone
//	    24    4 date           u32, year*10000 + month*100 + day, same zone
//	    28    2 country        two ASCII letters, "ZZ" = unknown
//	    30    2 app            u16, number of the most specific platform that is
//	                           no crawler: an app, webview or browser
//	    32    8 time           i64, seconds since 1970-01-01 UTC
//	    40    8 hash           u64, the visit hash
//	    48   16 ip             IPv6 address, or IPv4 as ::ffff:a.b.c.d
//	    64   32 platforms      256 bits; platform n is bit n%8 of byte n/8
//	    96   32 link allow     256 bits, the same
//	   128   32 link guard     256 bits, the same
//	   160    4 browser        offset u16, length u16, from the record's start
//	   164    4 region         the same
//	   168    4 language       the same
//	   172    4 host           the same
//	   176    4 slug           the same
//	   180    4 path           the same
//	   184    4 query          the same, without the question mark
//	   188    4 referrer       the same
//	   192    4 user agent     the same
//	   196    4 requested with the same
//	   200    4 params         the same; at most MaxParams bytes of JSON
//	   204    4 asked          the same: the answers to what the filter asks, see Visit.Answer
//	   208    8 counts         u64, two bits for each of the manifest's counts: 1 the
//	                           visit was counted, 2 it is over the limit
//	   216    8 visitor        u64, like the visit hash, but the same on all links
//	   224    4 asn            u32, number of the visitor's network, 0 = unknown
//	   228    4 tags           offset and length: the link's, each with a line break before it, and one at the end
//	   232    4 campaign       the same: the link's
//	   236    4 app version    the same: numbers with dots between them
//	   240    4 os version     the same
//	   244    4 browser vers.  the same
//	   248    4 browser family the same: the browser's name, whatever the device
//	   252    1 minute         u8, 0 … 59, in the domain's zone
//	   253    1 no link        u8, 1 if the path has no link; part of the fact link
//	   254    2 reserved       0
//	   256      string area
//
// A string whose fact is absent has offset 0 and length 0. Strings are bytes
// as the client sent them; they may be invalid UTF-8.
//
// # Verdict
//
// An i64: bits 0–6 the action (0 pass, 1 allow, 2 deny, 3 guide, 4 route, 5 count), bit 7 whether
// a condition could not be decided on the way (this is only counted), bits 8–31 the code
// (for deny and guide the number of a reason in the manifest, 0 = none; for route bits
// 8–30 the URL's length and bit 31 whether it is a template), bits 32–63 for route the
// URL's address in the filter's memory, else 0.
//
// If the manifest has answers, a verdict may name one by its number, from 1: a route in bits 22–29, any other in
// bits 32–39. An Answer has a status, headers, or parameters for the link's own destination.
//
// A verdict of count has the number of one of the manifest's counts as its code. The host then calls the
// filter again, with the answer in the visit.
//
// # Template
//
// A route's template is a URL with placeholders in braces, which the host
// replaces by facts that the filter needs and by parameters: {slug}, {country},
// {params.name}, {path.2} for a part of the path and {path.2-} for it and what follows (AppendURL;
// Placeholders lists the facts), 32 of them at most. A placeholder is empty when its value is absent or
// the filter does not need the fact. Placeholders may only follow the host, and all but the unreserved characters of RFC 3986 are
// percent-encoded, so that a value cannot change scheme or host nor begin a parameter. Three keep more:
//
//	{slug}  in the path, its slashes
//	{path}  the request's path without its first slash; in the path as it was
//	{query} directly after "?" or "&" as it was: all parameters
//
// A route with an answer may lead to a path, which begins with one slash whatever its placeholders are replaced by.
//
// # Rule
//
// A filter may also export
//
//	suodi_rule(len i32) -> i32
//
// which returns the number of the rule by which suodi_filter would decide about the visit
// in the buffer: 1 for the first that the manifest lists, or 0 if none matches. It is
// called to explain decisions, never on a visit.
//
// # Params
//
// The params that a binding gives a filter are one JSON object in canonical form
// (CanonicalParams): names in order, no white space, values of strings, integers
// and booleans. No string holds a quotation mark, a backslash or a control
// character, so that a guest can find a value by searching for its name.
package abi
