// Package charset detects the encoding of a text file. Text that is not UTF-8 is
// decoded in each of the encodings that spreadsheets save in, and the most likely
// result wins. If two are about equally likely, detection fails. The package must
// know nothing of links.
package charset

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/transform"
)

// MaxGrowth is how many bytes of UTF-8 one byte of another encoding becomes at most.
const MaxGrowth = 3

// Encoding is a character encoding. The zero Encoding is UTF-8.
type Encoding struct {
	name  string
	table encoding.Encoding
	// rare is how much less likely the encoding is than the usual ones, in nats.
	rare float64
}

// UTF8 is the encoding UTF-8, which needs no decoding.
var UTF8 = Encoding{}

// legacy are the encodings that are tried when a text is not UTF-8: those of
// Windows, then those of older systems.
var legacy = []Encoding{
	{"GB18030", simplifiedchinese.GB18030, 0},
	{"Big5", traditionalchinese.Big5, 0},
	{"Shift_JIS", japanese.ShiftJIS, 0},
	{"Windows-1252", charmap.Windows1252, 0},
	{"EUC-KR", korean.EUCKR, 5},
	{"Windows-1251", charmap.Windows1251, 4},
	{"Windows-1250", charmap.Windows1250, 7},
	{"EUC-JP", japanese.EUCJP, 7},
	{"Macintosh", charmap.Macintosh, 3},
	{"IBM850", charmap.CodePage850, 7},
}

// String returns the encoding's name.
func (e Encoding) String() string {
	if e.table == nil {
		return "UTF-8"
	}
	return e.name
}

// aliases maps other names of encodings, in normal form.
var aliases = map[string]string{
	"gbk":        "gb18030",
	"gb2312":     "gb18030",
	"cp936":      "gb18030",
	"windows936": "gb18030",
	"cp950":      "big5",
	"big5hkscs":  "big5",
	"sjis":       "shiftjis",
	"cp932":      "shiftjis",
	"windows31j": "shiftjis",
	"latin1":     "windows1252",
	"iso88591":   "windows1252",
	"cp1252":     "windows1252",
	"ansi":       "windows1252",
	"cp949":      "euckr",
	"uhc":        "euckr",
	"cp1251":     "windows1251",
	"cp1250":     "windows1250",
	"macroman":   "macintosh",
	"mac":        "macintosh",
	"cp850":      "ibm850",
}

func normal(name string) string {
	return strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name))
}

// Names lists the encodings.
func Names() []string {
	names := []string{UTF8.String()}
	for _, e := range legacy {
		names = append(names, e.name)
	}
	return names
}

// Named returns the encoding of a name, in any case and with the usual aliases.
func Named(name string) (Encoding, error) {
	want := normal(name)
	if other, ok := aliases[want]; ok {
		want = other
	}
	if want == "utf8" {
		return UTF8, nil
	}
	for _, e := range legacy {
		if normal(e.name) == want {
			return e, nil
		}
	}
	return UTF8, fmt.Errorf("encoding %q is unknown; choose from %s", name, strings.Join(Names(), ", "))
}

// Decode returns a line in UTF-8. A file may mix lines in UTF-8 and in its
// encoding. A line that is valid in neither is returned unchanged, and ok is
// false.
func (e Encoding) Decode(line []byte) (text []byte, ok bool) { return e.DecodeInto(nil, line) }

// DecodeInto is Decode that overwrites a buffer instead of allocating one, if its capacity is enough. MaxGrowth times
// the line's length always is.
func (e Encoding) DecodeInto(buffer, line []byte) (text []byte, ok bool) {
	valid := utf8.Valid(line)
	if e.table == nil || IsASCII(line) {
		return line, valid
	}
	decoded, sound := e.decode(buffer, line)
	switch {
	case valid && (!sound || cost(string(line)) <= cost(string(decoded))):
		return line, true
	case !sound:
		return line, false
	}
	return decoded, true
}

// decode decodes a line that is not UTF-8. sound reports that all bytes are
// valid in the encoding.
func (e Encoding) decode(buffer, line []byte) (text []byte, sound bool) {
	text, _, err := transform.Append(e.table.NewDecoder(), buffer[:0], line)
	return text, err == nil && !bytes.ContainsRune(text, utf8.RuneError)
}

// IsASCII reports whether a text is the same in all encodings.
func IsASCII(b []byte) bool {
	for _, c := range b {
		if c >= utf8.RuneSelf {
			return false
		}
	}
	return true
}
