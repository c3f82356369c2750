package newlink_test

import (
	"slices"
	"testing"

	"suodi/control/access/people"
	"suodi/control/feature/links/newlink"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func TestCreatorRole(t *testing.T) {
	t.Parallel()
	role := func(name people.Role, domain, space, template string) *statepb.Role {
		return &statepb.Role{Role: string(name), Domain: domain, Space: space, Template: template}
	}
	everywhere := role(people.Creator, "", "", "everywhere")
	inSpace := role(people.Creator, "", "tea", "in the space")
	onDomain := role(people.Creator, "a.example", "", "on the domain")
	elsewhere := role(people.Creator, "b.example", "", "elsewhere")
	for _, test := range []struct {
		name  string
		roles []*statepb.Role
		want  *statepb.Role
	}{
		{"no roles", nil, nil},
		{"the space before all", []*statepb.Role{everywhere, inSpace}, inSpace},
		{"the domain before the space", []*statepb.Role{inSpace, onDomain}, onDomain},
		{"no role there", []*statepb.Role{elsewhere}, elsewhere},
		{"a viewer makes nothing", []*statepb.Role{role(people.Viewer, "a.example", "tea", ""), inSpace}, inSpace},
		{"a wider role frees", []*statepb.Role{onDomain, role(people.Owner, "", "", "")}, nil},
		{"but only in its place", []*statepb.Role{role(people.Owner, "b.example", "", ""), onDomain}, onDomain},
	} {
		if got := newlink.CreatorRole(test.roles, "a.example", "tea"); got != test.want {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}

func TestTemplateAndRole(t *testing.T) {
	t.Parallel()
	stored := &statepb.Template{Name: "shop", Fields: []byte(`{"title": "Shop", "campaign": "spring", "tags": ["a"]}`)}
	fields, _, err := newlink.FromTemplate(&state.Template{Template: stored}, []byte(`{"title": "Mine"}`))
	if err != nil || fields.Title != "Mine" || fields.Campaign != "spring" || fields.Template != "shop" {
		t.Fatalf("got %+v, %v", fields, err)
	}
	for _, test := range []struct {
		name    string
		role    *statepb.Role
		tag     string
		refused bool
	}{
		{"no role", nil, "a", false},
		{"its template and tags", &statepb.Role{Template: "shop", Tags: []string{"b"}}, "b", false},
		{"another template", &statepb.Role{Template: "staff"}, "a", true},
	} {
		filled := fields
		err := newlink.ApplyRole(&filled, test.role)
		if (err != nil) != test.refused || !slices.Equal(filled.Tags, []string{test.tag}) {
			t.Errorf("%s: tags %q, %v", test.name, filled.Tags, err)
		}
	}
}

func TestCut(t *testing.T) {
	t.Parallel()
	const half = 64 << 10
	for _, test := range []struct {
		name  string
		sizes []int
		want  []int // where the commands end
	}{
		{"no rows", nil, nil},
		{"many small rows", make([]int, 2001), []int{1000, 2000, 2001}},
		{"exactly full", []int{half, half, 1}, []int{2, 3}},
		{"a row that is too large goes alone", []int{1, 3 * half, 1}, []int{1, 2, 3}},
	} {
		var got []int
		asked := 0
		sizeOf := func(row int) int {
			asked = max(asked, row)
			return test.sizes[row]
		}
		for _, to := range newlink.Cut(len(test.sizes), sizeOf) {
			got = append(got, to)
			if asked > to {
				t.Errorf("%s: row %d was decoded for a command that ends at %d", test.name, asked, to)
			}
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}
