package state

import (
	"crypto/sha256"
	"encoding/binary"

	"suodi/control/state/statepb"
)

// digest collects the input of a fingerprint.
type digest struct{ b []byte }

func (d *digest) number(n uint64) { d.b = binary.BigEndian.AppendUint64(d.b, n) }

func (d *digest) text(s string) {
	d.number(uint64(len(s)))
	d.b = append(d.b, s...)
}

func (d *digest) texts(texts ...string) {
	d.number(uint64(len(texts)))
	for _, t := range texts {
		d.text(t)
	}
}

// part adds texts under a name, if they are used.
func (d *digest) part(name string, used bool, texts ...string) {
	if used {
		d.texts(name)
		d.texts(texts...)
	}
}

// fingerprint returns the key prefix shared by links that are equal except for their slugs and the
// fields that the state fills in. It hashes fields, not an encoded message: the encoding may change
// with a library, and nodes must agree.
func (a *applier) fingerprint(stored *statepb.Link) []byte { return a.fingerprintKey(stored, nil) }

// fingerprintKey returns the key under which a link is found by its fingerprint.
func (a *applier) fingerprintKey(stored *statepb.Link, flat []byte) []byte {
	d := digest{b: a.scratch[:0]}
	d.texts(stored.GetDomain(), stored.GetUrl(), stored.GetTitle(), stored.GetCampaign(), stored.GetFallbackUrl())
	d.texts(stored.GetTags()...)
	d.texts(stored.GetAllow()...)
	d.texts(stored.GetGuard()...)
	d.number(uint64(stored.GetKind()))
	d.number(uint64(stored.GetStatus()))
	d.number(uint64(stored.GetState()))
	d.number(uint64(stored.GetNotAfter()))
	for _, b := range stored.GetFilters() {
		d.texts(b.GetName(), string(b.GetParams()))
	}
	d.fields(stored)
	a.scratch = d.b
	sum := sha256.Sum256(d.b)
	return key(prefixFingerprint, sum[:], flat)
}
