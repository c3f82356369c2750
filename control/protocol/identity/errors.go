package identity

import "errors"

// Reasons why a peer is refused, or an identity cannot be used.
var (
	// ErrNone says that a folder holds no identity: the node has not joined.
	ErrNone = errors.New("no identity")
	// ErrDamaged says that the files of an identity are not what was written.
	ErrDamaged = errors.New("damaged")
	// ErrNoCertificate says that a peer has presented none.
	ErrNoCertificate = errors.New("no certificate")
	// ErrUntrusted says that a certificate was not issued by our authority.
	ErrUntrusted = errors.New("certificate from another authority")
	// ErrWrongCluster says that a certificate names another cluster.
	ErrWrongCluster = errors.New("certificate from another cluster")
	// ErrWrongRole says that a certificate's role does not permit this use.
	ErrWrongRole = errors.New("certificate for another role")
	// ErrExpired says that a certificate has expired.
	ErrExpired = errors.New("certificate has expired")
	// ErrNotYet says that a certificate is not valid yet: one of two clocks is wrong.
	ErrNotYet = errors.New("certificate is not valid yet")
	// ErrRevoked says that a certificate or its node was revoked.
	ErrRevoked = errors.New("certificate was revoked")
	// ErrMistyped says that a join token fails its checksum.
	ErrMistyped = errors.New("the join token is mistyped or incomplete: its checksum does not match")
	// ErrSignature says that a signature does not match.
	ErrSignature = errors.New("signature does not match")
)
