// Package answer answers visits: it turns a Request for a short link into a Response. It must know no socket, disk,
// gRPC or HTTP server, so that it gives the same answers behind every door, and builds for WebAssembly. A door reads
// requests and sends responses; package edge has three: fasthttp, the loops of io_uring, and net/http for sites. What
// lies outside, such as links, leases, clicks, sales and countries, is reached through the interfaces in config.go.
//
// # Where a visit's status is chosen
//
// steps.go lists the steps of a visit in order. Each lets the visit proceed or answers it, and the first that answers
// decides. status.go begins with a table of which visit gets which status, and has one function for each kind of
// response. A page gets the status of its kind, from the table statuses in edge/page/page.go.
//
// # Words
//
// A live code is a link whose page shows the QR code of one of several chat groups. When it is closed, it may name a
// successor, another live code. A preview is a short link with + after it, which shows the target without going there.
// A pass is a signed token, in the query or a cookie, that admits a visitor to a live code that is not open to all.
// A visit is explained when `suodi link explain` asks what would happen to it: it is traced, and not a click.
//
// # Where else to look
//
//   - answerer.go has the ways in, message.go the request and the response, and visit.go the state of a visit.
//   - settings.go and routing.go have what visits read beside the links; package replica fills it from the feed.
//   - Only forward.go and placeholder.go compose targets: scheme and host are the link's, whatever the visitor sent.
//   - address.go finds old addresses, and chain.go leads visitors past links that only lead to others.
//   - origin.go has what differs on a site, a domain with an origin: what nothing else answers is passed there.
//   - worker.go has what workers and the edges that supply them need.
//   - foresee.go has what the control plane's model edge needs.
//   - click.go decides which visits count as clicks, and counts.go counts all of them for metrics.
//
// # Slots
//
// A visit runs in a slot of the filter host and uses that slot's buffers, so that it allocates nothing. It never waits
// there. A visit that needs a password checked or a lease granted leaves its slot, waits, and begins again.
package answer
