// Package secured serves TLS on the loops of package ring: they do the handshake, decrypt requests and encrypt
// responses themselves, so that a visit on a new connection wakes no other thread. It must know nothing of HTTP or
// links. Package crypto/tls is used as it is.
//
// # How it works
//
// crypto/tls reads and writes a transport. While the loop has the connection, that reads the bytes which the loop has
// just received, and writes to the loop's buffer. While a goroutine has it, it is the socket.
//
// A handshake cannot be interrupted and continued, so it runs as a coroutine of the loop, which returns to the loop
// whenever it needs more bytes. Coroutines are used again: their stacks have grown to what a key exchange needs.
// After the handshake, crypto/tls can go on after a temporary error, and no coroutine is needed.
//
// Requests that the loop's Answerer leaves, and connections that are not for it, come out of a Listener.
//
// Where there are no loops, InTurns keeps a flood of handshakes from starving the visits that have begun.
//
// # Traps
//
//   - A coroutine of a goroutine that is locked to its thread must be continued and stopped on that thread. Anything
//     else ends the process.
//   - The callbacks of the TLS configuration run on the loop, and must not wait.
//
// Files: layer (one loop's part), shaker (its coroutines), channel (one connection on the loop), transport, conn (a
// connection with a goroutine), turnstile (handshakes without loops).
package secured
