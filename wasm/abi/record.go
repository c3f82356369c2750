package abi

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
)

// Offsets of the record's fields, as the package comment lists them.
const (
	OffVersion       = 0
	OffLength        = 4
	OffFacts         = 8
	OffPlatform      = 12
	OffOS            = 14
	OffOSMajor       = 16
	OffBrowserMajor  = 18
	OffDevice        = 20
	OffBot           = 21
	OffWeekday       = 22
	OffHour          = 23
	OffDate          = 24
	OffCountry       = 28
	OffApp           = 30
	OffTime          = 32
	OffHash          = 40
	OffIP            = 48
	OffPlatforms     = 64
	OffAllow         = 96
	OffGuard         = 128
	OffBrowser       = 160
	OffRegion        = 164
	OffLanguage      = 168
	OffHost          = 172
	OffSlug          = 176
	OffPath          = 180
	OffQuery         = 184
	OffReferrer      = 188
	OffUserAgent     = 192
	OffRequestedWith = 196
	OffParams        = 200
	OffAsked         = 204
	OffCounts        = 208
	OffVisitor       = 216
	OffASN           = 224
	OffTags          = 228
	OffCampaign      = 232

	OffAppVersion     = 236
	OffOSVersion      = 240
	OffBrowserVersion = 244
	OffBrowserFamily  = 248
	OffMinute         = 252
	OffNoLink         = 253
)

// ErrTooLarge says that a visit does not fit its buffer.
var ErrTooLarge = errors.New("visit does not fit in the filter's buffer")

// ErrMalformed says that bytes are not a visit of this version.
var ErrMalformed = errors.New("malformed visit")

// strings lists the record's strings with the fact that each belongs to.
func (v *Visit) strings() [16]struct {
	fact  Facts
	off   int
	value *[]byte
} {
	return [16]struct {
		fact  Facts
		off   int
		value *[]byte
	}{
		{FactVersions, OffBrowser, &v.Browser},
		{FactCountry, OffRegion, &v.Region},
		{FactLanguage, OffLanguage, &v.Language},
		{FactHost, OffHost, &v.Host},
		{FactSlug, OffSlug, &v.Slug},
		{FactPath, OffPath, &v.Path},
		{FactQuery, OffQuery, &v.Query},
		{FactReferrer, OffReferrer, &v.Referrer},
		{FactUserAgent, OffUserAgent, &v.UserAgent},
		{FactRequestedWith, OffRequestedWith, &v.RequestedWith},
		{FactLabels, OffTags, &v.Tags},
		{FactLabels, OffCampaign, &v.Campaign},
		{FactFullVersions, OffAppVersion, &v.AppVersion},
		{FactFullVersions, OffOSVersion, &v.OSVersion},
		{FactFullVersions, OffBrowserVersion, &v.BrowserVersion},
		{FactFullVersions, OffBrowserFamily, &v.BrowserFamily},
	}
}

// stringFacts are the facts that fill the string area.
const stringFacts = FactVersions | FactCountry | FactLanguage | FactHost | FactSlug | FactPath |
	FactQuery | FactReferrer | FactUserAgent | FactRequestedWith | FactLabels | FactFullVersions

