package browser_test

import (
	"context"
	"testing"

	"suodi/control/console/example"
)

// sampleDomain is the domain of the sample links.
const sampleDomain = "t.example"

// make creates the links of a tea shop, with creation dates in the past.
func (s *system) make(t *testing.T, links []example.Link) {
	t.Helper()
	if err := s.shop().Import(t.Context(), sampleDomain, links); err != nil {
		t.Fatal(err)
	}
}

// click sends clicks of the last sixty days, like an edge that was disconnected.
func (s *system) click(t *testing.T, links []example.Link) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	if err := s.shop().Visit(ctx, sampleDomain, links); err != nil {
		t.Fatal(err)
	}
}

func (s *system) shop() example.Shop { return example.Shop{API: s.API, Token: token, Feed: s.Feed} }
