package rules

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"
)

// reader reads a YAML document and collects its errors.
type reader struct {
	source *source
	errs   []error
}

func (r *reader) failAt(p place, format string, args ...any) {
	if len(r.errs) < maxErrors {
		r.errs = append(r.errs, r.source.errorAt(p, format, args...))
	}
}

func (r *reader) fail(n *yaml.Node, format string, args ...any) {
	r.failAt(place{n.Line, n.Column}, format, args...)
}

func (r *reader) err() error { return errors.Join(r.errs...) }

// yamlLine finds the line in an error of yaml.v3, which reports it only in the text.
var yamlLine = regexp.MustCompile(`^yaml: (?:line (\d+): )?(.*)$`)

// document returns the root of the only document in text.
func (r *reader) document(text string) *yaml.Node {
	text, quoted := quoteConditions(text)
	decoder := yaml.NewDecoder(strings.NewReader(text))
	var root, second yaml.Node
	err := decoder.Decode(&root)
	if err == nil {
		if err = decoder.Decode(&second); err == nil {
			r.fail(&second, "a rule set is one YAML document; a second begins here")
			return nil
		}
	} else if errors.Is(err, io.EOF) {
		r.failAt(place{1, 1}, "the rule set is empty")
		return nil
	}
	if !errors.Is(err, io.EOF) {
		line, message := 1, err.Error()
		if m := yamlLine.FindStringSubmatch(message); m != nil {
			message = m[2]
			if n, err := strconv.Atoi(m[1]); err == nil {
				line = min(max(n, 1), len(r.source.lines))
			}
		}
		if r.wantsQuotes(line) {
			return nil
		}
		first := slices.IndexFunc(r.source.lines[line-1], func(c rune) bool { return c != ' ' })
		r.failAt(place{line, max(first, 0) + 1}, "not YAML: %s", message)
		return nil
	}
	unquote(&root, quoted)
	return root.Content[0]
}

// wantsQuotes reports a condition in braces, near the line of a YAML error, whose first
// character has another meaning in YAML.
func (r *reader) wantsQuotes(line int) bool {
	for at := max(line-2, 0); at < min(line+1, len(r.source.lines)); at++ {
		text := string(r.source.lines[at])
		if m := whenInBraces.FindStringSubmatchIndex(text); m != nil {
			r.failAt(place{at + 1, utf8.RuneCountInString(text[:m[2]]) + 1},
				"a condition that begins with %s must be enclosed in quotation marks: when: '…'", text[m[2]:m[3]])
			return true
		}
	}
	return false
}

const (
	addHint = "write then: pass and add: {utm_source: wechat}"
	appHint = "write then: route and to: myapp://item/{slug}"
)

// otherFields says what to write for fields that rules have elsewhere.
var otherFields = map[string]string{
	"redirect": "write then: route, and to: with the URL", "url": "write then: route, and to: with the URL",
	"if": "write when:", "condition": "write when:", "action": "write then:", "block": "write then: deny", "message": "write reason:",
	"code": "write status:", "status_code": "write status:", "header": "write headers: {X-Name: value}",
	"retry_after": "write headers: {Retry-After: 1800}, in seconds", "permanent": "write status: 301",
	"utm": addHint, "query": addHint, "params": addHint, "append": addHint,
	"app": appHint, "deep_link": appHint, "deeplink": appHint, "open": appHint,
}

// field is what to do with the value of one key of a mapping.
type field func(value *yaml.Node)

// mapping hands each value of a mapping to its field and refuses other keys.
// It reports whether n is a mapping.
func (r *reader) mapping(n *yaml.Node, what string, fields map[string]field) bool {
	if n.Kind != yaml.MappingNode {
		r.fail(n, "%s is %s; it must have fields: %s", what, describe(n), strings.Join(keys(fields), ", "))
		return false
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		use, known := fields[key.Value]
		switch {
		case key.Kind != yaml.ScalarNode:
			r.fail(key, "a field's name must be a string")
		case !known:
			hint := didYouMean(key.Value, keys(fields))
			if write := otherFields[key.Value]; write != "" && what == "a rule" {
				hint = "; " + write
			}
			r.fail(key, "%s has no field %q%s", what, key.Value, hint)
		case seen[key.Value]:
			r.fail(key, "field %q appears twice", key.Value)
		case value.Kind == yaml.AliasNode:
			r.fail(value, "YAML aliases are not supported")
		case value.Kind == yaml.ScalarNode && value.Tag == "!!null":
			r.fail(key, "field %q is empty", key.Value)
		default:
			use(value)
		}
		seen[key.Value] = true
	}
	return true
}