// Encode writes into buf (at least BufferSize bytes) those facts of v that are
// both present and in needs, then params, and returns the record's length. It
// does not allocate. It fails with ErrTooLarge rather than truncate.
func (v *Visit) Encode(buf []byte, needs Facts, params []byte) (int, error) {
	facts := v.Facts & needs
	buf = buf[:BufferSize]
	head := buf[:HeadSize]
	clear(head)
	le := binary.LittleEndian
	le.PutUint32(head[OffVersion:], Version)
	le.PutUint32(head[OffFacts:], uint32(facts))
	le.PutUint64(head[OffCounts:], v.Counts)
	if facts&FactPlatforms != 0 {
		le.PutUint16(head[OffPlatform:], uint16(v.Platform))
		le.PutUint16(head[OffOS:], uint16(v.OS))
		le.PutUint16(head[OffApp:], uint16(v.App))
		head[OffDevice] = byte(v.Device)
		if v.Bot {
			head[OffBot] = 1
		}
		putSet(head[OffPlatforms:], &v.Platforms)
	}
	if facts&FactLink != 0 {
		putSet(head[OffAllow:], &v.Allow)
		putSet(head[OffGuard:], &v.Guard)
		if v.NoLink {
			head[OffNoLink] = 1
		}
	}
	if facts&FactVersions != 0 {
		le.PutUint16(head[OffOSMajor:], v.OSMajor)
		le.PutUint16(head[OffBrowserMajor:], v.BrowserMajor)
	}
	if facts&FactCountry != 0 {
		copy(head[OffCountry:], v.Country[:])
	}
	if facts&FactClock != 0 {
		head[OffWeekday] = v.Weekday
		head[OffHour] = v.Hour
		le.PutUint32(head[OffDate:], v.Date)
		le.PutUint64(head[OffTime:], uint64(v.Time))
	}
	if facts&FactHash != 0 {
		le.PutUint64(head[OffHash:], v.Hash)
	}
	if facts&FactIP != 0 {
		copy(head[OffIP:], v.IP[:])
	}
	if facts&(FactVisitor|FactASN|FactMinute) != 0 {
		v.encodeLate(head, facts)
	}
	n := HeadSize
	if facts&stringFacts != 0 {
		if n = v.encodeStrings(buf, n, facts); n < 0 {
			return 0, ErrTooLarge
		}
	}
	if len(params) > 0 {
		if len(params) > MaxParams {
			return 0, ErrTooLarge
		}
		if n = putString(buf, n, OffParams, params); n < 0 {
			return 0, ErrTooLarge
		}
	}
	le.PutUint32(head[OffLength:], uint32(n))
	return n, nil
}

// encodeStrings appends the strings among the facts at n and returns the new
// end, or -1 when they do not fit. It is v.strings written out, for speed.
func (v *Visit) encodeStrings(buf []byte, n int, facts Facts) int {
	if facts&FactVersions != 0 {
		n = putString(buf, n, OffBrowser, v.Browser)
	}
	if facts&FactCountry != 0 {
		n = putString(buf, n, OffRegion, v.Region)
	}
	if facts&FactLanguage != 0 {
		n = putString(buf, n, OffLanguage, v.Language)
	}
	if facts&FactHost != 0 {
		n = putString(buf, n, OffHost, v.Host)
	}
	if facts&FactSlug != 0 {
		n = putString(buf, n, OffSlug, v.Slug)
	}
	if facts&FactPath != 0 {
		n = putString(buf, n, OffPath, v.Path)
	}
	if facts&FactQuery != 0 {
		n = putString(buf, n, OffQuery, v.Query)
	}
	if facts&FactReferrer != 0 {
		n = putString(buf, n, OffReferrer, v.Referrer)
	}
	if facts&FactUserAgent != 0 {
		n = putString(buf, n, OffUserAgent, v.UserAgent)
	}
	if facts&FactRequestedWith != 0 {
		n = putString(buf, n, OffRequestedWith, v.RequestedWith)
	}
	if facts&FactLabels != 0 {
		n = putString(buf, putString(buf, n, OffTags, v.Tags), OffCampaign, v.Campaign)
	}
	if facts&FactFullVersions != 0 {
		n = putString(buf, n, OffAppVersion, v.AppVersion)
		n = putString(buf, n, OffOSVersion, v.OSVersion)
		n = putString(buf, n, OffBrowserVersion, v.BrowserVersion)
		n = putString(buf, n, OffBrowserFamily, v.BrowserFamily)
	}
	return n
}

// encodeLate writes numbers that few filters need.
func (v *Visit) encodeLate(head []byte, facts Facts) {
	if facts&FactVisitor != 0 {
		binary.LittleEndian.PutUint64(head[OffVisitor:], v.Visitor)
	}
	if facts&FactASN != 0 {
		binary.LittleEndian.PutUint32(head[OffASN:], v.ASN)
	}
	if facts&FactMinute != 0 {
		head[OffMinute] = v.Minute
	}
}

