package exchange

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"suodi/control/lib/shape"
)

// maxDocument is the largest file that has to be read as a whole, in bytes.
const maxDocument = 2 << 20

// listed is a source of records that have been read already.
type listed struct{ records []Record }

func (l *listed) next() (Record, error) {
	if len(l.records) == 0 {
		return Record{}, io.EOF
	}
	first := l.records[0]
	l.records = l.records[1:]
	return first, nil
}

// openDocument returns the redirects of netlify.toml or firebase.json.
func openDocument(format Format, file io.Reader) (source, error) {
	text, err := io.ReadAll(io.LimitReader(file, maxDocument+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxDocument {
		return nil, fmt.Errorf("a file in format %s may have %d MiB; split it", format, maxDocument>>20)
	}
	read := readFirebase
	if format == NetlifyTOML {
		read = readNetlifyTOML
	}
	records, err := read(text)
	if err == nil && len(records) == 0 {
		err = errors.New("the file has no redirects")
	}
	return &listed{records}, err
}

var (
	firebaseHosting = regexp.MustCompile(`"hosting"\s*:\s*[{\[]`)
	tomlRedirect    = regexp.MustCompile(`(?m)^[ \t]*\[\[[ \t]*redirects[ \t]*\]\]`)
)

// readFirebase returns the redirects of a file's only site that has any.
func readFirebase(text []byte) (records []Record, err error) {
	if err := shape.CheckJSON(text, maxDocument/8); err != nil {
		return nil, fmt.Errorf("the file %w", err)
	}
	var file struct{ Hosting json.RawMessage }
	if err := json.Unmarshal(text, &file); err != nil {
		return nil, fmt.Errorf("the file is not valid JSON: %w", err)
	}
	if isObject(file.Hosting) {
		file.Hosting = slices.Concat([]byte("["), file.Hosting, []byte("]"))
	}
	var sites []struct{ Redirects []json.RawMessage }
	if json.Unmarshal(file.Hosting, &sites) != nil {
		return nil, errors.New(`the file has no "hosting" with a list of "redirects"`)
	}
	for _, site := range sites {
		if len(records) > 0 && len(site.Redirects) > 0 {
			return nil, errors.New("the file has redirects of several sites; import a file for each")
		}
		for i, redirect := range site.Redirects {
			records = append(records, Record{Number: uint64(i + 1), data: redirect})
		}
	}
	return records, nil
}

// netlifyRedirect is one of netlify.toml.
type netlifyRedirect struct {
	From, To   string
	Status     int
	Force      bool
	Query      map[string]string
	Conditions map[string]any
}

// readNetlifyTOML returns the redirects as the lines of _redirects that say the same.
func readNetlifyTOML(text []byte) (records []Record, err error) {
	var file struct{ Redirects []netlifyRedirect }
	if err := toml.Unmarshal(text, &file); err != nil {
		if wrong, hasPlace := errors.AsType[*toml.DecodeError](err); hasPlace {
			line, _ := wrong.Position()
			return nil, fmt.Errorf("the file is not valid TOML at line %d: %.200s", line, err.Error())
		}
		return nil, fmt.Errorf("the file is not valid TOML: %.200s", err.Error())
	}
	headers := tomlRedirect.FindAllIndex(text, -1)
	line, counted := 1, 0
	for i, redirect := range file.Redirects {
		if len(headers) == len(file.Redirects) {
			line += bytes.Count(text[counted:headers[i][0]], []byte("\n"))
			counted = headers[i][0]
		} else {
			line = i + 1
		}
		records = append(records, redirect.record(uint64(line)))
	}
	return records, nil
}

func (n netlifyRedirect) record(line uint64) Record {
	if n.From == "" || n.To == "" {
		return Record{Number: line, err: errNoRule}
	}
	words := []string{n.From}
	for _, name := range slices.Sorted(maps.Keys(n.Query)) {
		words = append(words, name+"="+n.Query[name])
	}
	status := fmt.Sprint(cmp.Or(n.Status, http.StatusMovedPermanently))
	if n.Force {
		status += "!"
	}
	words = append(words, n.To, status)
	for _, name := range slices.Sorted(maps.Keys(n.Conditions)) {
		words = append(words, fmt.Sprint(name, "=", n.Conditions[name]))
	}
	for i, word := range words {
		words[i] = strings.Join(strings.Fields(word), "%20")
	}
	return Record{Number: line, data: []byte(strings.Join(words, " "))}
}
