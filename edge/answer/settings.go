package answer

import (
	"bytes"
	"sync/atomic"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
)

// Settings are what visits read beside the links and the filters. Each part is immutable, and is replaced as a whole
// while visits go on. The zero value is that of an edge without data.
type Settings struct {
	Routing    atomic.Pointer[Routing]    // nil until there is a default domain
	Blocked    atomic.Pointer[safety.Set] // nil: nothing is blocked
	Lists      atomic.Pointer[list.Sets]  // that rules name; nil: none
	Keys       atomic.Pointer[Keys]       // nil until the fleet's secret is known
	Challenges atomic.Pointer[Challenges] // nil: none
}

// Challenges are the proofs that ACME servers expect, by token.
type Challenges map[string][]byte

// Keys are derived from the fleet's secret. Without them visits have no hash and clicks no id, no header can request an
// explanation, and only this edge recognizes who has given a password.
type Keys struct {
	VisitHash [16]byte      // keys the hash of visits
	Explain   []byte        // verifies the header that requests an explanation
	Password  []byte        // signs the cookies of visitors who gave a link's password
	Click     []byte        // seals clicks' ids
	OwnLinks  clicks.OwnKey // opens customers' own links
}

// CustomerOf returns the customer whose own link a query is from; 0: nobody's. Edges learn nothing else of customers.
// The keys may be nil.
func (k *Keys) CustomerOf(query []byte) uint32 {
	if k == nil {
		return 0
	}
	for p := parametersOf(query); p.next(); {
		if sealed, found := bytes.CutPrefix(p.pair, []byte(clicks.OwnParameter+"=")); found {
			return k.OwnLinks.Open(sealed)
		}
	}
	return 0
}
