package exchange

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"suodi/control/protocol/link"
)

// nativeLink is a line of NDJSON: a link with all its fields. Read-only fields
// of the API are ignored.
type nativeLink struct {
	*link.Link
	ShortURL    string `json:"short_url,omitempty"`
	URLHost     string `json:"url_host,omitempty"`
	MixedScript bool   `json:"mixed_script,omitempty"`
	Warnings    any    `json:"warnings,omitempty"`
	LooksLike   any    `json:"looks_like,omitempty"`
	Reach       any    `json:"reach,omitempty"`
	Dead        any    `json:"dead,omitempty"`
	// VisitsLeft is the unused part of the link's quota in the exporting cluster,
	// if visits were used.
	VisitsLeft *uint64 `json:"visits_left,omitempty"`
	// Hash is the password's hash, if the exporting user may have it.
	Hash string `json:"password_hash,omitempty"`
	// Password is only read, from files that are not exports.
	Password any `json:"password,omitempty"`
}

// nativeRow is a line that is read. Its times and state may be in any notation.
type nativeRow struct {
	nativeLink
	State     writtenText `json:"state"`
	CreatedAt writtenText `json:"created_at"`
	UpdatedAt writtenText `json:"updated_at"`
	NotBefore writtenText `json:"not_before"`
	NotAfter  writtenText `json:"not_after"`
}

// writtenText is the unparsed text of a JSON string or number; "" for null.
type writtenText string

// UnmarshalJSON accepts a string, a number or null.
func (t *writtenText) UnmarshalJSON(data []byte) error {
	if len(data) > 0 && data[0] == '"' {
		return json.Unmarshal(data, (*string)(t))
	}
	var n json.Number
	err := json.Unmarshal(data, &n)
	*t = writtenText(n)
	return err
}

func parseNative(row *Row, data []byte) error {
	if parsePlain(&row.Link, data) {
		return nil
	}
	native := nativeRow{nativeLink: nativeLink{Link: &row.Link}}
	if err := json.Unmarshal(data, &native); err != nil {
		if err = unmarshalRespelled(data, &native, err); err != nil {
			return jsonError(err)
		}
	}
	row.left = native.VisitsLeft
	if native.State != "" {
		name := strings.ToLower(narrow(strings.TrimSpace(string(native.State))))
		if err := row.Link.State.UnmarshalText([]byte(name)); err != nil {
			return jsonError(err)
		}
	}
	for _, at := range []struct {
		field string
		text  writtenText
	}{{"created_at", native.CreatedAt}, {"updated_at", native.UpdatedAt}, {"not_before", native.NotBefore}, {"not_after", native.NotAfter}} {
		if at.text != "" {
			row.times = append(row.times, writtenTime{column{name: at.field, field: at.field}, string(at.text)})
		}
	}
	switch {
	case native.Hash != "":
		if _, err := link.ParsePasswordHash(native.Hash); err != nil {
			return link.Refuse("password_hash", "", "is not a valid Argon2id hash", "export again with passwords")
		}
		row.Link.PasswordHash = native.Hash
	case row.Link.HasPassword:
		protected(row, "has_password", "true")
	case !slices.Contains([]any{nil, "", false}, native.Password):
		protected(row, "password", "yes")
	}
	return loseUnknown(row, data)
}

// nativeNames are the field names of a line.
var nativeNames = fieldNames(reflect.TypeFor[nativeLink]())

func fieldNames(t reflect.Type) map[string]bool {
	names := map[string]bool{}
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case f.Anonymous && f.Type.Kind() == reflect.Pointer:
			for inner := range fieldNames(f.Type.Elem()) {
				names[inner] = true
			}
		case name != "" && name != "-":
			names[name] = true
		}
	}
	return names
}

// loseUnknown notes names of an object that are not fields of links.
func loseUnknown(row *Row, data []byte) error {
	names, err := topNames(data)
	for _, name := range names {
		if !nativeNames[name] {
			row.lose(name, "is not a field of a link")
		}
	}
	return err
}

// topNames returns the top-level names of a valid JSON object without decoding
// values.
func topNames(data []byte) (names []string, err error) {
	depth, key := 0, false
	for i := 0; i < len(data); i++ {
		switch data[i] {
		case '{', '[':
			depth++
			key = depth == 1
		case '}', ']':
			depth--
		case ',':
			key = depth == 1
		case '"':
			end := i + 1
			plain := true
			for end < len(data) && data[end] != '"' {
				if data[end] == '\\' {
					end++
					plain = false
				}
				end++
			}
			if key {
				key = false
				name := ""
				if plain {
					name = string(data[i+1 : end])
				} else if err := json.Unmarshal(data[i:end+1], &name); err != nil {
					return nil, err
				}
				names = append(names, name)
			}
			i = end
		}
	}
	return names, nil
}

// jsonError explains an error of decoding a row of JSON.
func jsonError(err error) error {
	var wrong *json.UnmarshalTypeError
	var syntax *json.SyntaxError
	var field *link.FieldError
	switch {
	case errors.As(err, &field):
		return field
	case errors.As(err, &wrong) && wrong.Field == "":
		return fmt.Errorf("has the JSON type %s; it must be an object", wrong.Value)
	case errors.As(err, &wrong):
		return typeError(wrong)
	case errors.As(err, &syntax):
		return fmt.Errorf("is not a JSON object: %w (at byte %d)", err, syntax.Offset)
	}
	return fmt.Errorf("is not a link: %w", err)
}

// typeError explains a value of the wrong type.
func typeError(wrong *json.UnmarshalTypeError) error {
	name := strings.TrimPrefix(strings.TrimPrefix(wrong.Field, "nativeLink."), "Link.")
	kind, number, _ := strings.Cut(wrong.Value, " ")
	want := "write " + map[reflect.Kind]string{
		reflect.String: "text in quotes", reflect.Bool: "true or false", reflect.Slice: "a list in [ ]", reflect.Struct: "an object in { }", reflect.Pointer: "an object in { }",
	}[wrong.Type.Kind()]
	switch wrong.Type.Kind() {
	case reflect.Int, reflect.Int64, reflect.Uint64, reflect.Uint32, reflect.Uint16, reflect.Uint8:
		if number != "" {
			return link.Refuse(name, number, "is too large or not a whole number", "write a whole number up to "+strconv.FormatUint(math.MaxInt64, 10))
		}
		want = "write a whole number"
	}
	return &link.FieldError{Field: name, Reason: "has the JSON type " + kind, Hint: want}
}

// startsArray reports whether a file is one JSON array, or an object with one,
// not one object per line.
func startsArray(head []byte) bool {
	head = bytes.TrimSpace(head)
	if len(head) == 0 || head[0] == '[' {
		return true
	}
	line, _, _ := bytes.Cut(head, []byte("\n"))
	if !json.Valid(line) {
		return true
	}
	names, err := topNames(line)
	if err != nil {
		return true
	}
	for _, name := range names {
		if name == "links" {
			return true
		}
	}
	return false
}
