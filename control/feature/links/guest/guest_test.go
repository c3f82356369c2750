package guest_test

import (
	"testing"

	"suodi/control/feature/links/guest"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

func TestIsPrivate(t *testing.T) {
	t.Parallel()
	for destination, want := range map[string]bool{
		"https://shop.example/":   false,
		"https://8.8.8.8/":        false,
		"mailto:tea@shop.example": false,
		" http://intranet/ ":      true,
		"http://localhost:8080/":  true,
		"http://192.168.1.1/":     true,
		"http://[::1]/":           true,
	} {
		if got := guest.IsPrivate(destination); got != want {
			t.Errorf("%q: got %t", destination, got)
		}
	}
}

func TestDomain(t *testing.T) {
	t.Parallel()
	open := state.Domain{Domain: &statepb.Domain{GuestUrl: "https://console.example"}}
	view := &catalog.View{Domains: map[link.Domain]state.Domain{"a.example": {}, "b.example": open, "c.example": open}}
	for name, want := range map[string]link.Domain{
		"": "b.example", "c.example": "c.example", "a.example": "", "unknown.example": "",
	} {
		if got, isOpen := guest.Domain(view, name); got != want || isOpen != (want != "") {
			t.Errorf("%q: got %q, %t; want %q", name, got, isOpen, want)
		}
	}
}
