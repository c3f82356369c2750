package webhook_test

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"suodi/control/feature/webhooks/webhook"
	"suodi/control/state/statepb"
)

// A message lists the groups that need a new code in the chat's language, each with a link that
// is not stored in the event.
func TestGroups(t *testing.T) {
	due := &statepb.Event{Id: "e1", Type: "live.due", Count: 1, Links: []*statepb.EventLink{{
		Domain: "go.example.com", Slug: "a", Title: "福利群", TimeZone: "Asia/Shanghai", Slots: []*statepb.EventSlot{
			{Id: 1, Name: "一群", Ends: 1}, {Id: 2, Name: "二群", Waits: true}, {Id: 3, Name: "三群", Counted: true, Left: 18},
		},
	}}}
	for format, want := range map[string][]string{
		webhook.WeCom: {
			"今天有 2 个群码要换", "有 1 个群快满了",
			"福利群 · 一群", "已停用", "还没有群码", "还剩 18 个名额",
			"https://console.example/replace#a-1", "#a-3",
		},
		webhook.Slack: {
			"Group codes to replace today: 2", "need a spare group: 1",
			"ended", "has no code yet", "18 places left", "https://console.example/replace#a-2",
		},
	} {
		o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: format}, due)
		o.slotLink = func(_ context.Context, _, slug string, slot uint32) string {
			return "https://console.example/replace#" + slug + "-" + string(rune('0'+slot))
		}
		o.run(t, func(_ *http.Request, raw string) (int, string) {
			var body any
			if err := json.Unmarshal([]byte(raw), &body); err != nil {
				t.Error(err)
			}
			message, _ := json.Marshal(body)
			for _, w := range want {
				if !strings.Contains(string(message), w) {
					t.Errorf("%s: %q is missing in %s", format, w, message)
				}
			}
			return 200, "{}"
		}, 1)
	}
	if strings.Contains(due.String(), "replace") {
		t.Error("the stored event contains the links")
	}
}

// A message without room for every group ends with a link to the list of groups.
func TestManyGroups(t *testing.T) {
	due := &statepb.Event{Id: "e1", Type: "live.due", Count: 1, Links: []*statepb.EventLink{{Domain: "go.example.com", Slug: "a"}}}
	for i := range uint32(40) {
		due.Links[0].Slots = append(due.Links[0].Slots, &statepb.EventSlot{Id: i + 1, Name: "群", Waits: true})
	}
	o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: webhook.WeCom}, due)
	o.slotLink = func(context.Context, string, string, uint32) string {
		return "https://console.example/replace#" + strings.Repeat("x", 100)
	}
	o.run(t, func(_ *http.Request, raw string) (int, string) {
		if !strings.Contains(raw, "个\\nhttps://console.example/groups") || len(raw) > 2048+100 {
			t.Errorf("%d bytes: %s", len(raw), raw)
		}
		return 200, "{}"
	}, 1)
}
