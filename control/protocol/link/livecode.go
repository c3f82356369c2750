package link

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"strconv"
	"time"
	"unicode/utf8"
)

// slotSize is the fixed part of a group in a record: id, size, members, counted, since,
// daily, ends and the lengths of topic and URL, which follow.
const slotSize = 6*4 + 8 + 1 + 2

// Indexes of the texts in a live code's head.
const (
	liveTitle = iota
	liveNotice
	liveNext
	liveFarewell
	livePassKey
	numLiveTexts
)

// LiveFields is a live code in a record.
type LiveFields struct {
	Title, Notice  string
	Next, Farewell string // a slug of the domain, and the text of the page that leads there
	PassKey        string // "": no pass is needed
	Keep           int    // days
	Slots          []SlotFields
	FormerTopics   []FormerTopic
}

// SlotFields is a group in a record: one that has a code and is not paused, or one with a topic, which may be on
// a poster, as a group whose code has ended.
type SlotFields struct {
	ID, Size, Members uint32
	Counted, Since    uint32 // Unix seconds
	Daily             uint32 // visitors; 0: any number
	Ends              int64  // Unix seconds; 0: never
	Topic, URL        string
}

// LiveCode is a live code in a record, read in place.
type LiveCode struct{ body []byte }

// SlotReader reads the groups of a live code, one after the other.
type SlotReader struct {
	ID, Size, Members uint32
	Counted           uint32 // when the members were last counted
	Since             uint32 // when this group took the slot
	Daily             uint32
	Ends              int64
	Topic, URL        []byte
	rest              []byte
}

// Places is like Slot.Places.
func (s *SlotReader) Places() uint32 { return places(s.Size, s.Members) }

func (l *Link) liveFields() *LiveFields {
	if l.Live == nil {
		return nil
	}
	f := &LiveFields{Title: l.Title, Notice: l.Live.Notice, Next: string(l.Live.Next), Farewell: l.Live.Farewell, Keep: l.Live.Keep}
	f.FormerTopics = l.Live.FormerTopics
	if l.Live.Pass {
		f.PassKey = l.PassKey
	}
	for _, s := range l.Live.Slots {
		ends := unix(s.Ends)
		if s.URL == "" || s.Paused {
			if s.Topic == "" {
				continue
			}
			s.URL, ends = "https://none.invalid/", 1
		}
		f.Slots = append(f.Slots, SlotFields{s.ID, s.Size, s.Members, uint32(unix(s.Counted)), uint32(unix(s.Since)), s.Daily, ends, s.Topic, s.URL})
	}
	return f
}

func appendLive(b []byte, f *LiveFields) ([]byte, error) {
	if f == nil {
		return b, nil
	}
	le, body := binary.LittleEndian, []byte{byte(f.Keep)}
	for _, text := range [numLiveTexts]string{f.Title, f.Notice, f.Next, f.Farewell, f.PassKey} {
		body = append(le.AppendUint16(body, uint16(len(text))), text...)
	}
	for _, s := range f.Slots {
		if len(s.Topic) > maxTopic*utf8.UTFMax || len(s.URL) > maxCode {
			return b, malformed("a group of its live code is too long")
		}
		for _, n := range []uint32{s.ID, s.Size, s.Members, s.Counted, s.Since, s.Daily} {
			body = le.AppendUint32(body, n)
		}
		body = le.AppendUint16(append(le.AppendUint64(body, uint64(s.Ends)), byte(len(s.Topic))), uint16(len(s.URL)))
		body = append(append(body, s.Topic...), s.URL...)
	}
	return append(appendSectionHead(b, sectionLive, flagMust, len(body)), body...), nil
}

// checkLive checks the body of a section of a live code.
func checkLive(body []byte) error {
	if len(body) == 0 || body[0] == 0 || body[0] > MaxKeep {
		return malformed("its live code has an invalid number of days")
	}
	rest := body[1:]
	for range numLiveTexts {
		if len(rest) < 2 || len(rest)-2 < int(binary.LittleEndian.Uint16(rest)) {
			return malformed("text in its live code is cut off")
		}
		end := 2 + int(binary.LittleEndian.Uint16(rest))
		if end-2 > MaxTitle*utf8.UTFMax || !utf8.Valid(rest[2:end]) {
			return malformed("text in its live code is invalid")
		}
		rest = rest[end:]
	}
	slots := SlotReader{rest: rest}
	for n := 0; len(slots.rest) > 0; n++ {
		if n == MaxSlots || len(slots.rest) < slotSize || len(slots.rest) < slots.size() {
			return malformed("a group of its live code is cut off, or there are too many")
		}
		slots.Next()
		if slots.ID == 0 || slots.Ends < 0 || len(slots.URL) == 0 || len(slots.URL) > maxCode || !bytes.HasPrefix(slots.URL, []byte("http")) || !SafeLocation(slots.URL) || !utf8.Valid(slots.Topic) {
			return malformed("a group of its live code is invalid")
		}
	}
	return nil
}

