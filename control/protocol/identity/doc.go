// Package identity identifies and authenticates the processes of a cluster: the
// cluster's certificate authority, short-lived certificates that name a cluster,
// a role and a node, join tokens, and TLS configurations that require more than
// the authority's signature. It must know nothing of links, of how state is
// replicated or of what its connections carry.
//
// # Names
//
// A certificate names its holder in its only subject alternative name of type
// URI; changing its form breaks compatibility:
//
//	suodi://CLUSTER/ROLE/NODE
//
// CLUSTER is 1 to 63 of a-z, 0-9 and -, ROLE one of the roles below, NODE 1 to
// 128 bytes of UTF-8 without control characters, percent-encoded.
//
//	authority  the certificate authority itself; never a peer
//	voter      a control node; holds the authority's key, so it can make any certificate
//	edge       a redirect node; a client only
//	relay      a redirect node that serves the feed on to others
//	signer     no process: signs what travels through relays
//
// Both ends of a connection check chain, cluster, role, validity and the
// revocation list on every handshake; session tickets, which would skip one, are
// never issued. Access depends on a certificate's role, never on the authority's
// signature alone.
//
// # Protocols
//
// One port can serve several protocols, distinguished by ALPN, each with its own
// Policy; a Listener dispatches them. Protocol names:
//
//	suodi-raft/1   between voters: replication
//	suodi-peer/1   between voters: forwarding
//	suodi-feed/1   to edges and relays
//	suodi-join/1   to whoever holds a join token, and renewal
//
// Connections are closed when the certificate they were opened with expires or
// is revoked.
//
// A relay serves suodi-feed/1 itself and forwards connections for suodi-join/1
// without terminating TLS: nodes behind it join and renew with a voter, whose
// certificate they check, and the relay can neither read nor forge messages. It
// tries its upstreams round-robin.
//
// # The folder
//
// Keys are stored in a folder of PEM files, each replaced atomically:
//
//	ca.pem        the authority's certificate
//	cert.pem      the node's certificate
//	key.pem       its private key, mode 0600
//	key-next.pem  the key of a certificate that was requested and not received yet
//
// A new certificate comes with a new key: key-next.pem is written first, then
// cert.pem, then the key is renamed. Whenever this is interrupted, cert.pem
// matches one of the two keys, and Open completes the replacement.
//
// # Join tokens
//
// A token reads sdj_ and, in Crockford's base 32 in lower case without padding,
//
//	format(1) = 1
//	secret(20)                     160 random bits
//	pin(32)                        SHA-256 of the authority's public key (its SPKI)
//	length(1) cluster(length)
//	CRC-32(4)                      IEEE, of everything before it, big-endian
//
// A joining node verifies the authority by the pin before it sends the token.
// Only the SHA-256 of a token's text is ever stored.
//
// # What this does not protect from
//
// Every voter holds the authority's key. An attacker who takes over a voter can
// issue any certificate until the cluster gets a new authority, which requires a
// new cluster: revoking a voter invalidates its certificates, not its copy of
// the key.
package identity
