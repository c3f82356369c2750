package link_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/link"
)

// Every text of a link is either returned by URLs, which block lists, link checks and moves
// use, or listed here as not being a URL.
func TestURLs(t *testing.T) {
	t.Parallel()
	var l link.Link
	texts := map[string]string{}
	fill(reflect.ValueOf(&l).Elem(), "", texts)
	var others []string
	for text, path := range texts {
		if !slices.Contains(l.URLs(), text) {
			others = append(others, path)
		}
	}
	slices.Sort(others)
	want := []string{
		".Aliases", ".Allow", ".BanReason", ".Campaign", ".ClickParameter", ".CreatedBy", ".DeepLinks.Android.Package", ".Domain", ".ExternalID", ".Filters.Filter",
		".Forward.Default", ".Forward.Query", ".Guard", ".ID",
		".Live.Farewell", ".Live.FormerTopics.Name", ".Live.FormerTopics.Topic",
		".Live.Kind", ".Live.Next", ".Live.Notice", ".Live.Rules",
		".Live.Slots.Care", ".Live.Slots.Name", ".Live.Slots.Topic", ".Live.Welcome",
		".Note", ".Page.Buttons.Picture", ".Page.Buttons.Title", ".Page.Text", ".PassKey", ".PasswordHash", ".Preview.Image", ".Preview.Text", ".Preview.Title",
		".Quota.WhenUnsure", ".Routes.When.Countries", ".Routes.When.Devices", ".Routes.When.Hours", ".Routes.When.Languages",
		".Routes.When.OS", ".Routes.When.Platforms", ".Routes.When.Visit", ".Routes.When.Weekdays", ".Routes.When.Zone", ".Slug", ".Space",
		".Split.Sticky", ".Tags", ".Template", ".Title", ".UTM.Campaign", ".UTM.Content", ".UTM.Medium", ".UTM.Source", ".UTM.Term",
		".Week.Entries.Date", ".Week.Entries.Days", ".Week.Entries.Hours", ".Week.Entries.Picture", ".Week.Entries.Text", ".Week.Entries.Title",
	}
	if !slices.Equal(others, want) {
		t.Errorf("texts that are not URLs:\n%s\nwant\n%s\nif the new one is a URL, eachURL misses it", strings.Join(others, "\n"), strings.Join(want, "\n"))
	}
}

// fill sets each string in v, recursively, to a unique value, and records its path.
func fill(v reflect.Value, path string, texts map[string]string) {
	switch v.Kind() {
	case reflect.String:
		text := fmt.Sprintf("text %d", len(texts))
		v.SetString(text)
		texts[text] = path
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), path, texts)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), path, texts)
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				fill(v.Field(i), path+"."+f.Name, texts)
			}
		}
	}
}
