package safety

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"maps"
	"slices"
	"sync"
)

// Types of parts. Changing these breaks compatibility.
const (
	PartHosts    = 'h'
	PartNetworks = 'n'
	PartWords    = 'w'
	partURLs     = 'u'
)

// Part names a part of a list by its type and number.
type Part [2]byte

// ErrMalformedPart is returned for bytes that are not a valid part of a list.
var ErrMalformedPart = errors.New("no part of a block list")

// textPart returns the part that a host is in, or another text of a type.
func textPart(kind byte, host string) Part {
	h := uint32(2166136261)
	for i := range len(host) {
		h = (h ^ uint32(host[i])) * 16777619
	}
	return Part{kind, byte(h)}
}

// Parts returns the entries of a list in parts, without empty ones.
func (l *List) Parts() map[Part][]byte {
	urls := slices.Clone(l.URLs)
	slices.SortFunc(urls, func(a, b [sha256.Size]byte) int { return bytes.Compare(a[:], b[:]) })
	parts, kind := map[Part][]byte{}, cmp.Or(l.Type, PartHosts)
	var texts [256][]string
	for _, host := range l.Hosts {
		number := textPart(kind, host)[1]
		texts[number] = append(texts[number], host)
	}
	var contents [len(texts)][]byte
	var sorting sync.WaitGroup // which takes longest, of a million
	for number, part := range texts {
		sorting.Go(func() {
			slices.Sort(part)
			for _, host := range slices.Compact(part) {
				contents[number] = append(append(contents[number], host...), '\n')
			}
		})
	}
	sorting.Wait()
	for number, content := range contents {
		if content != nil {
			parts[Part{kind, byte(number)}] = content
		}
	}
	for _, url := range slices.Compact(urls) {
		p := Part{partURLs, url[0]}
		parts[p] = append(parts[p], url[:]...)
	}
	return parts
}

// Count returns how many different hosts and URLs the list has.
func (l *List) Count() (hosts, urls uint64) { return CountParts(l.Parts()) }

// CountParts returns how many hosts and URLs parts have.
func CountParts(parts map[Part][]byte) (hosts, urls uint64) {
	for part, content := range parts {
		if part.OfHosts() {
			hosts += uint64(bytes.Count(content, []byte{'\n'}))
		} else {
			urls += uint64(len(content) / sha256.Size)
		}
	}
	return hosts, urls
}

// Digest is a hash of the entries of a list, from parts that are added in order. Two lists with the same
// entries have the same.
type Digest struct{ hash.Hash }

// NewDigest returns the digest of no parts.
func NewDigest() Digest { return Digest{sha256.New()} }

// Add adds a part.
func (d Digest) Add(part Part, content []byte) {
	_, _ = fmt.Fprintf(d, "%s%d:%s", part[:], len(content), content) // never fails
}

func (d Digest) String() string { return hex.EncodeToString(d.Sum(nil)) }

// Digest returns the digest of the list.
func (l *List) Digest() string {
	d, parts := NewDigest(), l.Parts()
	for _, part := range slices.SortedFunc(maps.Keys(parts), func(x, y Part) int { return bytes.Compare(x[:], y[:]) }) {
		d.Add(part, parts[part])
	}
	return d.String()
}

// eachEntry calls host or url with every entry of a part. It fails with
// ErrMalformedPart before the first call.
func eachEntry(part Part, content []byte, host func([]byte), url func([]byte)) error {
	if err := CheckPart(part, content); err != nil {
		return err
	}
	for len(content) > 0 {
		if part[0] == partURLs {
			url(content[:sha256.Size])
			content = content[sha256.Size:]
			continue
		}
		end := bytes.IndexByte(content, '\n')
		host(content[:end])
		content = content[end+1:]
	}
	return nil
}

// EachEntry calls yield with every entry of a part: a host, or the hash of a URL. It
// fails with ErrMalformedPart before the first call.
func EachEntry(part Part, content []byte, yield func(entry []byte)) error {
	return eachEntry(part, content, yield, yield)
}

// CheckPart checks the format of a part, except for the order of its entries.
func CheckPart(part Part, content []byte) error {
	bad := func(format string, args ...any) error {
		return fmt.Errorf("%w: %s", ErrMalformedPart, fmt.Sprintf(format, args...))
	}
	switch part[0] {
	case partURLs:
		if len(content)%sha256.Size != 0 {
			return bad("%d bytes of hashes", len(content))
		}
		for at := 0; at < len(content); at += sha256.Size {
			if content[at] != part[1] {
				return bad("a hash of part %#x", content[at])
			}
		}
	case PartHosts, PartNetworks, PartWords:
		if len(content) > 0 && content[len(content)-1] != '\n' {
			return bad("a host is cut off")
		}
		for line := range bytes.Lines(content) {
			host := line[:len(line)-1]
			if len(host) == 0 || len(host) > maxHost || textPart(part[0], string(host)) != part {
				return bad("host %.40q", host)
			}
		}
	default:
		return bad("it holds %q", part[0])
	}
	return nil
}

// Merge returns a part with some entries added and others removed, and the change in the number of
// entries; add and remove are encoded like parts. It fails with ErrMalformedPart.
func Merge(part Part, content, add, remove []byte) (merged []byte, more int, err error) {
	var entries, without [][]byte
	take := func(to *[][]byte) func([]byte) { return func(entry []byte) { *to = append(*to, entry) } }
	err = errors.Join(
		eachEntry(part, content, take(&entries), take(&entries)), eachEntry(part, remove, take(&without), take(&without)),
	)
	had := len(entries)
	if err = errors.Join(err, eachEntry(part, add, take(&entries), take(&entries))); err != nil {
		return nil, 0, err
	}
	slices.SortFunc(entries, bytes.Compare)
	slices.SortFunc(without, bytes.Compare)
	entries = slices.DeleteFunc(slices.CompactFunc(entries, bytes.Equal), func(entry []byte) bool {
		_, found := slices.BinarySearchFunc(without, entry, bytes.Compare)
		return found
	})
	for _, entry := range entries {
		if merged = append(merged, entry...); part.OfHosts() {
			merged = append(merged, '\n')
		}
	}
	return merged, len(entries) - had, nil
}

// Diff returns the texts that a part gained and lost, encoded like parts: Merge takes them back.
func Diff(was, is []byte) (added, removed []byte) {
	old, now := slices.Collect(bytes.Lines(was)), slices.Collect(bytes.Lines(is))
	for len(old) > 0 || len(now) > 0 {
		switch {
		case len(now) == 0 || len(old) > 0 && bytes.Compare(old[0], now[0]) < 0:
			removed, old = append(removed, old[0]...), old[1:]
		case len(old) == 0 || bytes.Compare(old[0], now[0]) > 0:
			added, now = append(added, now[0]...), now[1:]
		default:
			old, now = old[1:], now[1:]
		}
	}
	return added, removed
}

// OfHosts reports whether the part holds hosts, or other texts, and not hashes of URLs.
func (p Part) OfHosts() bool { return p[0] != partURLs }
