package people_test

import (
	"strings"
	"testing"

	"suodi/control/access/auth"
	"suodi/control/access/people"
)

func TestGrant(t *testing.T) {
	t.Parallel()
	ids := []string{"me", "left"}
	for _, test := range []struct {
		name           string
		posts          []people.Post
		scopes         string
		see, change    string // of the links own, abroad, shared, domain and foreign
		makes, manages string // domains and spaces
	}{
		{"nothing", nil, "", "", "", "", ""},
		{"owner", []people.Post{{Role: people.Owner}}, "admin", "own abroad shared domain foreign", "own abroad shared domain foreign", "d.example brand", "d.example brand"},
		{"editor", []people.Post{{Role: people.Editor}}, "links:read links:write clicks:read sales:write customers:read customers:write", "own abroad shared domain foreign", "own abroad shared domain foreign", "d.example brand", ""},
		{"member", []people.Post{{Role: people.Member}}, "links:read links:write clicks:read", "own abroad", "own abroad", "d.example brand", ""},
		{"viewer who makes links in a space", []people.Post{{Role: people.Viewer}, {Role: people.Member, Space: "brand"}}, "links:read links:write clicks:read", "own abroad shared domain foreign", "own abroad shared", "brand", ""},
		{"owner of a space", []people.Post{{Role: people.Owner, Space: "brand"}}, "links:read links:write clicks:read", "shared", "shared", "brand", "brand"},
		{"creator of a domain", []people.Post{{Role: people.Creator, Domain: "d.example"}}, "links:read links:write", "own", "", "d.example", ""},
		{"member here who makes links elsewhere", []people.Post{{Role: people.Creator}, {Role: people.Member, Domain: "d.example"}}, "links:read links:write clicks:read", "own abroad", "own", "d.example brand", ""},
		{"editor of a domain", []people.Post{{Role: people.Editor, Domain: "d.example"}}, "links:read links:write clicks:read sales:write customers:read customers:write", "own domain", "own domain", "d.example", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			g := people.Grant(test.posts, ids)
			var scopes []string
			for _, s := range g.Scopes {
				scopes = append(scopes, string(s))
			}
			if got := strings.Join(scopes, " "); got != test.scopes {
				t.Errorf("scopes %s", got)
			}
			links := []struct{ name, domain, space, by string }{{"own", "d.example", "", "left"}, {"abroad", "x.example", "", "me"}, {"shared", "x.example", "brand", "li"}, {"domain", "d.example", "", "li"}, {"foreign", "x.example", "", "li"}}
			for _, one := range []struct {
				want  string
				reach *auth.Reach
			}{{test.see, g.See}, {test.change, g.Change}} {
				var has []string
				for _, l := range links {
					if g.Reaches(l.domain) && one.reach.Has(l.domain, l.space, l.by) {
						has = append(has, l.name)
					}
				}
				if got := strings.Join(has, " "); got != one.want {
					t.Errorf("reaches %q; want %q", got, one.want)
				}
			}
			var makes, manages []string
			for _, place := range [][2]string{{"d.example", ""}, {"", "brand"}} {
				if g.Make.Has(place[0], place[1], "") && (place[0] == "" && len(g.Domains) == 0 || place[0] != "" && g.Reaches(place[0])) {
					makes = append(makes, place[0]+place[1])
				}
				if g.Manages(place[0], place[1]) {
					manages = append(manages, place[0]+place[1])
				}
			}
			if a, b := strings.Join(makes, " "), strings.Join(manages, " "); a != test.makes || b != test.manages {
				t.Errorf("makes links in %q and manages %q; want %q and %q", a, b, test.makes, test.manages)
			}
		})
	}
}

// A token never reaches further than its user.
func TestNarrow(t *testing.T) {
	t.Parallel()
	member := people.Grant([]people.Post{{Role: people.Member, Domain: "d.example"}}, []string{"me"})
	for name, test := range map[string]struct {
		token  auth.Grant
		writes bool
		domain string // that it reaches; empty: none
	}{
		"everything":        {auth.Grant{Scopes: []auth.Scope{auth.Admin}}, true, "d.example"},
		"reading":           {auth.Grant{Scopes: []auth.Scope{auth.LinksRead, auth.FiltersPush}}, false, "d.example"},
		"a domain too many": {auth.Grant{Scopes: []auth.Scope{auth.LinksWrite}, Domains: []string{"d.example", "x.example"}}, true, "d.example"},
		"another domain":    {auth.Grant{Scopes: []auth.Scope{auth.LinksWrite}, Domains: []string{"x.example"}}, false, ""},
	} {
		g := member.Narrow(test.token)
		if g.Has(auth.LinksWrite) != test.writes || g.Has(auth.Admin) || g.Has(auth.FiltersPush) || g.Has(auth.LinksRead) && g.Reaches("x.example") {
			t.Errorf("%s: %+v", name, g)
		}
		if test.domain != "" && !g.Reaches(test.domain) {
			t.Errorf("%s does not reach %s", name, test.domain)
		}
	}
}

func TestNames(t *testing.T) {
	t.Parallel()
	for name, ok := range map[string]bool{
		"Anna": true, "<b>安娜</b> 🎉": true, "אנה": true, strings.Repeat("é", 200): true,
		"": false, " ": false, strings.Repeat("é", 201): false, "anna@example.com": false, "anna＠example.com": false, "u0123456789ab": false, "a\x00b": false,
	} {
		if got, err := people.Name(name); (err == nil) != ok {
			t.Errorf("%q: %q, %v", name, got, err)
		}
	}
	for _, same := range [][2]string{{"Anna", "ANNA"}, {"e\u0301", "É"}, {"Ｌｉ", "li"}} {
		if people.Fold(same[0]) != people.Fold(same[1]) {
			t.Errorf("%q and %q are two names", same[0], same[1])
		}
	}
	for address, want := range map[string]string{
		" Anna@BÜCHER.example ": "anna@xn--bcher-kva.example", "a+b@example.com": "a+b@example.com", "": "",
		"anna": "!", "@example.com": "!", "a b@example.com": "!", "anna@": "!", "a@b@example.com": "!", "<a@example.com>": "!",
	} {
		got, err := people.Address(address)
		if err != nil {
			got = "!"
		}
		if got != want {
			t.Errorf("%q: %q, %v; want %q", address, got, err, want)
		}
	}
}

// Checking a right.
func BenchmarkReach(b *testing.B) {
	spaces := make([]people.Post, 0, 20)
	for _, name := range strings.Fields(strings.Repeat("brand ", 19) + "last") {
		spaces = append(spaces, people.Post{Role: people.Member, Space: name})
	}
	g := people.Grant(spaces, []string{"me", "left", "gone"})
	b.ReportAllocs()
	for b.Loop() {
		if !g.Has(auth.LinksWrite) || !g.Reaches("x.example") || !g.Change.Has("x.example", "last", "li") {
			b.Fatal("refused")
		}
	}
}
