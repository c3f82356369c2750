package kit

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/protocol/link"
)

// Place is where a kit is made.
type Place struct {
	Base   string // what short URLs begin with
	Today  time.Time
	Sample bool // use examples for answers that are missing
	// Free returns a name that is not taken, given the one that the kit has for a thing of links or campaigns.
	Free func(kind, name string) (string, error)
	// Picture stores a picture of a week and returns its name; nil: pictures are left out.
	Picture func([]byte) (string, error)
}

var (
	// placeholder has what may precede it within an address.
	placeholder  = regexp.MustCompile(`(https?://|[\w.@-])?\{\{ *([a-z][a-z0-9_]*(?:\.value)?)([+-]\d{1,3})? *\}\}`)
	reference    = regexp.MustCompile(`\{\{link:([^{}]+)\}\}`)
	campaignName = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,50}$`)
	markup       = regexp.MustCompile(`<[a-zA-Z/!?][^<>]*>`)
)

// checkText refuses markup: people see texts as they are.
func checkText(field, text string) error {
	if mark := markup.FindString(text); mark != "" {
		return link.Refuse(field, mark, "is markup, which people would see as plain text", "write plain text")
	}
	return nil
}

// filling is a kit that is being filled in.
type filling struct {
	at      Place
	texts   map[string]string
	numbers map[string]int
	lists   map[string][]string
	size    int // of what has been filled in
}

// grow counts what is filled in, also where nothing is stored but a field: a short file can repeat a lot.
func (f *filling) grow(field string, by int) error {
	if f.size += by + len(field)/4; f.size > MaxSize {
		return link.Refuse(field, "", fmt.Sprintf("produces more than %d KB", MaxSize>>10), "repeat less, or use shorter answers")
	}
	return nil
}

// Fill returns the fields of the links and campaigns that the kit makes with these answers.
func (k *Kit) Fill(answers map[string]string, at Place) (links, campaigns []map[string]any, err error) {
	f := &filling{at: at, texts: map[string]string{}, numbers: map[string]int{}, lists: map[string][]string{}}
	for _, q := range k.Questions {
		if err := cmp.Or(checkText("questions."+q.Name, q.Ask), f.answer(&q, q.answerIn(answers))); err != nil {
			return nil, nil, err
		}
	}
	for name := range answers {
		if _, asked := f.texts[name]; !asked {
			return nil, nil, link.Refuse("answers."+name, "", "is not a question in this template", "leave it out")
		}
	}
	named := map[string]string{} // links by the names that the kit has for them
	made := map[string][]map[string]any{}
	for _, part := range []struct {
		kind, id string
		of       []any
	}{{"links", "slug", k.Links}, {"campaigns", "name", k.Campaigns}} {
		filled, err := f.value(part.kind, part.of)
		if err != nil {
			return nil, nil, err
		}
		for i, one := range filled.([]any) {
			fields, _ := one.(map[string]any)
			name, _ := fields[part.id].(string)
			if name == "" {
				return nil, nil, link.Refuse(
					fmt.Sprintf("%s[%d].%s", part.kind, i, part.id),
					"",
					"is missing",
					"every link in a template needs a slug, and every campaign needs a name",
				)
			}
			if part.kind == "campaigns" && !campaignName.MatchString(name) {
				return nil, nil, link.Refuse(
					fmt.Sprintf("campaigns[%d].name", i),
					name,
					"is not a name",
					"use lower-case letters, digits, - and _, starting with a letter",
				)
			}
			if err := f.grow(part.kind, madeSize); err != nil {
				return nil, nil, err
			}
			instead, _ := fields["instead"].(string)
			delete(fields, "instead")
			if there := f.texts[instead]; there != "" {
				named[name] = there
				continue
			}
			if fields[part.id], err = at.Free(part.kind, name); err != nil {
				return nil, nil, err
			}
			if part.kind == "links" {
				named[name] = fields[part.id].(string)
			}
			made[part.kind] = append(made[part.kind], fields)
		}
	}
	for _, fields := range made["links"] {
		if live, _ := fields["live"].(map[string]any); live != nil && live["next"] != nil {
			live["next"] = cmp.Or(named[fmt.Sprint(live["next"])], fmt.Sprint(live["next"]))
		}
	}
	text, err := json.Marshal(made)
	if err != nil {
		return nil, nil, link.Refuse("links", "", "cannot be read: "+err.Error(), "export the template again, or correct that line")
	}
	text = reference.ReplaceAllFunc(text, func(mark []byte) []byte {
		if err != nil {
			return nil
		}
		address := at.Base + "/" + link.Slug(named[string(reference.FindSubmatch(mark)[1])]).Escaped()
		err = f.grow("links", len(address)-len(at.Base)-len(mark))
		return []byte(address)
	})
	if err != nil {
		return nil, nil, err
	}
	clear(made)
	err = json.Unmarshal(text, &made)
	return made["links"], made["campaigns"], err
}

// answer takes the answer to a question, or returns what is wrong with it.
func (f *filling) answer(q *Question, text string) error {
	field := "answers." + q.Name
	if text == "" && q.Type == "date" {
		text = f.at.Today.AddDate(0, 0, 7).Format(time.DateOnly)
	}
	if text == "" && f.at.Sample && q.Type != "group" {
		if text = cmp.Or(q.Example, map[string]string{"url": "https://example.com/", "number": "1"}[q.Type], "x"); len(q.Choices) > 0 {
			text = q.Choices[0].Title
		}
	}
	if text == "" && q.Type != "group" {
		return link.Refuse(field, "", "is missing", q.Ask)
	}
	switch {
	case len(q.Choices) > 0:
		i := slices.IndexFunc(q.Choices, func(c Choice) bool { return strings.EqualFold(c.Title, text) })
		if i < 0 {
			return link.Refuse(field, text, "is not one of the possible answers", "choose one of them, such as "+q.Choices[0].Title)
		}
		text, f.numbers[q.Name+".value"] = q.Choices[i].Title, q.Choices[i].Value
	case q.Type == "url":
		if !strings.Contains(text, ":") {
			if host, _, _ := strings.Cut(text, "/"); !strings.ContainsAny(host, ".。") { // such as the name of an app
				return link.Refuse(field, text, "is not a web address", "write it like https://www.example.com")
			}
			text = "https://" + text
		}
		wrong := (*link.FieldError)(nil)
		if _, err := link.ParseDestination(text, link.DestinationPolicy{}); errors.As(err, &wrong) {
			return link.Refuse(field, text, wrong.Reason, wrong.Hint)
		}
		if strings.Count(text, "/") == 3 { // so that paths can follow
			text = strings.TrimSuffix(text, "/")
		}
	case q.Type == "date":
		text = link.Narrow(text)
		if _, err := time.Parse(time.DateOnly, text); err != nil {
			return link.Refuse(field, text, "is not a date", "write it like 2027-05-31")
		}
	case q.Type == "number":
		n, err := strconv.Atoi(link.Narrow(text))
		if err != nil || n < 1 || n > maxNumber {
			return link.Refuse(field, text, "is not a valid number", fmt.Sprintf("use 1 to %d", maxNumber))
		}
		f.numbers[q.Name], f.lists[q.Name] = n, make([]string, min(n, maxRepeat+1))
	case q.Type == "list":
		f.lists[q.Name] = strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("\n,，、;；", r) })
	}
	f.texts[q.Name] = text
	return nil
}

// withoutScheme returns a web address as people write it.
func withoutScheme(address string) string {
	return strings.TrimPrefix(strings.TrimPrefix(address, "https://"), "http://")
}

// value returns a value with the answers in its texts. Errors name its field.
func (f *filling) value(field string, value any) (any, error) {
	text, _ := value.(string)
	if err := f.grow(field, len(text)); err != nil {
		return nil, err
	}
	switch value := value.(type) {
	case string:
		return f.text(field, value)
	case time.Time: // YAML knows dates
		return strings.TrimSuffix(value.Format(time.RFC3339), "T00:00:00Z"), nil
	case map[string]any:
		filled := map[string]any{}
		for _, name := range slices.Sorted(maps.Keys(value)) {
			one, err := f.value(field+"."+name, value[name])
			if err != nil {
				return nil, err
			}
			filled[name] = one
		}
		delete(filled, "repeat")
		return filled, nil
	case []any:
		filled := []any{}
		for i, one := range value {
			element, _ := one.(map[string]any)
			name, repeated := element["repeat"].(string)
			turns := f.lists[name]
			if !repeated {
				turns = []string{f.texts["one"]}
			}
			if len(turns) == 0 || len(turns) > maxRepeat {
				return nil, link.Refuse("answers."+name, "", "cannot be repeated here", fmt.Sprintf("use a list or number of 1 to %d", maxRepeat))
			}
			around, at := f.texts["one"], f.numbers["n"]
			for n, answer := range turns {
				if repeated {
					f.texts["one"], f.numbers["n"] = strings.TrimSpace(answer), n+1
				}
				one, err := f.value(fmt.Sprintf("%s[%d]", field, i), one)
				if err != nil {
					return nil, err
				}
				filled = append(filled, one)
			}
			if f.texts["one"], f.numbers["n"] = around, at; at == 0 { // in no other element that is repeated
				delete(f.texts, "one")
				delete(f.numbers, "n")
			}
		}
		return filled, nil
	}
	return value, nil
}

// text fills in the answers in a text. One that is only a number's placeholder becomes that number.
func (f *filling) text(field, text string) (any, error) {
	if _, data, is := strings.Cut(text, ";base64,"); is && strings.HasPrefix(text, "data:") {
		picture, err := base64.StdEncoding.DecodeString(data)
		if err != nil || !strings.Contains(field, ".week.") {
			return text, nil //nolint:nilerr // buttons have theirs within, and the check of links refuses invalid ones
		}
		if f.at.Picture == nil {
			return "", nil
		}
		return f.at.Picture(picture)
	}
	if err := checkText(field, text); err != nil {
		return nil, err
	}
	if whole := placeholder.FindStringSubmatch(text); whole != nil && whole[0] == text && whole[1] == "" {
		if n, is := f.numbers[whole[2]]; is {
			return n, nil
		}
	}
	var wrong error
	return placeholder.ReplaceAllStringFunc(text, func(mark string) string {
		parts := placeholder.FindStringSubmatch(mark)
		before, name, later := parts[1], parts[2], parts[3]
		if n, is := f.numbers[name]; is {
			return before + strconv.Itoa(n)
		}
		answer, known := f.texts[name]
		if day, err := time.Parse(time.DateOnly, answer); err == nil && later != "" {
			days, _ := strconv.Atoi(later) // it has only digits
			return before + day.AddDate(0, 0, days).Format(time.DateOnly)
		}
		if !known || later != "" {
			wrong = link.Refuse(field, strings.TrimPrefix(mark, before), "is not a question in this template", "add it to questions, or correct its name")
		}
		if err := f.grow(field, len(answer)); err != nil {
			wrong, answer = err, ""
		}
		if bare := withoutScheme(answer); bare == answer || before == "" {
			return before + answer
		} else if len(before) == 1 { // the rest of an address
			return before + bare
		}
		return answer
	}), wrong
}
