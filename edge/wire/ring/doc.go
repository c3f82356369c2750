// Package ring serves TCP connections over Linux's io_uring: one system call sends and
// receives for all connections that are ready, and waits for the next ones. It provides a
// net.Listener of net.Conns, and answers requests itself if the listener has a Service. It must
// know nothing of HTTP, TLS or links. If io_uring is denied or too old, Open fails, and package
// wire is used instead.
//
// # How it works
//
// A loop is a goroutine with a thread of its own, which it needs to wait in the kernel. Each
// connection belongs to one loop; they are assigned in turn. Every waiting connection has a request
// to receive in the loop's io_uring, but no memory: the kernel takes a buffer when data arrives.
//
// With a Service, a connection begins without a goroutine. What it sends is given to the loop's
// Answerer, whose response is submitted with the next call. What the Answerer leaves is returned by
// Accept together with the connection. When the goroutine that serves it has answered and says so
// (SetIdle), the next Read fails and Close returns the connection to the loop.
//
// A Service may have a Layer, such as TLS, which then gets the bytes first. Connections in its handshake wait in
// two lines, those that have begun before new ones, and the loop answers established ones between any two steps.
//
// A connection whose last request the loop has answered keeps one request that receives repeatedly, and
// its responses are sent together with those of others, without a result for each. If one does not fit the
// socket buffer, the connection waits like any other.
//
//	            ┌──────────── Answerer
//	            ▼                ▲
//	io_uring ─ complete ─ todo ─ advance ─► io_uring
//	            │                ▲
//	            ▼                │
//	          Accept, wake     mark ◄─ Read, Write, Close
//
// A goroutine's Write appends to the connection's buffer, its Read waits for bytes; both mark the
// connection, and ring the loop's bell, an eventfd, if it waits.
//
// # What one visit can cost others
//
// While an Answerer runs, the loop's other connections wait. A loop answers what one system call has
// returned, bufferCount buffers at most, before it sends. Connections that arrive, expire or are closed
// together are handled some at a time, with others in between. A step of a handshake delays them by its
// own time, but a flood of handshakes takes no more than half of a loop that has other work.
//
// Files: service and layer (what the loops' user provides), loops (all loops, and their clock), loop (one of
// them), table (a loop's connections and their deadlines), advance (requests and their results),
// attend (connections without a goroutine, and handing them over), together (their responses), handshake (their
// lines), conn with inbound and outbound, detach (taking a connection off its loop), listener with accept.
//
// # What differs from net's connections
//
//   - Write succeeds before anything is sent; errors are returned by the next call. It
//     blocks while maxWaiting bytes are unsent. Close sends the rest, until the deadline
//     that applied when it was written. (Not the one that applies when closing: package
//     crypto/tls sets that to the present just before.)
//   - Bytes are copied once more, and received 2 KB at a time: bulk costs three times as much. Conn.Detach
//     turns a connection into one of net's.
//   - Deadlines pass up to a tenth of a second late. Moving one costs no timer.
//
// # Traps
//
//   - The loop's thread must submit all requests: one that waits completes on the thread that
//     submitted it, and only while that thread is in io_uring_enter.
//   - While a loop waits, its thread keeps a processor of Go's scheduler for a millisecond: the scheduler
//     would watch a system call that released it, at a tenth of a visit's cost. A signal of the runtime ends
//     the wait. Other goroutines need processors too, so there must be more than loops.
//   - A request that waits keeps the socket open after its descriptor is closed. It is cancelled
//     first, and the connection keeps its slot until it has completed.
//   - The kernel reads and writes only memory that a connection or the loop holds until the
//     request has completed, never a caller's slice.
//   - Bytes are received only while a goroutine reads, or while everything that the loop has answered
//     is being sent: an endless stream from a client stays in its socket buffer. Cancelling a request that
//     receives repeatedly takes a turn, in which some more may arrive.
//   - Results of a submission come before those of waiting requests, so that what is left of a response is
//     known before the connection's next request is answered.
//   - A goroutine that marks a connection checks whether the loop sleeps, and the loop checks for
//     marks after it has declared that it does.
//   - Submitting does not release the scheduler's processor, and garbage collections wait for it:
//     a call that does not wait submits a bounded number of requests.
//   - There is no event for file descriptors becoming free again: accepting is retried at the
//     next sweep.
//   - The port is free when the listener's descriptor is closed, and the request that watches it was cancelled.
package ring
