package exchange

import (
	"encoding/json"
	"reflect"
	"slices"

	"suodi/control/lib/shape"
	"suodi/control/protocol/link"
)

// moreFields are the settings of links without a column of their own in native
// CSV.
var moreFields = slices.DeleteFunc(slices.Clone(link.Fields), func(f link.Field) bool {
	return f.Set == link.SetNever || f.Export || slices.Contains(lastColumns, f.Name)
})

// moreOf returns them as a JSON object, with the visits left of the link's quota unless left
// is nil; "" for none.
func moreOf(l *link.Link, left *uint64) (string, error) {
	var more map[string]any
	for i := range moreFields {
		field := moreFields[i].In(l)
		value := reflect.ValueOf(field).Elem()
		if value.IsZero() || value.Kind() == reflect.Slice && value.Len() == 0 {
			continue
		}
		if more == nil {
			more = map[string]any{}
		}
		more[moreFields[i].Name] = field
	}
	if l.Quota != nil && !isPlainQuota(l.Quota) {
		if more == nil {
			more = map[string]any{}
		}
		more["quota"] = l.Quota
	}
	if left != nil {
		if more == nil {
			more = map[string]any{}
		}
		more["visits_left"], more["id"] = left, l.ID // identifies the quota's link
	}
	if more == nil {
		return "", nil
	}
	text, err := json.Marshal(more)
	return string(text), err
}

// isPlainQuota reports whether a quota is only a number of visits, which fits into
// its column.
func isPlainQuota(q *link.Quota) bool { return q.WhenUnsure == "" || q.WhenUnsure == "fallback" }

// setMore parses the column more.
func setMore(row *Row, name, value string) *link.FieldError {
	if shape.CheckJSON(value, shape.MaxValues) != nil {
		return link.Refuse(name, value, "is not a JSON object with link fields", "keep the exported value, or leave it empty")
	}
	read := struct {
		link.Link
		VisitsLeft *uint64 `json:"visits_left"`
	}{Link: row.Link}
	if err := json.Unmarshal([]byte(value), &read); err != nil {
		return link.Refuse(name, value, "is not a JSON object with link fields", "keep the exported value, or leave it empty")
	}
	row.Link, row.left = read.Link, read.VisitsLeft
	return loseMore(row, name, value)
}

// loseMore notes names that are not fields of links.
func loseMore(row *Row, name, value string) *link.FieldError {
	names, err := topNames([]byte(value))
	if err != nil {
		return link.Refuse(name, value, "is not a JSON object", "keep the exported value, or leave it empty")
	}
	for _, field := range names {
		if !nativeNames[field] {
			row.lose(name+"."+field, "is not a field of a link")
		}
	}
	return nil
}
