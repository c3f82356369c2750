package safety

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"iter"
	"net/netip"
	"strings"

	"suodi/control/protocol/link"
)

const (
	// MaxEntries is the maximum number of entries of a list, and of all lists together.
	MaxEntries = 1_000_000
	// MaxLists is the maximum number of lists.
	MaxLists = 64
	// MaxText bounds the text of a list, in bytes.
	MaxText = 32 << 20
	// maxHost bounds a host, in bytes.
	maxHost = 253
	// maxWrong is how many bad lines are reported one by one.
	maxWrong = 10
	// maxLine bounds a line, in bytes.
	maxLine = 64 << 10
)

// List holds the entries of a block list, or of a named one: see package list.
type List struct {
	Hosts []string            // canonical
	URLs  [][sha256.Size]byte // hashes of canonical URLs
	Type  byte                // of the parts that Hosts belong to; 0: PartHosts
}

// LineError says what is wrong with one line of a list.
type LineError struct {
	Line   int // from 1
	Text   string
	Reason string
}

func (e *LineError) Error() string {
	return fmt.Sprintf("line %d: %.80q %s", e.Line, e.Text, e.Reason)
}

// ErrTooMany is returned for a list that has more than MaxEntries.
var ErrTooMany = fmt.Errorf("more than %d entries", MaxEntries)

// ParseList reads a list of one entry a line:
//
//	example.com             a host and its subdomains; also *.example.com and .example.com
//	0.0.0.0 example.com     the same in the format of hosts files, with one or more hosts
//	||example.com^          the same in the format of filter lists
//	https://example.com/x   a URL, stored as the hash of its canonical form
//	sha256:9f86d0…          that hash, 64 hexadecimal digits
//
// Comments, which begin with #, and lines that begin with ! are ignored, as are the names of the
// local machine in hosts files. All other lines are bad: they are skipped, the first of them are
// returned in wrong, and more is the number of the others. An error means that the list cannot be
// read.
func ParseList(r io.Reader) (list *List, wrong []*LineError, more int, err error) {
	text, err := io.ReadAll(io.LimitReader(r, MaxText+1))
	if err != nil {
		return nil, nil, 0, err
	}
	return ParseText(string(text))
}

// ParseText is ParseList for a text that is in memory.
func ParseText(text string) (list *List, wrong []*LineError, more int, err error) {
	list = &List{}
	wrong, more, err = list.Read(text, "#", list.add)
	if err != nil {
		return nil, nil, 0, err
	}
	return list, wrong, more, nil
}

// Lines is strings.Lines for a text whose lines may also end in a carriage return alone, as Excel for Mac writes them.
func Lines(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for rest := range strings.Lines(text) {
			for rest != "" {
				end := strings.IndexByte(rest, '\r') + 1
				if end == 0 || rest[end:] == "\n" {
					end = len(rest)
				}
				if !yield(rest[:end]) {
					return
				}
				rest = rest[end:]
			}
		}
	}
}

// Read calls add with each line of a text, without white space around it and without a comment, which begins with
// one of the signs; with none, only lines that begin with # and a space are comments. Add returns what is wrong with
// the line.
func (l *List) Read(all, signs string, add func(text string) (reason string)) (wrong []*LineError, more int, err error) {
	l.Hosts = make([]string, 0, min(max(strings.Count(all, "\n"), strings.Count(all, "\r")), MaxEntries)+1)
	n := 0
	for line := range Lines(all) {
		if n++; len(line) > maxLine {
			return nil, 0, fmt.Errorf("a line of more than %d bytes; write one entry per line", maxLine)
		}
		text := strings.TrimSpace(strings.TrimPrefix(line, "\ufeff"))
		if at := strings.IndexAny(text, signs); at >= 0 {
			text = strings.TrimSpace(text[:at])
		}
		if text == "" || text == "#" || strings.HasPrefix(text, "# ") || text[0] == '!' && signs != "" {
			continue
		}
		if reason := add(text); reason != "" {
			if len(wrong) < maxWrong {
				wrong = append(wrong, &LineError{Line: n, Text: text, Reason: reason})
			} else {
				more++
			}
		}
		if len(l.Hosts)+len(l.URLs) > MaxEntries || more > MaxEntries {
			return nil, 0, ErrTooMany
		}
	}
	return wrong, more, nil
}

// add adds the entries of a line, or returns what is wrong with it.
func (l *List) add(text string) (reason string) {
	switch digest, isHash := strings.CutPrefix(text, "sha256:"); {
	case isHash:
		var hash [sha256.Size]byte
		if n, err := hex.Decode(hash[:], []byte(digest[:min(len(digest), 2*sha256.Size)])); err != nil || n != len(hash) || len(digest) != 2*sha256.Size {
			return "is not a hash; write sha256: and 64 hexadecimal digits"
		}
		l.URLs = append(l.URLs, hash)
		return ""
	case strings.Contains(text, "://"):
		destination, err := link.ParseDestination(text, link.DestinationPolicy{})
		if err != nil {
			return "is not a valid destination"
		}
		l.URLs = append(l.URLs, sha256.Sum256([]byte(destination.URL)))
		return ""
	}
	return l.AddHosts(text)
}

// AddHosts adds the hosts of a line, or returns what is wrong with it.
func (l *List) AddHosts(text string) (reason string) {
	if isPlain(text) { // as nearly all are, in lists of up to a million
		l.Hosts = append(l.Hosts, text)
		return ""
	}
	names := strings.Fields(text)
	if _, err := netip.ParseAddr(names[0]); err == nil && len(names) > 1 {
		names = names[1:]
	} else if len(names) > 1 {
		return "is more than one word; write one entry per line"
	}
	for _, name := range names {
		if reason := l.addHost(name); reason != "" {
			return reason
		}
	}
	return ""
}

// isPlain reports whether a text is a canonical host that nothing needs to be found out about.
func isPlain(text string) bool {
	label, dots := 0, 0 // where the last label begins, and how many are before it
	for i := range len(text) {
		switch c := text[i]; {
		case c >= 'a' && c <= 'z' || c == '-' && i > label || c >= '0' && c <= '9':
		case c == '.' && i > label && i-label < 64:
			label, dots = i+1, dots+1
		default:
			return false
		}
	}
	return dots > 0 && len(text) <= maxHost && len(text) > label && len(text)-label < 64 && text[label] >= 'a' &&
		!strings.Contains(text, "xn--") && !ownName(text)
}

// addHost adds a host, or returns what is wrong with it.
func (l *List) addHost(name string) (reason string) {
	if rest, ok := strings.CutPrefix(name, "||"); ok {
		name = strings.TrimSuffix(rest, "^")
	}
	name = strings.TrimPrefix(strings.TrimPrefix(name, "*"), ".")
	if ownName(strings.ToLower(name)) {
		return ""
	}
	destination, err := link.ParseDestination("http://"+name+"/", link.DestinationPolicy{})
	if err != nil || strings.ContainsAny(name, "/?:") && !strings.HasPrefix(name, "[") {
		return "is not a host; write one like example.com"
	}
	if !strings.ContainsAny(string(destination.Host), ".:") {
		return "is a top-level name; write a host below it"
	}
	l.Hosts = append(l.Hosts, string(destination.Host))
	return ""
}

// ownName reports whether a name is one that hosts files use for the local machine.
func ownName(name string) bool {
	switch name {
	case "localhost", "localhost.localdomain", "local", "broadcasthost", "0.0.0.0":
		return true
	}
	return strings.HasPrefix(name, "ip6-")
}
