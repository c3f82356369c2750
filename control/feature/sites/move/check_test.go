package move_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"suodi/control/feature/sites/move"
	"suodi/control/protocol/feed/feedpb"
)

// slowEdge answers two addresses of each ask.
func slowEdge(answers map[string]*feedpb.TriedAddress) move.Edge {
	return move.Edge{Domain: "shop.example", Ask: func(_ context.Context, ask *feedpb.Ask) (*feedpb.Answer, error) {
		answer, targets := &feedpb.Answer{}, ask.GetAddresses().GetTargets()
		for _, target := range targets[:min(len(targets), 2)] {
			tried := answers[target]
			switch {
			case strings.HasPrefix(target, "/deep"):
				tried = &feedpb.TriedAddress{Status: 302, Location: target + "er"}
			case tried == nil:
				tried = &feedpb.TriedAddress{Status: 404}
			}
			answer.Tried = append(answer.Tried, tried)
		}
		return answer, nil
	}}
}

func TestCheck(t *testing.T) {
	t.Parallel()
	to := func(location string) *feedpb.TriedAddress {
		return &feedpb.TriedAddress{Status: 301, Location: location}
	}
	edge := slowEdge(map[string]*feedpb.TriedAddress{
		"/new":       {Status: 200},
		"/%E8%8C%B6": {Status: 200},
		"/gone":      {Status: 410},
		"/broken":    {Status: 500},
		"/slow":      {Error: "timeout"},
		"/once":      to("http://SHOP.example:8080/new#top"),
		"/a/twice":   to("../once"),
		"/away": to(
			"https://other.example/",
		),
		"/ping":   to("/pong"),
		"/pong":   to("/ping"),
		"/astray": to("/nowhere?id=1"),
	})
	wanted := []string{
		"/new ok []", "/茶 ok []", "/gone gone []", "/broken failed []", "/slow failed []", "/old missing []",
		"/once ok [/new]", "/a/twice chain [/once /new]", "/away ok [https://other.example/]",
		"/ping loop [/pong /ping]", "/astray missing [/nowhere?id=1]",
	}
	var addresses []string
	for _, want := range wanted {
		addresses = append(addresses, strings.Fields(want)[0])
	}
	journeys, err := move.Check(t.Context(), edge, append(addresses, "/deep"))
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range wanted {
		if got := fmt.Sprint(journeys[i].Address, " ", journeys[i].Verdict, " ", journeys[i].Via); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
	if endless := journeys[len(wanted)]; endless.Verdict != move.Loop {
		t.Errorf("redirects without an end: %v", endless)
	}
	missing := move.Findings(edge.Domain, journeys).GetMissing()
	if len(missing) != 2 || missing[0].GetQueried() ||
		missing[1].GetPath() != "/nowhere?id=1" || !missing[1].GetQueried() {
		t.Errorf("missing are %v", missing)
	}
}
