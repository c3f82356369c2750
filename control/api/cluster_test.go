package api_test

import (
	"net/http"
	"testing"
	"time"

	"suodi/control"
	"suodi/control/protocol/feed"
)

// start starts a complete control node, for tests of background work.
func start(t testing.TB, config control.Config) *node {
	t.Helper()
	config.Dir, config.API, config.Feed, config.Raft = t.TempDir(), "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
	config.BaseURL, config.Version = "https://go.example.com", "test"
	config.ForecastPatience = time.Hour // Test machines are busy.
	s, err := control.Open(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return &node{
		t: t, token: s.Token(), url: s.APIURL(), client: newClient(http.DefaultTransport),
		feed: feed.FollowConfig{Upstreams: []string{s.FeedAddress()}},
	}
}
