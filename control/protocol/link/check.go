package link

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"unicode/utf8"
)

// CheckRecord checks b against the format, once, so that accessors need not.
// The Record is b itself. The error is ErrMustUnderstand when b is well formed
// but needs something that this version does not know, and ErrMalformedRecord
// when b is not a record. It does not allocate unless it fails.
func CheckRecord(b []byte) (Record, error) {
	if len(b) == 0 {
		return nil, malformed("no bytes")
	}
	if b[offFormat] != RecordFormat {
		return nil, &MustUnderstandError{Part: "format", Number: int(b[offFormat])}
	}
	if len(b) < recordHead || len(b) != int(binary.LittleEndian.Uint16(b[offLength:])) {
		return nil, malformed("its length is wrong")
	}
	if err := checkSections(b); err != nil {
		return nil, err
	}
	if err := checkKnown(b); err != nil {
		return nil, err
	}
	if err := checkHead(b); err != nil {
		return nil, err
	}
	return Record(b), nil
}

// malformed wraps why a record is refused. The replicated state stores the text with imports: nodes of
// all versions must store the same.
func malformed(why string) error { return fmt.Errorf("%w: %s", ErrMalformedRecord, why) }

// checkSections checks that the sections lie within the record, ascend, and
// have valid bodies where their type is known.
func checkSections(b []byte) error {
	var last byte
	for at := recordHead; at < len(b); {
		if len(b)-at < sectionHead {
			return malformed("a section header is cut off")
		}
		section, flags := b[at], b[at+1]
		end := at + sectionHead + int(binary.LittleEndian.Uint16(b[at+2:]))
		switch {
		case end > len(b):
			return malformed("a section is cut off")
		case section <= last:
			return malformed("its sections are out of order")
		}
		if err := checkSection(section, flags, b[at+sectionHead:end]); err != nil {
			return err
		}
		last, at = section, end
	}
	return nil
}

func checkSection(section, flags byte, body []byte) error {
	must := byte(flagMust)
	switch section {
	case sectionFallback:
		must = 0
		fallthrough
	case sectionDestination:
		if len(body) > MaxURL || !safeTarget(body) {
			return malformed("a URL is not safe to serve")
		}
	case sectionAllow, sectionGuard:
		if len(body) != setBytes {
			return malformed("a platform set is not 32 bytes long")
		}
		le := binary.LittleEndian
		if le.Uint64(body)|le.Uint64(body[8:])|le.Uint64(body[16:])|le.Uint64(body[24:]) == 0 {
			return malformed("a platform set is empty")
		}
	case sectionFilters:
		if err := checkFilters(body); err != nil {
			return err
		}
	case sectionNotBefore, sectionQuota, sectionPassword, sectionRefused, sectionIfMissing:
		if err := checkGate(section, body); err != nil {
			return err
		}
	case sectionRoutes:
		if err := checkRoutes(body); err != nil {
			return err
		}
	case sectionSplit:
		if err := checkSplit(body); err != nil {
			return err
		}
	case sectionLive:
		if err := checkLive(body); err != nil {
			return err
		}
	case sectionPage:
		must = 0
		if err := checkPage(body); err != nil {
			return err
		}
	case sectionFormerTopics:
		must = 0
		if err := checkFormerTopics(body); err != nil {
			return err
		}
	case sectionForward, sectionUTM:
		if err := checkForwarding(section, body); err != nil {
			return err
		}
	case sectionPlaceholders:
		if err := checkDefault(body); err != nil {
			return err
		}
	case sectionIOS, sectionAndroid, sectionCard:
		if err := checkShown(section, body); err != nil {
			return err
		}
	case sectionCreated, sectionReason, sectionMainSlug:
		must = 0
		if err := checkOptional(section, body); err != nil {
			return err
		}
	default:
		return nil
	}
	if flags&flagMust != must {
		return malformed("a known section has the wrong mark")
	}
	return nil
}

// checkKnown reports the first thing in b that this version does not know. The
// sections of b have been checked.
func checkKnown(b []byte) error {
	unknown := func(part string, number int) error { return &MustUnderstandError{Part: part, Number: number} }
	r := Record(b)
	switch {
	case r.Kind() != KindRedirect && r.Kind() != KindLive:
		return unknown("kind", int(r.Kind()))
	case !r.State().known():
		return unknown("state", int(r.State()))
	case !knownStatus(r.Status()):
		return unknown("status", r.Status())
	case r[offFlags]&^knownFlags != 0:
		return unknown("flags", int(r[offFlags]))
	}
	for at := recordHead; at < len(b); {
		if b[at+1]&^flagMust != 0 || b[at] > lastSection && b[at+1]&flagMust != 0 {
			return unknown("section", int(b[at]))
		}
		at += sectionHead + int(binary.LittleEndian.Uint16(b[at+2:]))
	}
	return nil
}

// checkHead checks that the head and the sections agree.
func checkHead(b []byte) error {
	r := Record(b)
	switch {
	case r.NotAfter() < 0:
		return malformed("its expiry is negative")
	case r.Destination() == nil:
		return malformed("it has no destination")
	case r.Kind() != KindLive && r.section(sectionFormerTopics) != nil:
		return malformed("it has former topics, but no live code")
	case (r.Kind() == KindLive) != (r.section(sectionLive) != nil):
		return malformed("its kind does not match its sections")
	case r[offFlags] != flagsOfSections(b):
		return malformed("its flags do not match its sections")
	}
	return nil
}

// flagsOfSections returns the flags of the head that match the sections of b.
// The sections have been checked.
func flagsOfSections(b []byte) (flags byte) {
	for at := recordHead; at < len(b); {
		if b[at] <= lastSection {
			flags |= groupFlags[b[at]]
		}
		at += sectionHead + int(binary.LittleEndian.Uint16(b[at+2:]))
	}
	return flags
}

// checkOptional checks the body of a section that may be skipped.
func checkOptional(section byte, body []byte) error {
	switch {
	case section == sectionCreated && (len(body) != 4 || binary.LittleEndian.Uint32(body) == 0):
		return malformed("its time of creation is invalid")
	case section == sectionReason && (len(body) == 0 || len(body) > MaxTitle*utf8.UTFMax || !utf8.Valid(body)):
		return malformed("its reason is invalid")
	case section == sectionMainSlug && (len(body) == 0 || len(body) > MaxAddress || bytes.IndexByte(body, 0) >= 0):
		return malformed("its main slug is invalid")
	}
	return nil
}
