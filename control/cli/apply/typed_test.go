package apply

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/link"
)

// TestTyped checks that values have their fields' types, not those that YAML infers.
func TestTyped(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "links.yaml")
	if err := os.WriteFile(file, []byte(`links:
  - {slug: 007, url: https://example.org/, title: 2031, tags: [1e3, no, 2031-01-01]}
  - {slug: 1e3, url: https://example.org/, not_after: 2031-05-31, status: 0302, quota: {visits: 0100}, split: {targets: [{url: https://example.org/2, weight: 010}]}}
  - {slug: 2031-01-01, url: https://example.org/, not_before: 2031/5/1, title: null, quota: {visits: 5}}
  - {slug: no, domain: utc.example, url: https://example.org/, not_after: 2031-05-31T18:00:00+08:00, title: true}
templates:
  - {name: 2031, fields: {title: 007, not_after: 2031-05-31}}
`), 0o600); err != nil {
		t.Fatal(err)
	}
	shanghai, err := time.LoadLocation("Asia/Shanghai")
	if err != nil {
		t.Fatal(err)
	}
	all, err := readDeclared([]string{file}, defaults{"go.example", func(d link.Domain) (*time.Location, error) {
		if d == "utc.example" {
			return time.UTC, nil
		}
		return shanghai, nil
	}, os.Getenv})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]map[string]any{}
	for _, thing := range all.things {
		delete(thing.fields, "url")
		got[thing.name] = thing.fields
	}
	want := map[string]map[string]any{
		"go.example/007":        {"title": "2031", "tags": []any{"1e3", "no", "2031-01-01"}},
		"go.example/1e3":        {"not_after": "2031-05-31T16:00:00Z", "status": 302.0, "quota": map[string]any{"visits": 100.0}, "split": map[string]any{"targets": []any{map[string]any{"url": "https://example.org/2", "weight": 10.0}}}},
		"go.example/2031-01-01": {"not_before": "2031-04-30T16:00:00Z", "title": nil, "quota": map[string]any{"visits": 5.0}},
		"utc.example/no":        {"not_after": "2031-05-31T10:00:00Z", "title": "true"},
		"2031":                  {"fields": map[string]any{"title": "007", "not_after": "2031-05-31T16:00:00Z"}},
	}
	for name, fields := range want {
		if !reflect.DeepEqual(got[name], fields) {
			t.Errorf("%s: %v; want %v", name, got[name], fields)
		}
	}
	if len(got) != len(want) {
		t.Errorf("got %v", got)
	}
}

// TestTimeFromNow checks that files cannot have relative times, which would
// differ at every run.
func TestTimeFromNow(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "links.yaml")
	if err := os.WriteFile(file, []byte("links:\n  - {slug: soon, url: https://example.org/, not_after: +3d}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	utc := func(link.Domain) (*time.Location, error) { return time.UTC, nil }
	if _, err := readDeclared([]string{file}, defaults{"go.example", utc, os.Getenv}); err == nil || !strings.Contains(err.Error(), "relative to the current time") {
		t.Errorf("a relative time: %v", err)
	}
}

// TestOneForList checks that a single value in the place of a list is an error before the server
// sees it.
func TestOneForList(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "links.yaml")
	if err := os.WriteFile(file, []byte("links:\n  - {slug: a, url: https://example.org/, tags: 007}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	utc := func(link.Domain) (*time.Location, error) { return time.UTC, nil }
	if _, err := readDeclared([]string{file}, defaults{"go.example", utc, os.Getenv}); err == nil || !strings.Contains(err.Error(), "tags (line 2): must be a list such as [007]") {
		t.Errorf("a tag without a list: %v", err)
	}
}

// A campaign's days may be written like a link's times, but not so that they must be guessed.
func TestCampaignDays(t *testing.T) {
	t.Parallel()
	for written, want := range map[string]any{
		"2037-03-15": "2037-03-15", "15.03.2037": "2037-03-15", "2037/3/15": "2037-03-15", "2037年3月15日": "2037-03-15",
		"03/04/2037": nil, "2037-03-15 18:00": nil, "soon": nil,
	} {
		file := filepath.Join(t.TempDir(), "campaigns.yaml")
		text := "campaigns:\n  - name: spring\n    start: " + written + "\n    end: " + written + "\n"
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		all, err := readDeclared([]string{file}, defaults{getenv: os.Getenv})
		if (err != nil) != (want == nil) {
			t.Errorf("%s: %v", written, err)
		} else if err == nil && (all.things[0].fields["start"] != want || all.things[0].fields["end"] != want) {
			t.Errorf("%s: %v, want %s", written, all.things[0].fields, want)
		}
	}
}
