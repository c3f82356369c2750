package feed

import (
	"crypto/hkdf"
	"crypto/sha256"
	"fmt"
)

// SecretSize is the length of the fleet's secret in bytes.
const SecretSize = 32

// Purposes of derived keys. Changing one breaks compatibility.
const (
	PurposeVisitHash = "visit-hash" // keys the hash of visits
	PurposeExplain   = "explain"    // signs the header that requests an explanation
	PurposeTickets   = "tickets"    // derives the keys of TLS session tickets
	PurposeClick     = "click"      // seals clicks' ids
	PurposeCustomer  = "customer"   // hashes phone numbers to ids of customers
	PurposeOwnLink   = "own-link"   // seals the numbers of customers in their own links
	PurposePassword  = "password"   // signs the cookies of visitors who entered a link's password
)

// DeriveKey returns the fleet's 32-byte key for a purpose: HKDF-SHA-256 of the
// secret with "suodi/v1/" and the purpose as its info (RFC 5869). It reveals
// neither the secret nor the keys of other purposes. Changing the derivation
// breaks compatibility.
func DeriveKey(secret []byte, purpose string) ([]byte, error) {
	if len(secret) != SecretSize {
		return nil, fmt.Errorf("fleet secret: must be %d bytes long, not %d", SecretSize, len(secret))
	}
	return hkdf.Key(sha256.New, secret, nil, "suodi/v1/"+purpose, sha256.Size)
}