// LiveCode returns the link's live code; ok is false for other links.
func (r Record) LiveCode() (c LiveCode, ok bool) {
	if r.Kind() != KindLive {
		return c, false
	}
	c.body = r.section(sectionLive)
	return c, c.body != nil
}

// Keep returns how long a visitor keeps seeing the same group.
func (c LiveCode) Keep() time.Duration { return time.Duration(c.body[0]) * 24 * time.Hour }

// texts returns the texts in the head, and the rest of the body.
func (c LiveCode) texts() (texts [numLiveTexts][]byte, rest []byte) {
	rest = c.body[1:]
	for i := range texts {
		end := 2 + int(binary.LittleEndian.Uint16(rest))
		texts[i], rest = rest[2:end], rest[end:]
	}
	return texts, rest
}

// Texts returns the title of the page and the notice above the code.
func (c LiveCode) Texts() (title, notice []byte) {
	texts, _ := c.texts()
	return texts[liveTitle], texts[liveNotice]
}

// Next returns the slug that a closed live code leads to, and the text of the page that
// does.
func (c LiveCode) Next() (slug, farewell []byte) {
	texts, _ := c.texts()
	return texts[liveNext], texts[liveFarewell]
}

// PassKey returns the key that passes are signed with; empty: no pass is
// needed.
func (c LiveCode) PassKey() []byte {
	texts, _ := c.texts()
	return texts[livePassKey]
}

// Slots returns a reader of the groups.
func (c LiveCode) Slots() SlotReader {
	_, rest := c.texts()
	return SlotReader{rest: rest}
}

func (s *SlotReader) size() int {
	return slotSize + int(s.rest[32]) + int(binary.LittleEndian.Uint16(s.rest[33:]))
}

// Next reads the next group; it returns false when there is none.
func (s *SlotReader) Next() bool {
	if len(s.rest) == 0 {
		return false
	}
	le, b, end := binary.LittleEndian, s.rest, s.size()
	s.ID, s.Size, s.Members = le.Uint32(b), le.Uint32(b[4:]), le.Uint32(b[8:])
	s.Counted, s.Since, s.Daily, s.Ends = le.Uint32(b[12:]), le.Uint32(b[16:]), le.Uint32(b[20:]), int64(le.Uint64(b[24:]))
	url := slotSize + int(b[32])
	s.Topic, s.URL, s.rest = b[slotSize:url], b[url:end], b[end:]
	return true
}

func (r Record) liveFields() *LiveFields {
	c, ok := r.LiveCode()
	if !ok {
		return nil
	}
	texts, _ := c.texts()
	f := &LiveFields{
		Title: string(texts[liveTitle]), Notice: string(texts[liveNotice]), Next: string(texts[liveNext]), Farewell: string(texts[liveFarewell]),
		PassKey: string(texts[livePassKey]), Keep: int(c.body[0]), FormerTopics: r.formerTopics(),
	}
	for s := c.Slots(); s.Next(); {
		f.Slots = append(f.Slots, SlotFields{s.ID, s.Size, s.Members, s.Counted, s.Since, s.Daily, s.Ends, string(s.Topic), string(s.URL)})
	}
	return f
}

// Places of groups and reports about them are leased like a link's visits, under names
// that begin with the link's key:
//
//	link's key, 0x00, id "." counted   the group's places, counted from then on
//	link's key, 0x00, id "d" day       those of one day, counted from 1970-01-01 where the
//	                                   domain is
//	link's key, 0x00, id "!" CRC-32C   reports that one cannot get in by a code, the
//	                                   checksum being that of its URL
//
// Numbers are decimal. Changing this breaks compatibility.

// SlotReports is how many reports about a code are counted: the last one notifies
// staff.
const SlotReports = 3

// AppendPlaces appends the suffix under which a group's places are leased to the
// link's key.
func AppendPlaces(key []byte, id, counted uint32) []byte {
	return appendSlotKey(key, id, '.', counted)
}

// AppendDaily appends the suffix under which a group's places of one day are
// leased.
func AppendDaily(key []byte, id, day uint32) []byte { return appendSlotKey(key, id, 'd', day) }

// AppendReports appends the suffix under which reports about a group's code are
// leased.
func AppendReports(key []byte, id uint32, url []byte) []byte {
	return appendSlotKey(key, id, '!', crc32.Checksum(url, castagnoli))
}

func appendSlotKey(key []byte, id uint32, mark byte, number uint32) []byte {
	key = strconv.AppendUint(append(key, 0), uint64(id), 10)
	return strconv.AppendUint(append(key, mark), uint64(number), 10)
}

// CutSlot splits the name of a lease into the link's key and the suffix, which is empty
// for the link's visits. Limits of filters have names like places of a day: a zero byte and FILTER.HASH.PLACE.SECONDS
// instead of the link's key, the limit instead of the group, and the number of the period.
func CutSlot(name []byte) (key, slot []byte) {
	if first := bytes.IndexByte(name, 0); first >= 0 {
		if second := bytes.IndexByte(name[first+1:], 0); second >= 0 {
			return name[:first+1+second], name[first+1+second:]
		}
	}
	return name, nil
}
