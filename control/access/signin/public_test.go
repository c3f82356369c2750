package signin_test

import (
	"encoding/json"
	"testing"

	"suodi/control/access/signin"
)

func TestIsPublic(t *testing.T) {
	t.Parallel()
	const microsoft = "https://login.microsoftonline.com/"
	for issuer, want := range map[string]bool{
		"https://accounts.google.com":       true,
		"https://Accounts.Google.com.:443/": true,
		"https://gitlab.com":                true,
		"https://www.linkedin.com/oauth":    true,
		"https://gitlab.example.com":        false,
		"https://login.example.com/common":  false,
		"":                                  false,

		microsoft + "common/v2.0":                               true,
		microsoft + "9188040d-6c67-4c5b-b112-36a304b66dad/v2.0": true,
		microsoft + "11111111-2222-3333-4444-555555555555/v2.0": false,
	} {
		if got := signin.IsPublic(issuer); got != want {
			t.Errorf("%q is public: %t, want %t", issuer, got, want)
		}
	}
}

// Entra says in claims of its own whether an address is verified, and that there are too many groups to list.
func TestEntraClaims(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		claims                    string
		trusted, owns, groupsLeft bool
	}{
		{`{}`, true, true, false},
		{`{}`, false, false, false},
		{`{"xms_edov":false}`, true, false, false},
		{`{"xms_edov":"0"}`, true, false, false},
		{`{"xms_edov":true}`, false, true, false},
		{`{"xms_edov":"1"}`, false, true, false},
		{`{"xms_edov":true,"email_verified":false}`, true, false, false},
		{`{"xms_edov":false,"email_verified":true}`, true, false, false},
		{`{"_claim_names":{"groups":"src1"}}`, false, false, true},
		{`{"_claim_names":{"address":"src1"}}`, false, false, false},
		{`{"_claim_names":{"groups":"src1"},"groups":["a"]}`, false, false, false},
	} {
		var claims map[string]any
		if err := json.Unmarshal([]byte(test.claims), &claims); err != nil {
			t.Fatal(err)
		}
		who := (&signin.Claims{Subject: "1", IDToken: claims}).Person("groups")
		if who.OwnsAddress(test.trusted) != test.owns || who.GroupsLeftOut != test.groupsLeft {
			t.Errorf("%s, trusted %t: %+v", test.claims, test.trusted, who)
		}
	}
}
