package webhook

import (
	"io"
	"strings"
	"testing"
	"time"

	"suodi/control/state/statepb"
)

// TestMentions checks that no slug notifies everybody in a chat.
func TestMentions(t *testing.T) {
	t.Parallel()
	event := &statepb.Event{Type: "link.created", Count: 1, Links: []*statepb.EventLink{{Domain: "go.example.com", Slug: `<!channel>@all<at user_id="all">`, Url: "https://example.org/?a=1&b=2"}}}
	for format, never := range map[string][]string{Slack: {"<!channel>"}, WeCom: {"<"}, Feishu: {"<"}} {
		r, err := newRequest(t.Context(), &statepb.Webhook{Url: "https://chat.example/", Format: format}, []*statepb.Event{event}, time.Unix(0, 0))
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Fatal(err)
		}
		text := strings.NewReplacer(`\u003c`, "<", `\u003e`, ">", `\u0026`, "&").Replace(string(body))
		if format == Slack && !strings.Contains(string(body), `"mrkdwn":false`) {
			t.Errorf("titles are markup in %s", body)
		}
		for _, mention := range never {
			if strings.Contains(text, mention) {
				t.Errorf("%s is sent %s", format, text)
			}
		}
	}
}