// putString appends s at n, records its place at off, and returns the new end, or -1
// when s does not fit, or n is -1.
func putString(buf []byte, n, off int, s []byte) int {
	if n < 0 || len(s) > len(buf)-n {
		return -1
	}
	binary.LittleEndian.PutUint16(buf[off:], uint16(n))
	binary.LittleEndian.PutUint16(buf[off+2:], uint16(len(s)))
	return n + copy(buf[n:], s)
}

func putSet(b []byte, s *Set) {
	for i, word := range s {
		binary.LittleEndian.PutUint64(b[8*i:], word)
	}
}

func getSet(b []byte) (s Set) {
	for i := range s {
		s[i] = binary.LittleEndian.Uint64(b[8*i:])
	}
	return s
}

// Decode reads a record into v and returns its params. The slices of v and
// the params alias record. It rejects every record that Encode would not have written
// byte for byte.
func (v *Visit) Decode(record []byte) (params []byte, err error) {
	if len(record) < HeadSize || len(record) > BufferSize {
		return nil, fmt.Errorf("%w: %d bytes", ErrMalformed, len(record))
	}
	le := binary.LittleEndian
	if version := le.Uint32(record[OffVersion:]); version != Version {
		return nil, fmt.Errorf("%w: version %d", ErrMalformed, version)
	}
	if n := le.Uint32(record[OffLength:]); int(n) != len(record) {
		return nil, fmt.Errorf("%w: its length is %d, but it has %d bytes", ErrMalformed, n, len(record))
	}
	platform, os, app := le.Uint16(record[OffPlatform:]), le.Uint16(record[OffOS:]), le.Uint16(record[OffApp:])
	if platform > 255 || os > 255 || app > 255 {
		return nil, fmt.Errorf("%w: platform number over 255", ErrMalformed)
	}
	*v = Visit{
		Facts:        Facts(le.Uint32(record[OffFacts:])),
		Platform:     uint8(platform),
		OS:           uint8(os),
		App:          uint8(app),
		OSMajor:      le.Uint16(record[OffOSMajor:]),
		BrowserMajor: le.Uint16(record[OffBrowserMajor:]),
		Device:       Device(record[OffDevice]),
		Bot:          record[OffBot] != 0,
		NoLink:       record[OffNoLink] != 0,
		Weekday:      record[OffWeekday],
		Hour:         record[OffHour],
		Minute:       record[OffMinute],
		Date:         le.Uint32(record[OffDate:]),
		Country:      [2]byte(record[OffCountry:]),
		Time:         int64(le.Uint64(record[OffTime:])),
		Hash:         le.Uint64(record[OffHash:]),
		IP:           [16]byte(record[OffIP:]),
		Platforms:    getSet(record[OffPlatforms:]),
		Allow:        getSet(record[OffAllow:]),
		Guard:        getSet(record[OffGuard:]),
		Counts:       le.Uint64(record[OffCounts:]),
		Visitor:      le.Uint64(record[OffVisitor:]),
		ASN:          le.Uint32(record[OffASN:]),
	}
	if v.Facts&^KnownFacts != 0 {
		return nil, fmt.Errorf("%w: unknown facts %#x", ErrMalformed, uint32(v.Facts&^KnownFacts))
	}
	for _, s := range v.strings() {
		if *s.value, err = stringAt(record, s.off); err != nil {
			return nil, err
		}
	}
	if params, err = stringAt(record, OffParams); err != nil {
		return nil, err
	}
	var again [BufferSize]byte
	if n, err := v.Encode(again[:], KnownFacts, params); err != nil || !bytes.Equal(again[:n], record) {
		return nil, fmt.Errorf("%w: not in canonical form", ErrMalformed)
	}
	return params, nil
}

func stringAt(record []byte, off int) ([]byte, error) {
	start := int(binary.LittleEndian.Uint16(record[off:]))
	n := int(binary.LittleEndian.Uint16(record[off+2:]))
	if start == 0 && n == 0 {
		return nil, nil
	}
	if start < HeadSize || start+n > len(record) {
		return nil, fmt.Errorf("%w: string at %d is out of bounds", ErrMalformed, off)
	}
	return record[start : start+n : start+n], nil
}
