package kit

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"suodi/control/protocol/link"
)

// private are fields that fit only the installation, or could be about somebody.
var private = []string{"note", "space", "filters", "state", "ban_reason", "not_before", "not_after"}

// Pack adds links and campaigns to k, without codes, counts, secrets and past dates, and returns the file. Where the
// example of a question occurs in them, the answer will stand, and dates follow from the day that people choose. Base begins their short URLs, and picture returns one of a
// week as a JPEG. Every other address, and the branches of live codes, get a question of their own.
func (k *Kit) Pack(links []*link.Link, campaigns []map[string]any, base string, picture func(l *link.Link, name string) ([]byte, error)) ([]byte, error) {
	standard := link.Link{Domain: "example.com", Slug: "a", URL: "https://example.com/"}
	_ = standard.Normalize(link.DestinationPolicy{}) // it is valid
	usual, err := plain(standard)
	made := []map[string]any{}
	var examples [][2]string // what is replaced
	days := relativeDays(links)
	if len(days) > 0 {
		k.Questions = append(slices.Clone(k.Questions), Question{Name: startName, Type: "date", Ask: startAsk[k.Language]})
	}
	var pictures, shortURLs []string
	for _, l := range links {
		l := *l
		if l.Live != nil {
			live := *l.Live
			if l.URL == base+"/" { // it has no other address
				l.URL = ""
			}
			if live.Slots = nil; !slices.ContainsFunc(links, func(other *link.Link) bool { return other.Slug == live.Next }) {
				live.Next = ""
			}
			for _, s := range l.Live.Slots {
				live.Slots = append(live.Slots, link.Slot{Name: s.Name, Topic: s.Topic, Size: s.Size, Daily: s.Daily})
			}
			l.Live = &live
		}
		if l.Week != nil {
			l.Week = &link.Week{Entries: slices.DeleteFunc(slices.Clone(l.Week.Entries), isPastEntry)}
			for _, e := range l.Week.Entries {
				if e.Picture != "" {
					data, wrong := picture(&l, e.Picture)
					err = errors.Join(err, wrong)
					pictures = append(pictures, e.Picture, "data:image/jpeg;base64,"+base64.StdEncoding.EncodeToString(data))
				}
			}
		}
		if l.Page != nil {
			page := *l.Page
			page.Buttons = slices.DeleteFunc(slices.Clone(page.Buttons), isPastButton)
			if l.Page = &page; len(page.Buttons) == 0 {
				l.Page = nil
			}
		}
		fields, wrong := plain(l)
		err = errors.Join(err, wrong)
		for name, value := range fields {
			if f := link.FieldNamed(name); name != "slug" && name != "url" &&
				(f.Set != link.SetAlways || f.Own || slices.Contains(private, name) || reflect.DeepEqual(value, usual[name])) {
				delete(fields, name)
			}
		}
		for name, at := range map[string]*time.Time{"not_before": l.NotBefore, "not_after": l.NotAfter} {
			if len(days) > 0 && at != nil && at.After(time.Now()) {
				fields[name] = at.Format("2006-01-02 15:04")
			}
		}
		made = append(made, fields)
		shortURLs = append(shortURLs, base+"/"+l.Slug.Escaped())
		mark := "{{link:" + string(l.Slug) + "}}"
		examples = append(examples, [2]string{base + "/" + l.Slug.Escaped(), mark}, [2]string{l.Key().String(), mark})
	}
	text, wrong := json.Marshal(map[string]any{"links": made, "campaigns": campaigns})
	for i := range k.Questions {
		q := &k.Questions[i]
		q.Name = cmp.Or(q.Name, fmt.Sprintf("q%d", i+1))
		quoted, _ := json.Marshal(strings.TrimRight(strings.TrimSpace(q.Example), "/")) // never fails
		example, mark := string(quoted[1:len(quoted)-1]), "{{"+q.Name+"}}"
		if example == "" {
			continue
		}
		written := []string{example}
		if bare := withoutScheme(example); bare != example ||
			strings.Contains(bare, ".") && bytes.Contains(text, []byte("://"+bare)) { // with https:// and without
			q.Type, written = "url", []string{"https://" + bare, "http://" + bare, bare}
		}
		for _, one := range written {
			examples = append(examples, [2]string{one, mark}, [2]string{one + `/"`, mark + `"`}) // an answer may have a path
		}
	}
	for _, mark := range k.askForAddresses(made, shortURLs) {
		quoted, _ := json.Marshal(mark[0]) // never fails
		examples = append(examples, [2]string{string(quoted[1 : len(quoted)-1]), mark[1]})
	}
	for _, e := range examples {
		examples = append(examples, [2]string{escapeDays(e[0]), e[1]})
	}
	// Questions for a date come before the days, which are not replaced in addresses: they would lead nowhere.
	examples = append(examples, days...)
	slices.SortStableFunc(examples, func(x, y [2]string) int { return len(y[0]) - len(x[0]) }) // one may begin another
	var replace []string
	for _, e := range examples {
		replace = append(replace, e[:]...)
	}
	general := strings.NewReplacer(replace...).Replace(addressPath.ReplaceAllStringFunc(string(text), escapeDays))
	general = strings.NewReplacer(pictures...).Replace(general)
	var parts struct{ Links, Campaigns []any }
	if err := errors.Join(err, wrong, json.Unmarshal([]byte(general), &parts)); err != nil {
		return nil, err
	}
	for i := range parts.Links {
		fields := parts.Links[i].(map[string]any)
		fields["slug"] = string(links[i].Slug)
		live, _ := fields["live"].(map[string]any)
		if live["next"] != nil {
			live["next"] = string(links[i].Live.Next)
		}
		k.askForTopics(links[i], live)
	}
	k.Format, k.Links, k.Campaigns = Format, parts.Links, parts.Campaigns
	file, err := yaml.Marshal(k)
	if err == nil {
		_, err = Read(file)
	}
	return file, err
}

