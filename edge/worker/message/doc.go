// Package message has what a worker's shell, its module and native edges say to each other. It must know nothing of
// where links are kept.
//
// # Requests to a native edge
//
// They carry "Authorization: Bearer" and the worker's token. Messages of package workerpb are followed by their
// CRC-32C, inverted, as a little-endian u32, so that none that is cut off is taken for a shorter one.
//
//	POST /.worker/changes                   Poll, answered with Changes
//	GET  /.worker/shards/DOMAIN/BITS/INDEX  answered with a Shard
//	POST /.worker/clicks                    Clicks
//	POST /.worker/visit                     a visit that is handed on, answered with its answer
//
// # Visits and answers
//
// These are texts, so that the shell can hand a visit on without the module. Each has some lines, then a line each for
// the name and the value of each header, an empty line, and the body. Changing this breaks compatibility.
//
//	visit   flags, method, host, target, address, country, region, number of the network
//	answer  kind, status, origin's URL, host to ask the origin for, seconds that it may take to answer
//
// The flags are letters: s, the visitor's connection is encrypted; m, the origin has answered 404 or 410; o, old shards
// will do; a, no edge answers; f, no server of the origin has answered; p, the shell knows the following. The kinds are
// the constants of Kind.
//
// An answer that passes the request has these among its headers, if the visit has the flag p:
//
//	:server      a URL to try if those before it fail; repeated
//	:passage     a workerpb.Passage in base64
//	:error-page  the site has one, which the visit gets if it comes again with the flag f
//
// The module adapts the headers of the origin's answer. It gets two lines, the status and the passage, which may be
// empty, then the headers to add and those of the origin, each followed by an empty line. It returns headers.
package message
