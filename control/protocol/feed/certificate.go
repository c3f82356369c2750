package feed

import (
	"bytes"
)

// Prefixes of the keys in BucketChain of the certificates that the cluster ordered
// (feedpb.ManagedCertificate), and of the answers to ACME challenges
// (feedpb.AcmeChallenge). They are followed by the name. Changing them breaks
// compatibility.
const (
	certificatePrefix = "certificate\x00"
	challengePrefix   = "challenge\x00"
)

// CertificateKey returns the key of a name's certificate.
func CertificateKey(name string) []byte { return []byte(certificatePrefix + name) }

// ChallengeKey returns the key of the challenge for a name.
func ChallengeKey(name string) []byte { return []byte(challengePrefix + name) }

// CertificateName returns the name in the key of a certificate; ok is false for
// other keys.
func CertificateName(key []byte) (name string, ok bool) { return cutKey(key, certificatePrefix) }

// ChallengeName returns the name in the key of a challenge; ok is false for
// other keys.
func ChallengeName(key []byte) (name string, ok bool) { return cutKey(key, challengePrefix) }

func cutKey(key []byte, prefix string) (string, bool) {
	name, ok := bytes.CutPrefix(key, []byte(prefix))
	return string(name), ok
}

// PurposeCertificate followed by the name is the purpose that a certificate's private key is
// sealed for. Changing it breaks compatibility.
const PurposeCertificate = "certificate "
