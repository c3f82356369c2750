// Package load is a load generator: it visits an address and measures the answers. It
// must not know which server answers.
//
// An open loop begins visits at given times, whether or not earlier ones have
// finished, and measures each visit's latency from when it should have begun: a server
// that stalls for a second is charged with every visit of that second (no coordinated
// omission; Gil Tene, "How NOT to Measure Latency"). A closed loop begins the next visit
// on a connection when the last one has finished: it measures throughput, not how long
// visitors wait.
//
// On Linux each worker drives its plain connections in one loop, over io_uring if
// available, else with epoll. That takes less processor time than the leanest server needs
// for the same visits, so that one core can saturate another. On other systems, and with
// TLS, each connection has a goroutine. A TLS client does more work than the server, so a
// round reports how busy the generator was, and a comparison how busy the server was.
package load