var (
	addressPath = regexp.MustCompile(`://(?:\\u|[!#-\[\]-~])*`) // the rest of an address in JSON
	hyphen      = regexp.MustCompile(`(\d{4})-(\d\d-\d\d)`)
)

// escapeDays writes the days in a JSON text in a form that relativeDays does not return.
func escapeDays(text string) string { return hyphen.ReplaceAllString(text, `$1\u002d$2`) }

// startName is the question for the day on which what has dates begins.
const startName = "first_day"

var startAsk = map[string]string{"en": "When should the first of the dated posts go out?", "zh": "按日期发的内容，从哪天开始？"}

// relativeDays returns the dates in links with what stands for them in a template: days before or after the first that is
// still to come. Times must be in the time zones that the template has them in. It returns nothing if no date is still to come.
func relativeDays(links []*link.Link) (marks [][2]string) {
	var days, ends []int64
	for _, l := range links {
		if l.Week != nil {
			for _, e := range l.Week.Entries {
				if day, is := e.Day(); is {
					days = append(days, day)
				}
			}
		}
		times := []*time.Time{l.NotBefore, l.NotAfter}
		for _, r := range l.Routes {
			times = append(times, r.When.From, r.When.Until)
		}
		if l.Page != nil {
			for _, b := range l.Page.Buttons {
				times = append(times, b.From, b.Until)
			}
		}
		for _, at := range times {
			if at != nil {
				ends = append(ends, link.DayOf(*at))
			}
		}
	}
	slices.Sort(days)
	first := slices.IndexFunc(days, func(day int64) bool { return day >= link.DayOf(time.Now()) })
	if first < 0 {
		return nil
	}
	for _, day := range slices.Concat(days, ends) {
		if after := day - days[first]; after > -maxDays && after < maxDays {
			marks = append(marks, [2]string{time.Unix(day*24*60*60, 0).UTC().Format(time.DateOnly), fmt.Sprintf("{{%s%+d}}", startName, after)})
		}
	}
	return marks
}

// plain returns a value as its JSON would be read.
func plain(value any) (fields map[string]any, err error) {
	text, err := json.Marshal(value)
	if err == nil {
		err = json.Unmarshal(text, &fields)
	}
	return fields, err
}
