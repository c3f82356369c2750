package link_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/link"
)

// Every field of Link has a row, in the same order.
func TestEveryFieldHasRow(t *testing.T) {
	var names []string
	for _, f := range reflect.VisibleFields(reflect.TypeFor[link.Link]()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "-" {
			names = append(names, name)
		}
	}
	var rows []string
	for _, f := range link.Fields {
		rows = append(rows, f.Name)
		if f.Doc() == "" {
			t.Errorf("%s has no documentation", f.Name)
		}
		if f.Set != link.SetNever && (f.English == "" || f.Chinese == "") {
			t.Errorf("%s has no labels", f.Name)
		}
		if _, text := f.In(&link.Link{}).(*string); !text && (f.Max != 0 || f.Flag != "") {
			t.Errorf("%s is not a text but has attributes of texts", f.Name)
		}
	}
	if !reflect.DeepEqual(rows, names) {
		t.Errorf("rows for\n%v; fields are\n%v", rows, names)
	}
}

// Records contain exactly the fields whose rows say so.
func TestFieldsOfEdges(t *testing.T) {
	record := func(l link.Link) string {
		b, err := l.AppendRecord(nil, func(ids []string) (set link.Platforms, err error) {
			for range ids {
				set.Add(1)
			}
			return set, nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	at := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	base := valid()
	if problems := base.Normalize(policy); len(problems) > 0 {
		t.Fatal(problems)
	}
	base.State, base.BanReason, base.CreatedAt = link.StateBanned, "spam", at
	plain := record(base)
	for _, f := range link.Fields {
		if f.Name == "domain" || f.Name == "slug" || f.Name == "kind" { // the key, and a kind that Normalize sets
			continue
		}
		changed := base
		switch field := f.In(&changed).(type) {
		case *string:
			*field = "https://example.net/"
		case *[]string:
			*field = []string{"x"}
		case *bool:
			*field = !*field
		case *int:
			*field = 308
		case *uint64:
			*field = 7
		case *time.Time:
			*field = at.Add(time.Hour)
		case **time.Time:
			later := at.Add(time.Hour)
			*field = &later
		case *link.State:
			*field = link.StatePaused
		case *link.Revision:
			field.Index = 7
		case **link.Quota:
			*field = &link.Quota{Visits: 7}
		case *[]link.Route:
			*field = []link.Route{{When: link.When{OS: []string{"ios"}}, To: "https://example.net/"}}
		case **link.Split:
			*field = &link.Split{Targets: []link.Share{{URL: "https://example.net/", Weight: 1}, {URL: "https://example.com/", Weight: 1}}}
		case *link.Forward:
			field.Path = true
		case *link.UTM:
			field.Source = "poster"
		case *link.DeepLinks:
			field.IOS = "https://example.net/"
		case **link.Card:
			*field = &link.Card{Title: "x"}
		case **link.Live:
			*field = &link.Live{Keep: 1}
			changed.Kind = link.KindLive // as Normalize says
		case **link.Week:
			*field = &link.Week{Entries: []link.Entry{{Days: []string{"mon"}, URL: "https://example.net/"}}}
		case **link.Page:
			*field = &link.Page{Buttons: []link.Button{{ID: 1, Title: "x", URL: "https://example.net/"}}}
		case *[]link.Binding:
			*field = []link.Binding{{Filter: "x"}}
		default:
			t.Fatalf("%s is a %T, which this test does not know: give it a value here", f.Name, field)
		}
		if has := record(changed) != plain; has != f.Edges {
			t.Errorf("%s is in the record: %t; its row says %t", f.Name, has, f.Edges)
		}
	}
}

// Fields that a cluster version does not know are cleared and returned.
func TestDropNewer(t *testing.T) {
	l := link.Link{URL: "https://example.org/", Note: "for the shop"}
	if dropped := l.DropNewer(4); len(dropped) != 0 || l.Note == "" {
		t.Errorf("version 4 has notes, but %v were dropped", dropped)
	}
	if dropped := l.DropNewer(3); len(dropped) != 1 || dropped[0].Name != "note" || l.Note != "" || l.URL == "" {
		t.Errorf("dropped %v, left %+v", dropped, l)
	}
}
