package edge_test

import (
	"net/http"
	"strings"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// An edge answers unknown hosts as its default domain. A link that leads to
// itself by such a host would redirect its visitors in a loop.
func TestCircular(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	const here = "192.0.2.2:8080"
	putLink(t, server, "round", func(f *link.RecordFields) { f.Destination = "http://" + here + "/round?again=1#top" })
	putLink(t, server, "over", func(f *link.RecordFields) { f.State, f.Fallback = link.StateArchived, "http://"+here+"/over" })

	fetch(t, server, "/round", request{}).want(t, "first", http.StatusFound, "http://"+here+"/round?again=1#top")
	second := fetch(t, server, "/round?again=1", request{host: here})
	second.want(t, "second", http.StatusNotFound, "")
	if !strings.Contains(second.body, "does not go anywhere") || second.location != "" {
		t.Errorf("the second answer leads to %q and says %s", second.location, second.body)
	}
	putLink(t, server, "secure-round", func(f *link.RecordFields) { f.Destination = "https://" + here + "/secure-round" })
	behindProxy := request{host: here, header: map[string]string{"X-Forwarded-Proto": "https"}}
	fetch(t, server, "/secure-round", behindProxy).want(t, "behind a proxy that decrypts", http.StatusNotFound, "")
	fetch(t, server, "/secure-round", request{host: here}).want(t, "to the encrypted address", http.StatusFound, "")
	fetch(t, server, "/over", request{host: here}).want(t, "a fallback", http.StatusNotFound, "")

	// Other URLs of such a host may be other links, or belong to another
	// server.
	for slug, to := range map[string]string{
		"chained": "http://" + here + "/plain", "site": "http://" + here + "/", "secure": "https://" + here + "/secure", "near": "http://" + here + "0/near",
	} {
		putLink(t, server, slug, func(f *link.RecordFields) { f.Destination = to })
		fetch(t, server, "/"+slug, request{host: here}).want(t, slug, http.StatusFound, to)
	}
}
