// Package link defines what the control plane and edges share: the link itself,
// the canonical forms of its domain, slug and destination, and the flat record
// that edges read. It must know nothing of Raft, HTTP servers, filters or
// storage, and imports only the standard library, golang.org/x/net/idna and
// golang.org/x/text.
//
// The Parse functions of [Domain], [Slug], [Key], [Revision] and [Destination]
// return the canonical form of a text, or a [FieldError] that says what is
// wrong and how to fix it. Parsing a canonical form returns it unchanged.
// [Link.Normalize] does all of this for a whole link.
//
// # Key
//
// The flat key of a link is
//
//	domain  lower-case ASCII, never empty, without 0x00
//	0x00
//	slug    NFC UTF-8, 1–128 bytes, without 0x00; or an old address
//
// and its bucket the low 12 bits of the key's CRC-32C (Castagnoli). Changing
// either breaks compatibility.
//
// # Old addresses
//
// A slug with more than 128 bytes, a "%", a "?" or a slash at its end is an old address, of at most 2,000 bytes: a
// path, a query after "?", or both. In its canonical form both are decoded and in NFC, and then only these are
// percent-encoded, in upper case: bytes that are not UTF-8, invisible characters, and "%#\"; in the path
// also "?", and a plus or a space at its end; in names and values also spaces and "&=+*". Parameters are sorted by name
// and value, each occurs once, and an empty value has no "=". Changing this breaks compatibility.
//
// Their records are stored under their slugs. The feed names the [Form]s of each domain's old addresses, from which
// [AddressFinder] makes the slugs to look up. An edge that does not know forms finds no old address.
//
// # Record, format 1
//
// A record is one link as an edge reads it, in place and without allocation.
// It does not contain its key. Numbers are little-endian. Changing a line below
// breaks compatibility; extensions are new sections.
//
//	offset size field
//	     0    1 format         1 (RecordFormat)
//	     1    1 kind           1 redirect, 2 live code
//	     2    1 state          1 active, 2 paused, 3 archived, 4 banned
//	     3    1 flags          which sections exist, so that accessors can skip the search:
//	                           bit 0 sections 2 and 3, bit 1 section 5, bit 2 sections 6 to 9 and 25, bit 3
//	                           sections 10, 11 and 21, bit 4 sections 12, 13 and 19, bit 5 sections 14 to 16; the
//	                           others are reserved
//	     4    2 status         u16: 301, 302, 307 or 308
//	     6    2 length         u16, bytes in the whole record
//	     8    8 index          u64, Raft index of the last change
//	    16    8 not after      i64, unix seconds of expiry, 0 = never
//	    24    4 epoch          u32, epoch of the last change
//	    28      sections
//
// Sections follow each other without gaps up to the record's length, in
// ascending order of type, each type at most once:
//
//	offset size field
//	     0    1 type           not 0
//	     1    1 flags          bit 0: must understand; the others are reserved
//	     2    2 length         u16, bytes of the body
//	     4      body
//
//	type must body
//	   1 yes  destination      URL in ASCII; every redirect has one
//	   2 yes  allow set        32 bytes: four u64, platform n is bit n%64 of word n/64
//	   3 yes  guard set        the same
//	   4 no   fallback         URL in ASCII, for when the link is expired or archived
//	   5 yes  filters          1 to 8 bindings in the order they run, each: u8 length of the name
//	                           (1 to 63), the name, u16 length of the params (0 to 1,024), the params:
//	                           a JSON object in the form that package abi calls canonical, or nothing
//	   6 yes  not before       i64, unix seconds of opening, above 0
//	   7 yes  quota            u64 visits, above 0; u8 what happens while the remaining visits are unknown:
//	                           0 treated as used up, 1 served
//	   8 yes  password         an Argon2id hash in the PHC string format, see ParsePasswordHash
//	   9 yes  refused          what visitors outside the allow set get: u8 1, the page of an unknown slug;
//	                           or u8 2 and a URL in ASCII
//	  10 yes  routes           below
//	  11 yes  split            u8 stickiness: 0 visit hash, 1 cookie; u8 number of targets (1 to 16);
//	                           u32 sum of the weights, above 0; each target: u16 weight, u16 length of the
//	                           URL, the URL in ASCII
//	  12 yes  forward          u8 visitor's query: 0 off, 1 append, 2 visitor wins, 3 link wins; u8 1 when the
//	                           link answers paths below its slug, else 0; not both 0
//	  13 yes  UTM parameters   an encoded query in ASCII, at most 2,048 bytes
//	  14 yes  iOS link         URL in ASCII
//	  15 yes  Android app      u8 length of the package's name, the name, u16 length of the URL that the app
//	                           opens, the URL, the fallback's URL: both in ASCII, or nothing for the destination
//	  16 yes  preview card     u16 length of the title, above 0, the title, u16 length of the text, the text,
//	                           both UTF-8; URL of the picture in ASCII, or nothing
//	  17 no   created          u32, unix seconds
//	  18 no   ban reason       UTF-8
//	  19 yes  placeholders     "%s" in the path, query or fragment of http and https targets is replaced by the
//	                           requested path below the slug or, when that is empty, by this default: an encoded
//	                           path, or nothing. In all targets, "{source}" is replaced by where the visitor found
//	                           the link; older edges leave it
//	  20 no   main slug        1 to 2,000 bytes: the record is stored under an alias of the link with this slug
//	  21 yes  live code        all links of kind 2 have one: u8 days that a visitor keeps the same group (1 to 30);
//	                           title, notice, slug that a closed live code leads to, text of the page that leads
//	                           there, and the key of passes, each u16 length and UTF-8; up to 64 groups, each: u32
//	                           id, above 0, u32 capacity in members, 0 = unlimited, u32 members when last counted,
//	                           u32 unix second of that count, u32 unix second since when it is this group, u32
//	                           visitors per day, 0 = unlimited, i64 unix second of its end, 0 = never, u8 length of
//	                           the topic, u16 length of the URL (1 to 300), the topic in UTF-8, the URL in ASCII
//	  22 no   labels           u8 length of the campaign, the campaign, then the tags: nothing, or each with a line
//	                           break before it, and one at the end; all UTF-8
//	  23 no   page of links    title and text, each after its length as u16, then 1 to 30 buttons: u8 id, i64 unix second
//	                           from which it is shown, i64 unix second from which it no longer is, 0 = never, then
//	                           title, URL and picture, each after its length as u16. Such records also have section
//	                           6, at least 1
//	  24 no   former topics    of a live code, for each: the former name and the present one, each after its length
//	                           as u8. An edge that skips it lets the visitors of an old poster choose their topic
//	  25 yes  if missing       nothing: on a site, the link answers only after the origin has answered 404 or 410
//
// The URLs in sections 1, 4, 9, 10 and 11 may be paths, which begin with exactly one slash. An edge that does not know
// paths takes such a record for malformed, and serves 503 for its link. So does an edge that knows only http and https
// in section 23, where URLs may have the scheme of an app.
//
// An empty set, an empty URL and everything else that is not used has no section, so that equal
// links have equal bytes. Edges may skip the fallback: one that does not know it answers 410
// instead of redirecting, which misleads nobody. They may also skip sections that only affect
// pages, the page of links, instead of which they redirect to the destination, and the main slug: an edge that
// does not know it leases the link's visits by the alias, which the control plane counts for the link.
//
// Routes are u8 count (1 to 64), u8 the facts that they need besides the platforms (bit 0 country, bit 1
// language, bit 2 time, bit 3 number of the visit), then each route: u16 length of the conditions, u16 length
// of the URL, the conditions, the URL in ASCII. A visit takes the first route whose conditions all match. A
// condition is u8 type, u16 length, and the body; a route has one or more, in ascending order of type, each
// at most once:
//
//	1 platforms  a set as in section 2: the visit has one of them
//	2 system     the same, of operating systems
//	3 device     the same, of device types
//	4 countries  2 letters each, in upper case: the visit's country is one of them
//	5 languages  each u8 length (1 to 35) and a tag in lower case: the visitor's first tag is one of them
//	             or begins with one and a hyphen
//	6 clock      u8 days (bit 0 Monday … bit 6 Sunday, not 0), u16 first minute of the day (0 to 1439),
//	             u16 end minute, exclusive (0 to 1440), and the IANA name of the zone, or nothing for the
//	             domain's. A span that ends before it begins goes past midnight and belongs to the day it
//	             begins on; the two are never equal. An unknown zone never matches.
//	7 dates      i64 first unix second, i64 end, exclusive; 0 = open, not both
//	8 visit      u64 number of the first visit, from 1, u64 number of the last; 0 = open, then the first
//	             is not 1. A visit with an unknown number never matches
//	9 day        u32 the day, counted from 1970-01-01, not 0, u16 first minute of the day, u16 end minute,
//	             exclusive, both as in condition 6 and in the domain's zone
//
// If any route has condition 8, the last route is followed by a u64: the number of
// the last visit that needs a number of its own.
//
// # Prefix links
//
// A link whose slug ends in the segment "*" answers the path before that segment and
// all paths below it: "docs/*" answers docs, docs/a and docs/a/b; "*" answers all. A
// link whose record forwards its path (section 12) answers the paths below its slug as
// well. Both are stored under their own slug. A path is answered by the link with
// exactly that slug if there is one, else by the one of these with the longest slug:
// [LinksBelow] returns the slugs to look up, two for each slash, the prefix link
// first. An edge does this only in domains that have any such link, which the feed
// says of each domain. The rest of the path is appended to the target, or replaces its
// placeholders (section 19).
//
// An edge must not guess. An unknown format, kind, state or status, an unknown flag (in the head or of any
// section), an unknown condition of a route, and an unknown section marked must understand are all
// [ErrMustUnderstand]: the edge serves 503 for that link and reports it. Every other deviation from this
// format is [ErrMalformedRecord].
//
// A record is at most 65,535 bytes. Larger data belongs in a content-addressed
// blob that the record references.
package link
