// Package cert holds an edge's certificates and provides the TLS configuration
// that selects one by the name a client asks for. It must know nothing of
// visits, links or how connections are accepted.
//
// # Certificates
//
// Certificates are ordered by the cluster or read from the operator's PEM files,
// which take precedence: a certificate with its chain, and its key. The files
// are checked every few seconds, and changes apply to new connections; if they
// cannot be read, the last good certificate stays active and the error is
// reported. A client that names a domain gets its certificate: an exact name
// before a wildcard, an elliptic curve key before an RSA key if the client
// supports both, and the one that is valid longest before the others. Clients
// that name no domain or an unknown one get the first certificate of all. An
// ACME server that uses acme-tls/1 only gets the challenge for the requested
// name.
//
// # Sessions
//
// A returning client resumes its session, which saves the edge one signature and
// the visitor the certificates; the key exchange, which costs most, stays.
// Tickets are encrypted with keys derived from a
// secret of the whole fleet and the cluster's time, so that every edge can
// decrypt the tickets of every other, also after a restart, and keys rotate
// without communication:
//
//	key(n) = HMAC-SHA-256(secret, "suodi tls ticket" 00 n)
//	n      = Unix time / 86,400, big-endian u64
//
// The key of the day encrypts; it, yesterday's and tomorrow's decrypt, the
// latter in case clocks differ. Changing any of this means that edges of two
// versions do not resume each other's sessions, which costs a full handshake, no
// more. In TLS 1.3 a resumed session has its own key exchange, so that the
// secret does not decrypt recorded traffic; in TLS 1.2 it decrypts the resumed
// sessions of those days.
package cert
