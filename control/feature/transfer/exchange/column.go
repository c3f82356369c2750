package exchange

import (
	"fmt"
	"strings"

	"golang.org/x/text/unicode/norm"

	"suodi/control/protocol/link"
)

// columnFields are the column types that are not fields of links themselves.
var columnFields = []string{
	"short_url",      // sets domain and slug if no other column does
	"archived",       // sets the state
	"banned",         // the same
	"paused",         // the same
	"password",       // pauses the link, as the password itself is unknown
	"ios", "android", // add routes
	"more", // has the fields without a column
}

// aliases maps normalized column names to fields: the names in link.Fields, and those of
// columnFields. Columns with an empty field are ignored.
var aliases = func() map[string]string {
	names := map[string]string{
		"shorturl":     "short_url",
		"shortlink":    "short_url",
		"link":         "short_url",
		"bitlink":      "short_url",
		"短链":           "short_url",
		"短链接":          "short_url",
		"短网址":          "short_url",
		"短網址":          "short_url",
		"短連結":          "short_url",
		"kurzlink":     "short_url",
		"kurzurl":      "short_url",
		"kurzeurl":     "short_url",
		"kurzadresse":  "short_url",
		"archived":     "archived",
		"archiviert":   "archived",
		"banned":       "banned",
		"paused":       "paused",
		"disabled":     "paused",
		"isdisabled":   "paused",
		"inactive":     "paused",
		"deaktiviert":  "paused",
		"inaktiv":      "paused",
		"pausiert":     "paused",
		"gesperrt":     "paused",
		"停用":           "paused",
		"禁用":           "paused",
		"是否停用":         "paused",
		"是否禁用":         "paused",
		"password":     "password",
		"密码":           "password",
		"密碼":           "password",
		"passwort":     "password",
		"kennwort":     "password",
		"iphoneurl":    "ios",
		"ios":          "ios",
		"iosurl":       "ios",
		"androidurl":   "android",
		"android":      "android",
		"id":           "",
		"shorturlhost": "",
		"more":         "more",
	}
	for _, f := range link.Fields {
		if f.Import {
			for _, name := range append([]string{normalName(f.Name)}, f.Columns...) {
				names[name] = f.Name
			}
			for _, label := range []string{f.English, f.Chinese} { // of the console
				if name := normalName(label); names[name] == "" && f.Name != "status" { // "Redirect" may also be a destination
					names[name] = f.Name
				}
			}
		}
	}
	return names
}()

// Fields lists the fields that a column can be mapped to.
func Fields() []string {
	var names []string
	for _, f := range link.Fields {
		if f.Import {
			names = append(names, f.Name)
		}
	}
	return append(names, columnFields...)
}

// normalName normalizes a column's name for comparison: in lower case, without
// spaces, underscores, hyphens, full stops, and trailing colons and asterisks.
func normalName(name string) string {
	name = strings.ToLower(strings.TrimSpace(name))
	if !norm.NFC.IsNormalString(name) { // as macOS writes it
		name = norm.NFC.String(name)
	}
	return strings.TrimRight(besideNames.Replace(name), ":*：")
}

var besideNames = strings.NewReplacer(" ", "", "_", "", "-", "", ".", "", "\u00a0", "")

// parseColumns parses a row of CSV.
func (r *Reader) parseColumns(row *Row, columns []column, text string) error {
	values := appendFields(make([]string, 0, len(columns)), text, r.options.Delimiter)
	if len(values) > MaxCells {
		return errCells
	}
	switch r.format {
	case CloudflareCSV:
		return parseCloudflare(row, inOrder(columns, values))
	case RedirectionCSV:
		if err := checkRedirection(columns, values); err != nil {
			return err
		}
	}
	if len(values) > len(columns) && strings.TrimSpace(strings.Join(values[len(columns):], "")) != "" {
		return fmt.Errorf("has %d columns, but the header has %d; put values that contain %q in quotes", len(values), len(columns), r.options.Delimiter)
	}
	var errs link.Problems
	for i, c := range columns {
		if c.field == "" || i >= len(values) {
			continue
		}
		value := strings.TrimSpace(values[i])
		if r.format.escapesFormulas() {
			value = r.unescape(value)
		}
		if value == "" || r.format == YOURLSCSV && c.field != "slug" && (value == "NULL" || value == `\N`) { // MySQL's empty values
			continue
		}
		if cellError.MatchString(value) {
			if err := failedCell(row, c, value); err != nil {
				errs = append(errs, err)
			}
			continue
		}
		if (c.field == "slug" || c.field == "short_url") && r.isSpoiled(strings.TrimSpace(values[i])) {
			row.lose(c.name, "looks like text that Excel has turned into a number or date; if so, format the column as text and enter it again")
		}
		err := contradiction(columns[:i], values, c, value)
		if err == nil {
			err = r.set(row, c, value)
		}
		if err != nil {
			errs = append(errs, err)
		}
	}
	return firstProblem(errs)
}

// contradiction returns an error if an earlier column has another value for the same
// field.
func contradiction(before []column, values []string, c column, value string) *link.FieldError {
	if !c.again {
		return nil
	}
	for i, first := range before {
		if other := strings.TrimSpace(values[i]); first.field == c.field && other != "" && other != value {
			return link.Refuse(c.name, value, fmt.Sprintf("is for the same field as column %q, which contains %q", first.name, other),
				fmt.Sprintf("keep one of the two, or leave a column out with map, for example %s=-", c.name))
		}
	}
	return nil
}

// firstProblem returns the first of problems as an error.
func firstProblem(problems link.Problems) error {
	if len(problems) == 0 {
		return nil
	}
	return problems[0]
}
