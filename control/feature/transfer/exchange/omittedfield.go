package exchange

import (
	"reflect"
	"slices"
	"strings"

	"suodi/control/protocol/link"
)

// OmittedField is a field that a format has no place for, and the number of
// links that have it.
type OmittedField struct {
	Name  string
	Links uint64
}

// Links are exported without unsupported optionalFields, but not without essentialFields, most
// of which unsupportedReason names. Every format has the fields in everywhere.
var (
	optionalFields  = fieldsInDoubt(func(f link.Field) bool { return f.Need != link.Essential })
	essentialFields = fieldsInDoubt(func(f link.Field) bool { return f.Need == link.Essential })
)

// everywhere are the fields that every format has. Aliases are exported as
// separate links.
var everywhere = []string{"domain", "slug", "url", "aliases"}

func fieldsInDoubt(wanted func(link.Field) bool) []link.Field {
	return slices.DeleteFunc(slices.Clone(link.Fields), func(f link.Field) bool {
		return f.Set == link.SetNever || slices.Contains(everywhere, f.Name) || !wanted(f)
	})
}

// heldFields are the optional fields that the formats of other services support.
var heldFields = map[Format][]string{
	ShlinkCSV:     {"title", "tags"},
	YOURLSCSV:     {"title"},
	BitlyCSV:      {"title", "tags", "campaign"},
	DubCSV:        {"tags"},
	CloudflareCSV: {"status", "forward"},
	NetlifyRules:  {"status"},
}

// tagSeparators separate tags, which therefore cannot contain them.
var tagSeparators = map[Format]string{ShlinkCSV: "|", BitlyCSV: ", ", DubCSV: ", "}

// omitFields counts the fields of a link that the format has no place for.
func (w *Writer) omitFields(l *link.Link) {
	if w.omitted.Fields == nil {
		w.omitted.Fields = make([]OmittedField, len(optionalFields))
	}
	for i := range optionalFields {
		if f := &optionalFields[i]; !w.holdsField(l, f.Name) && isSet(l, f) {
			w.omitted.Fields[i].Name = f.Name
			w.omitted.Fields[i].Links++
		}
	}
}

// holdsField reports whether the format can represent a field of a link.
func (w *Writer) holdsField(l *link.Link, name string) bool {
	if name == "tags" && slices.ContainsFunc(l.Tags, func(tag string) bool { return strings.Contains(tag, strings.TrimSpace(tagSeparators[w.format])) }) {
		return false
	}
	if name == "status" && w.format == NetlifyRules && netlifyStatus[l.Status] != 0 {
		return false
	}
	return slices.Contains(heldFields[w.format], name)
}

// usual is a link with default values.
var usual = func() *link.Link {
	l := &link.Link{Domain: "go.example.com", Slug: "a", URL: "https://example.org/"}
	if wrong := l.Normalize(link.DestinationPolicy{}); len(wrong) > 0 { // a bug
		panic(wrong)
	}
	return l
}()

// isSet reports whether a field of a link differs from the default.
func isSet(l *link.Link, f *link.Field) bool {
	value := reflect.ValueOf(f.In(l)).Elem()
	if value.IsZero() || value.Kind() == reflect.Slice && value.Len() == 0 {
		return false
	}
	return !reflect.DeepEqual(value.Interface(), reflect.ValueOf(f.In(usual)).Elem().Interface())
}
