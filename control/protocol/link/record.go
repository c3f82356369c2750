package link

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"strings"
)

// RecordFormat is the record format this package reads and writes. Changing
// this breaks compatibility.
const RecordFormat = 1

// MaxRecord is the length of the longest record in bytes.
const MaxRecord = math.MaxUint16

// Offsets in a record's head, its size, and that of a section's head. Changing
// these breaks compatibility.
const (
	offFormat   = 0
	offKind     = 1
	offState    = 2
	offFlags    = 3
	offStatus   = 4
	offLength   = 6
	offIndex    = 8
	offNotAfter = 16
	offEpoch    = 24
	recordHead  = 28
	sectionHead = 4
)

// The sections, flags and sizes of format 1. Changing these breaks
// compatibility.
const (
	sectionDestination  = 1
	sectionAllow        = 2
	sectionGuard        = 3
	sectionFallback     = 4
	sectionFilters      = 5
	sectionNotBefore    = 6
	sectionQuota        = 7
	sectionPassword     = 8
	sectionRefused      = 9
	sectionRoutes       = 10
	sectionSplit        = 11
	sectionForward      = 12
	sectionUTM          = 13
	sectionIOS          = 14
	sectionAndroid      = 15
	sectionCard         = 16
	sectionCreated      = 17
	sectionReason       = 18
	sectionMainSlug     = 20
	sectionPlaceholders = 19
	sectionLive         = 21
	sectionLabels       = 22 // read where a filter asks for it, and checked then
	sectionPage         = 23
	sectionFormerTopics = 24
	sectionIfMissing    = 25

	flagSets       = 1 << 0 // in the record's head
	flagFilters    = 1 << 1 // the same
	flagGates      = 1 << 2 // sections 6 to 9 and 25
	flagTargets    = 1 << 3 // sections 10, 11 and 21
	flagForwarding = 1 << 4 // sections 12, 13 and 19
	flagShown      = 1 << 5 // sections 14 to 16
	flagMust       = 1 << 0 // in a section's head
	setBytes       = 32
	flagsExtra     = flagGates | flagTargets | flagForwarding | flagShown
	knownFlags     = flagSets | flagFilters | flagsExtra
	lastSection    = sectionIfMissing
)

// groupFlags maps each section to the flag of the head that is set when it
// exists.
var groupFlags = [lastSection + 1]byte{
	sectionAllow: flagSets, sectionGuard: flagSets, sectionFilters: flagFilters,
	sectionNotBefore: flagGates, sectionQuota: flagGates, sectionPassword: flagGates, sectionRefused: flagGates,
	sectionRoutes: flagTargets, sectionSplit: flagTargets, sectionLive: flagTargets,
	sectionForward: flagForwarding, sectionUTM: flagForwarding, sectionPlaceholders: flagForwarding,
	sectionIOS: flagShown, sectionAndroid: flagShown, sectionCard: flagShown,
	sectionIfMissing: flagGates,
}

// RecordChecks is the version of CheckRecord's rules: checked records that were
// stored must be checked again when it has changed. The lowest byte is
// incremented manually when a check changes and the other bytes do not.
const RecordChecks = RecordFormat<<24 | lastSection<<16 | knownFlags<<8 | 5

var (
	// ErrMalformedRecord is returned for bytes that are not a record.
	ErrMalformedRecord = errors.New("malformed link record")
	// ErrMustUnderstand is returned, as a *MustUnderstandError, for a record
	// that needs something this version does not know. Edges answer 503 for its
	// link and report it.
	ErrMustUnderstand = errors.New("link record requires an unknown feature")
)

// MustUnderstandError says which part of a record is unknown.
type MustUnderstandError struct {
	Part   string // "format", "kind", "state", "status", "flags" or "section"
	Number int    // the unknown value; for a section, or flags of one, its type
}

// Error names the part and its number.
func (e *MustUnderstandError) Error() string {
	return fmt.Sprintf("%v: %s %d", ErrMustUnderstand, e.Part, e.Number)
}

// Is makes errors.Is(err, ErrMustUnderstand) true.
func (e *MustUnderstandError) Is(target error) bool { return target == ErrMustUnderstand }

// Record is the flat form of a link for edges, specified in the package
// documentation and read in place. Only what CheckRecord or EncodeRecord
// returned is a Record; accessors on other bytes may panic. No accessor
// allocates; those that return bytes return a part of the record.
type Record []byte

// Fields returns all contents of the record that this version knows.
func (r Record) Fields() RecordFields {
	fields := RecordFields{
		Kind: r.Kind(), State: r.State(), Status: r.Status(), NotAfter: r.NotAfter(), Revision: r.Revision(),
		Destination: string(r.Destination()), Fallback: string(r.Fallback()), Allow: r.Allow(), Guard: r.Guard(),
	}
	for f := r.Filters(); f.Next(); {
		fields.Filters = append(fields.Filters, Binding{Filter: string(f.Name()), Params: bytes.Clone(f.Params())})
	}
	r.extraFields(&fields)
	return fields
}