// entries hands each key and value of a mapping with keys of its own to use.
func (r *reader) entries(n *yaml.Node, what string, use func(key, value *yaml.Node)) {
	if n.Kind != yaml.MappingNode {
		r.fail(n, "%s is %s; it must have fields", what, describe(n))
		return
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		switch {
		case key.Kind != yaml.ScalarNode:
			r.fail(key, "a field's name must be a string")
		case seen[key.Value]:
			r.fail(key, "field %q appears twice", key.Value)
		case value.Kind == yaml.AliasNode:
			r.fail(value, "YAML aliases are not supported")
		default:
			use(key, value)
		}
		seen[key.Value] = true
	}
}

// list hands each item of a list to use.
func (r *reader) list(n *yaml.Node, what string, limit int, use func(item *yaml.Node)) {
	if n.Kind != yaml.SequenceNode {
		r.fail(n, "%s is %s; it must be a list", what, describe(n))
		return
	}
	if len(n.Content) > limit {
		r.fail(n.Content[limit], "%s: more than %d", what, limit)
		return
	}
	for _, item := range n.Content {
		if item.Kind == yaml.AliasNode {
			r.fail(item, "YAML aliases are not supported")
			continue
		}
		use(item)
	}
}

// text returns a field's text, of at most limit bytes.
func (r *reader) text(n *yaml.Node, what string, limit int) string {
	if n.Kind != yaml.ScalarNode || n.Tag != "!!str" {
		r.fail(n, "%s is %s; it must be a string (put it in quotation marks)", what, describe(n))
		return ""
	}
	if len(n.Value) > limit {
		r.fail(n, "%s is %d bytes long; the limit is %d", what, len(n.Value), limit)
		return ""
	}
	return n.Value
}

// integer returns a field's number, from low to high.
func (r *reader) integer(n *yaml.Node, what string, low, high int64) int64 {
	var v int64
	if n.Kind != yaml.ScalarNode || n.Tag != "!!int" || n.Decode(&v) != nil {
		r.fail(n, "%s is %s; it must be a whole number", what, describe(n))
		return low
	}
	if v < low || v > high {
		r.fail(n, "%s is %d; it must be from %d to %d", what, v, low, high)
		return low
	}
	return v
}

// boolean returns a field's bool.
func (r *reader) boolean(n *yaml.Node, what string) bool {
	var v bool
	if n.Kind != yaml.ScalarNode || n.Tag != "!!bool" || n.Decode(&v) != nil {
		r.fail(n, "%s is %s; it must be true or false", what, describe(n))
	}
	return v
}

// choice returns the index of a field's value among the allowed words, or -1.
func (r *reader) choice(n *yaml.Node, what string, words ...string) int {
	if n.Kind == yaml.ScalarNode {
		if i := slices.Index(words, n.Value); i >= 0 {
			return i
		}
	}
	r.fail(n, "%s is %s; it must be %s%s", what, describe(n), alternatives(words), didYouMean(n.Value, words))
	return -1
}

// describe names a node's kind or short value for a message.
func describe(n *yaml.Node) string {
	switch n.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	case yaml.AliasNode:
		return "an alias"
	}
	if len(n.Value) > 40 {
		return "a long string"
	}
	return strconv.Quote(n.Value)
}

// alternatives joins words as "a, b or c".
func alternatives(words []string) string {
	if len(words) == 1 {
		return words[0]
	}
	return strings.Join(words[:len(words)-1], ", ") + " or " + words[len(words)-1]
}

func keys[V any](m map[string]V) []string {
	names := make([]string, 0, len(m))
	for name := range m {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}
