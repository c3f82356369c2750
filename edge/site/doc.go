// Package site passes requests to the origins of domains. It must know nothing of links, rules or sockets for
// visitors: package answer has decided that a request is passed, and package edge has read it.
//
// Requests and answers are streamed through net/http's ReverseProxy. Nothing is cached and no page is rewritten.
// ReverseProxy is corrected where it would change a message or trust a visitor:
//
//   - The origin gets path and query as they were sent. ReverseProxy would drop parameters with a semicolon, and encode
//     a path anew, which turns %2F into a slash (request.go).
//   - Headers that say who the visitor is are the edge's own (request.go).
//   - No Content-Type is guessed, and the connection is closed after a request whose end is doubtful (writer.go).
//
// # Where to look
//
// pass.go has the way of one request, and outcome.go how it ended: Proxy.report is the one place that sees every
// outcome. watchdog.go has the timeouts, and metrics.go the metrics. probe.go asks an origin for the control plane.
//
// These decide where a request goes, and know nothing of how it is sent: an origin (origin.go) has pools (pool.go), of
// which paths.go chooses one. share.go admits the request, and attempts.go chooses among the pool's servers
// (server.go), again after a failure. health.go checks servers without visitors. The rules for the headers of answers
// are package answer's.
//
// trip.go sends a request where its attempts say. endpoint.go opens a connection (connection.go), exchange.go has one
// request and its answer on it, and idle.go keeps it for the next. signin.go keeps connections that are signed in from
// other visitors.
package site
