package auth_test

import (
	"testing"

	"suodi/control/access/auth"
)

func TestGrant(t *testing.T) {
	limited := auth.Grant{Scopes: []auth.Scope{auth.LinksRead}, Domains: []string{"a.example"}}
	for _, test := range []struct {
		name      string
		grant     auth.Grant
		has       auth.Scope
		reaches   string
		wantHas   bool
		wantReach bool
	}{
		{"no scopes", auth.Grant{}, auth.LinksRead, "a.example", false, true},
		{"its scope and domain", limited, auth.LinksRead, "a.example", true, true},
		{"another scope", limited, auth.LinksWrite, "a.example", false, true},
		{"another domain", limited, auth.LinksRead, "b.example", true, false},
		{"a subdomain", limited, auth.LinksRead, "x.a.example", true, false},
		{"admin", auth.Grant{Scopes: []auth.Scope{auth.Admin}}, auth.FiltersPush, "b.example", true, true},
		{"the prefix of a scope", auth.Grant{Scopes: []auth.Scope{"links"}}, auth.LinksRead, "a.example", false, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got := test.grant.Has(test.has); got != test.wantHas {
				t.Errorf("has %s: %v", test.has, got)
			}
			if got := test.grant.Reaches(test.reaches); got != test.wantReach {
				t.Errorf("reaches %s: %v", test.reaches, got)
			}
		})
	}
}

func TestGrantCheck(t *testing.T) {
	for _, scope := range auth.Scopes() {
		g := auth.Grant{Scopes: []auth.Scope{scope}}
		if err := g.Check(); err != nil {
			t.Errorf("%s: %v", scope, err)
		}
		g.Domains = []string{"a.example"}
		narrow := scope == auth.LinksRead || scope == auth.LinksWrite || scope == auth.ClicksRead || scope == auth.SalesWrite || scope == auth.CustomersRead || scope == auth.CustomersWrite
		if err := g.Check(); (err == nil) != narrow {
			t.Errorf("%s within a domain: %v", scope, err)
		}
	}
}