// extraFields fills in optional fields.
func (r Record) extraFields(f *RecordFields) {
	text := func(parts ...[]byte) (texts [3]string) {
		for i, part := range parts {
			texts[i] = string(part)
		}
		return texts
	}
	f.NotBefore, f.Password, f.Created, f.Reason = r.NotBefore(), string(r.PasswordHash()), r.Created(), string(r.BanReason())
	f.Quota, f.QuotaServe = r.Quota()
	f.IfMissing = r.IfMissing()
	refused, notFound := r.Refused()
	f.RefusedURL, f.RefusedNotFound = string(refused), notFound
	f.Routes, f.Split, f.SplitByCookie = r.Routes().fields(), r.Split().fields(), r.Split().ByCookie()
	f.Query, f.ForwardPath = r.Forward()
	f.Live, f.Page = r.liveFields(), r.pageFields()
	tags, campaign := r.Labels()
	f.Campaign = string(campaign)
	if len(tags) > 0 {
		f.Tags = strings.Split(strings.Trim(string(tags), "\n"), "\n")
	}
	filler, placeholders := r.Default()
	f.Default, f.Placeholders = string(filler), placeholders
	f.UTM, f.IOS, f.MainSlug = string(r.UTM()), string(r.IOSLink()), string(r.MainSlug())
	app, card := text(r.AndroidApp()), text(r.Card())
	f.Android = AndroidLink{Package: app[0], URL: app[1], Fallback: app[2]}
	f.Card = Card{Title: card[0], Text: card[1], Image: card[2]}
}

// Kind returns the link's kind.
func (r Record) Kind() Kind { return Kind(r[offKind]) }

// State returns the link's state.
func (r Record) State() State { return State(r[offState]) }

// Status returns the status code of the redirect.
func (r Record) Status() int { return int(binary.LittleEndian.Uint16(r[offStatus:])) }

// NotAfter returns the unix second from which the link is expired, 0 = never.
func (r Record) NotAfter() int64 { return int64(binary.LittleEndian.Uint64(r[offNotAfter:])) }

// Revision returns the revision of the link's last change.
func (r Record) Revision() Revision {
	return Revision{Epoch: binary.LittleEndian.Uint32(r[offEpoch:]), Index: binary.LittleEndian.Uint64(r[offIndex:])}
}

// BlankRecord returns a record without a destination or any setting, to stand where there is no link.
func BlankRecord() Record { return make(Record, recordHead) }

// IsPlain reports whether the link has only a destination, platform sets,
// filters, expiry and fallback: no gates, targets, forwarding, deep links or
// preview card.
func (r Record) IsPlain() bool { return r[offFlags]&flagsExtra == 0 }

// HasSets reports whether the link has an allow or a guard set.
func (r Record) HasSets() bool { return r[offFlags]&flagSets != 0 }

// Destination returns the URL the link leads to.
func (r Record) Destination() []byte {
	if len(r) == recordHead || r[recordHead] != sectionDestination {
		return nil
	}
	end := recordHead + sectionHead + int(binary.LittleEndian.Uint16(r[recordHead+2:]))
	return r[recordHead+sectionHead : end : end]
}

// Fallback returns the URL for when the link is expired or archived, nil for
// none.
func (r Record) Fallback() []byte { return r.section(sectionFallback) }

// Labels returns the link's tags, each with a line break before it and one at the end, and its campaign. Links
// that were last changed below the cluster version that brought these have none.
func (r Record) Labels() (tags, campaign []byte) {
	body := r.section(sectionLabels)
	if len(body) == 0 || len(body) <= int(body[0]) {
		return nil, nil
	}
	return body[1+body[0]:], body[1 : 1+body[0]]
}

// Allow returns the only platforms that may pass; empty = all.
func (r Record) Allow() Platforms { return r.set(sectionAllow) }

// Guard returns the platforms whose visitors are guided to a browser instead of
// redirected.
func (r Record) Guard() Platforms { return r.set(sectionGuard) }

func (r Record) set(section byte) (set Platforms) {
	if !r.HasSets() {
		return set
	}
	body := r.section(section)
	if body == nil {
		return set
	}
	return readSet(body)
}

func readSet(body []byte) (set Platforms) {
	for i := range set {
		set[i] = binary.LittleEndian.Uint64(body[8*i:])
	}
	return set
}

// section returns the body of a section, nil when the record does not have it.
func (r Record) section(section byte) []byte {
	for at := recordHead; at < len(r) && r[at] <= section; {
		end := at + sectionHead + int(binary.LittleEndian.Uint16(r[at+2:]))
		if r[at] == section {
			return r[at+sectionHead : end : end]
		}
		at = end
	}
	return nil
}
