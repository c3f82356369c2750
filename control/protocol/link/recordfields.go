package link

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"
)

// RecordFields holds the contents of a record.
type RecordFields struct {
	Kind        Kind
	State       State
	Status      int      // 301, 302, 307 or 308
	NotAfter    int64    // unix seconds of expiry, 0 = never
	Revision    Revision // of the last change
	Destination string   // canonical URL
	Fallback    string   // canonical URL, "" = none
	Allow       Platforms
	Guard       Platforms
	Filters     []Binding // in the order they run

	NotBefore       int64  // unix seconds of opening, 0 = always open
	Quota           uint64 // visits, 0 = any number
	QuotaServe      bool   // serve while the number of remaining visits is unknown
	Password        string // as PasswordHash writes it, "" = none
	RefusedNotFound bool   // for visitors outside Allow
	RefusedURL      string // the same, "" = none; not both
	IfMissing       bool   // only where the origin has nothing

	Routes        []RouteFields
	Split         []ShareFields
	SplitByCookie bool

	Query       QueryMode
	ForwardPath bool
	UTM         string // encoded query, "" = none

	Placeholders bool   // in the targets, for the requested path below the slug
	Default      string // replaces them when that path is empty; encoded as a path

	IOS     string // universal link, "" = none
	Android AndroidLink
	Card    Card // none without a title

	Created int64  // unix seconds, 0 = not known; left out if it does not fit in 32 bits
	Reason  string // of a ban

	MainSlug string // the link's, if the record is stored under an alias; else ""

	Live *LiveFields // nil: not a live code
	Page *PageFields // nil: not a page of links

	Tags     []string
	Campaign string
}

// flags returns the flags of the record's head.
func (f *RecordFields) flags() (flags byte) {
	for _, group := range []struct {
		flag byte
		used bool
	}{
		{flagSets, !f.Allow.IsEmpty() || !f.Guard.IsEmpty()},
		{flagFilters, len(f.Filters) > 0},
		{flagGates, f.NotBefore != 0 || f.Quota != 0 || f.Password != "" || f.RefusedNotFound || f.RefusedURL != ""},
		{flagGates, f.IfMissing},
		{flagTargets, len(f.Routes)+len(f.Split) > 0 || f.Live != nil},
		{flagForwarding, f.Query != QueryOff || f.ForwardPath || f.UTM != "" || f.Placeholders},
		{flagShown, f.IOS != "" || f.Android.Package != "" || f.Card.Title != ""},
	} {
		if group.used {
			flags |= group.flag
		}
	}
	return flags
}

// fits reports whether numbers and lengths fit their fields in the record.
func (f *RecordFields) fits() bool {
	if f.Status < 0 || f.Status > math.MaxUint16 {
		return false
	}
	for _, part := range [...]int{
		len(f.Destination), len(f.Fallback), len(f.Password), len(f.RefusedURL), len(f.UTM), len(f.IOS), len(f.Android.Package),
		len(f.Android.URL), len(f.Android.Fallback), len(f.Card.Title), len(f.Card.Text), len(f.Card.Image), len(f.Reason), len(f.MainSlug), len(f.Default),
	} {
		if part > MaxURL {
			return false
		}
	}
	return len(f.Android.Package) <= maxPackage
}

// EncodeRecord returns the record of f.
func EncodeRecord(f RecordFields) ([]byte, error) { return AppendRecord(nil, f) }

// AppendRecord appends the record of f to dst. It fails if CheckRecord would
// refuse it.
func AppendRecord(dst []byte, f RecordFields) ([]byte, error) {
	if !f.fits() {
		return dst, fmt.Errorf("encode link record: %w: a number or text is out of range", ErrMalformedRecord)
	}
	le, start := binary.LittleEndian, len(dst)
	b := append(dst, RecordFormat, byte(f.Kind), byte(f.State), f.flags())
	b = le.AppendUint16(b, uint16(f.Status))
	b = le.AppendUint16(b, 0) // the length, set below
	b = le.AppendUint64(b, f.Revision.Index)
	b = le.AppendUint64(b, uint64(f.NotAfter))
	b = le.AppendUint32(b, f.Revision.Epoch)
	b, err := f.appendSections(b)
	if err != nil {
		return dst, fmt.Errorf("encode link record: %w", err)
	}
	if len(b)-start > MaxRecord && len(f.Tags)+len(f.Campaign) > 0 { // only the longest links, whose filters do without
		f.Tags, f.Campaign = nil, ""
		return AppendRecord(dst, f)
	}
	if len(b)-start > MaxRecord {
		return dst, fmt.Errorf("encode link record: %w: it is longer than %d bytes", ErrMalformedRecord, MaxRecord)
	}
	le.PutUint16(b[start+offLength:], uint16(len(b)-start))
	if _, err := CheckRecord(b[start:]); err != nil {
		return dst, fmt.Errorf("encode link record: %w", err)
	}
	return b, nil
}

// appendSections appends the sections in ascending order.
func (f *RecordFields) appendSections(b []byte) (_ []byte, err error) {
	if f.Destination != "" {
		b = append(appendSectionHead(b, sectionDestination, flagMust, len(f.Destination)), f.Destination...)
	}
	b = appendSet(b, sectionAllow, f.Allow)
	b = appendSet(b, sectionGuard, f.Guard)
	if f.Fallback != "" {
		b = append(appendSectionHead(b, sectionFallback, 0, len(f.Fallback)), f.Fallback...)
	}
	if b, err = appendFilters(b, f.Filters); err != nil {
		return b, err
	}
	b = appendGates(b, f)
	if b, err = appendRoutes(b, f.Routes); err != nil {
		return b, err
	}
	if b, err = appendSplit(b, f.Split, f.SplitByCookie); err != nil {
		return b, err
	}
	b = appendForwarding(b, f)
	b = appendShown(b, f)
	if f.Created > 0 && f.Created <= math.MaxUint32 {
		b = binary.LittleEndian.AppendUint32(appendSectionHead(b, sectionCreated, 0, 4), uint32(f.Created))
	}
	if f.Reason != "" {
		b = append(appendSectionHead(b, sectionReason, 0, len(f.Reason)), f.Reason...)
	}
	if f.Placeholders {
		b = append(appendSectionHead(b, sectionPlaceholders, flagMust, len(f.Default)), f.Default...)
	}
	if f.MainSlug != "" {
		b = append(appendSectionHead(b, sectionMainSlug, 0, len(f.MainSlug)), f.MainSlug...)
	}
	if b, err = appendLive(b, f.Live); err != nil {
		return b, err
	}
	if len(f.Tags) > 0 || f.Campaign != "" {
		tags := ""
		if len(f.Tags) > 0 {
			tags = "\n" + strings.Join(f.Tags, "\n") + "\n"
		}
		b = append(appendSectionHead(b, sectionLabels, 0, 1+len(f.Campaign)+len(tags)), byte(len(f.Campaign)))
		b = append(append(b, f.Campaign...), tags...)
	}
	b, err = appendFormerTopics(appendPage(b, f.Page), f.Live)
	if f.IfMissing {
		b = appendSectionHead(b, sectionIfMissing, flagMust, 0)
	}
	return b, err
}

func appendSectionHead(b []byte, section, flags byte, length int) []byte {
	return binary.LittleEndian.AppendUint16(append(b, section, flags), uint16(length))
}

func appendSet(b []byte, section byte, set Platforms) []byte {
	if set.IsEmpty() {
		return b
	}
	b = appendSectionHead(b, section, flagMust, setBytes)
	for _, word := range set {
		b = binary.LittleEndian.AppendUint64(b, word)
	}
	return b
}
