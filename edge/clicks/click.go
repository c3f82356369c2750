package clicks

import (
	"encoding/binary"
	"hash/crc32"

	"suodi/edge/click"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// Click is what a Recorder counts.
type Click = click.Click

// storedClick is a click that was read from a segment.
type storedClick struct {
	Click
	agentAt uint32 // offset of the record that has the user agent
}

// Offsets of a record's fields, as the package comment lists them.
const (
	offLength    = 0
	offSum       = 4
	offTime      = 8
	offAddress   = 16
	offStatus    = 32
	offOutcome   = 34
	offBot       = 35
	offPlatform  = 36
	offOS        = 37
	offDevice    = 38
	offRoute     = 39
	offShare     = 40
	offLanguage  = 41
	offReferrer  = 42
	offKey       = 44
	offUserAgent = 46
	offQuery     = 48
	offCountry   = 50
	offAgentAt   = 52
	offTexts     = 56

	maxTexts  = click.MaxKey + click.MaxUserAgent + click.MaxReferrer + click.MaxLanguage + click.MaxQuery
	maxRecord = (offTexts + maxTexts + 7) &^ 7
)

// castagnoli is the CRC-32C table; processors have an instruction for it.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// recordSize returns the size of a click's record with a user agent of the given length.
func recordSize(c *Click, userAgent int) int {
	return (offTexts + len(c.Key) + userAgent + len(c.Referrer) + len(c.Language) + len(c.Query) + 7) &^ 7
}

// putRecord writes a click's record, except for its length, into b, which has its size and is
// zero. Without the length the record is not valid yet. agentAt is the offset of a record
// with the same user agent; 0: this one has it.
func putRecord(c *Click, b []byte, seed, agentAt uint32) {
	userAgent := c.UserAgent
	if agentAt != 0 {
		userAgent = nil
	}
	binary.LittleEndian.PutUint64(b[offTime:], uint64(c.Time))
	copy(b[offAddress:], c.Address[:])
	binary.LittleEndian.PutUint16(b[offStatus:], c.Status)
	b[offOutcome], b[offBot] = byte(c.Outcome), byte(c.Bot)
	b[offPlatform], b[offOS], b[offDevice] = c.Platform, c.OS, byte(c.Device)
	b[offRoute], b[offShare] = c.Route, c.Share
	b[offLanguage], b[offReferrer] = byte(len(c.Language)), byte(len(c.Referrer))
	binary.LittleEndian.PutUint16(b[offKey:], uint16(len(c.Key)))
	binary.LittleEndian.PutUint16(b[offUserAgent:], uint16(len(userAgent)))
	binary.LittleEndian.PutUint32(b[offAgentAt:], agentAt)
	binary.LittleEndian.PutUint16(b[offQuery:], uint16(len(c.Query)))
	copy(b[offCountry:], c.Country[:])
	at := offTexts
	at += copy(b[at:], c.Key)
	at += copy(b[at:], userAgent)
	at += copy(b[at:], c.Referrer)
	at += copy(b[at:], c.Language)
	copy(b[at:], c.Query)
	binary.LittleEndian.PutUint32(b[offSum:], crc32.Update(seed, castagnoli, b[offTime:]))
}

// isWhole reports whether a record's checksum is correct.
func isWhole(b []byte, seed uint32) bool {
	return binary.LittleEndian.Uint32(b[offSum:]) == crc32.Update(seed, castagnoli, b[offTime:])
}

// get decodes a record of at least offTexts bytes and reports whether its parts fit: a record has
// its user agent or names the one that does, never both. The click's texts share the memory of b.
func (c *storedClick) get(b []byte) bool {
	c.agentAt = binary.LittleEndian.Uint32(b[offAgentAt:])
	c.Click = Click{
		Time: int64(binary.LittleEndian.Uint64(b[offTime:])), Address: [16]byte(b[offAddress:]),
		Status: binary.LittleEndian.Uint16(b[offStatus:]), Outcome: click.Outcome(b[offOutcome]), Bot: visit.BotReason(b[offBot]),
		Platform: b[offPlatform], OS: b[offOS], Device: abi.Device(b[offDevice]), Route: b[offRoute], Share: b[offShare],
	}
	c.Country = [2]byte(b[offCountry:])
	rest := b[offTexts:]
	for _, text := range [...]struct {
		to     *[]byte
		length int
	}{
		{&c.Key, int(binary.LittleEndian.Uint16(b[offKey:]))},
		{&c.UserAgent, int(binary.LittleEndian.Uint16(b[offUserAgent:]))},
		{&c.Referrer, int(b[offReferrer])},
		{&c.Language, int(b[offLanguage])},
		{&c.Query, int(binary.LittleEndian.Uint16(b[offQuery:]))},
	} {
		if text.length > len(rest) {
			return false
		}
		*text.to, rest = rest[:text.length:text.length], rest[text.length:]
	}
	return len(rest) < 8 && (c.agentAt == 0 || len(c.UserAgent) == 0)
}
