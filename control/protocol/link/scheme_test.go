package link_test

import (
	"slices"
	"testing"

	"suodi/control/protocol/link"
)

func TestNormalizeSchemes(t *testing.T) {
	got, wrong := link.NormalizeSchemes("app_schemes", []string{"Weixin", " tel:", "weixin://", "https", "mailto"})
	if want := []string{"mailto", "tel", "weixin"}; wrong != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, wrong, want)
	}
	for _, scheme := range []string{"javascript", "data", "FILE", "intent:", "vbscript", "blob", "", "a b", "1x", ":"} {
		if got, wrong := link.NormalizeSchemes("app_schemes", []string{scheme}); wrong == nil {
			t.Errorf("%q became %v", scheme, got)
		}
		policy := link.DestinationPolicy{Schemes: []string{scheme, "intent"}}
		for _, url := range []string{scheme + ":alert(1)", "intent://x#Intent;end"} {
			if d, err := link.ParseDestination(url, policy); err == nil {
				t.Errorf("%q is a destination: %v", url, d)
			}
		}
	}
}
