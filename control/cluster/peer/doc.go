// Package peer connects control nodes: one port for Raft and a gRPC service,
// and both ends of that service. It must know nothing of what is replicated:
// commands and results are opaque bytes.
//
// # Connections
//
// The caller provides secure connections that only voters can open. Each begins
// with a handshake. It distinguishes the protocols that share the port, and
// refuses nodes of another cluster, or of this one from before it was restored
// or recovered, which would bring back lost data. Changing it breaks
// compatibility; integers are little-endian.
//
//	dialer    8   "SUODIND1"
//	          u8  kind: 'R' Raft, 'P' the service
//	          u32 epoch of the cluster, 0 when it is unknown
//	          u8  length, then the cluster's id; empty when it is unknown
//	          u8  length, then the dialer's node id
//	acceptor  u8  0 accepted, 1 refused
//	          u8  length, then the reason, for people
//
// A node that is about to join knows neither id nor epoch: it may use the
// service, but not Raft. If both epochs are known, they must be equal.
//
// # Failures
//
// Errors are returned as status codes, which tell the caller whether a command
// may have been committed:
//
//	FailedPrecondition  the node does not lead; nothing was proposed
//	Unknown             the outcome is unknown
//	OutOfRange          the command is too large
//	ResourceExhausted   too many commands are waiting; nothing was proposed
//	Aborted             the node cannot accept it now; nothing was proposed
//	AlreadyExists       the id of a joining node is taken
//	InvalidArgument     the request is invalid
//
// Any other status for a command that was sent means that its outcome is
// unknown.
package peer
