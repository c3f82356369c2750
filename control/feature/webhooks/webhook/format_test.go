package webhook_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/webhooks/webhook"
	"suodi/control/state/statepb"
)

var linkCreated = &statepb.Event{
	Id: "e1", Type: "link.created", At: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC).UnixNano(), Actor: "ops", Count: 20,
	Links: []*statepb.EventLink{{Domain: "go.example.com", Slug: "a", Url: "https://example.org/", Title: "A"}},
}

func mac(key, text string) []byte {
	h := hmac.New(sha256.New, []byte(key))
	h.Write([]byte(text))
	return h.Sum(nil)
}

// Each format has the body and the signature that its documentation requires.
func TestFormats(t *testing.T) {
	for format, look := range map[string]func(r *http.Request, body map[string]any, raw string){
		webhook.Generic: func(r *http.Request, body map[string]any, raw string) {
			if body["type"] != "link.created" || body["count"] != 20.0 || body["at"] != "2026-01-02T03:04:05Z" || r.Header.Get("Suodi-Event") != "e1" {
				t.Errorf("generic: %v", body)
			}
			want := "v1=" + hex.EncodeToString(mac("key", r.Header.Get("Suodi-Timestamp")+"."+raw))
			if got := r.Header.Get("Suodi-Signature"); got != want {
				t.Errorf("generic: signed %s, want %s", got, want)
			}
		},
		webhook.WeCom: func(_ *http.Request, body map[string]any, _ string) {
			if text, _ := body["text"].(map[string]any); body["msgtype"] != "text" || !strings.Contains(text["content"].(string), "(20 links)\ngo.example.com/a → https://example.org/") {
				t.Errorf("wecom: %v", body)
			}
		},
		webhook.DingTalk: func(r *http.Request, body map[string]any, _ string) {
			q := r.URL.Query()
			want := base64.StdEncoding.EncodeToString(mac("key", q.Get("timestamp")+"\nkey"))
			if q.Get("sign") != want || q.Get("token") != "x" || body["msgtype"] != "text" {
				t.Errorf("dingtalk: %s %v", r.URL, body)
			}
		},
		webhook.Feishu: func(_ *http.Request, body map[string]any, _ string) {
			at, _ := body["timestamp"].(string)
			if body["sign"] != base64.StdEncoding.EncodeToString(mac(at+"\nkey", "")) || body["msg_type"] != "text" || at == "" {
				t.Errorf("feishu: %v", body)
			}
		},
		webhook.Slack: func(_ *http.Request, body map[string]any, _ string) {
			if text, _ := body["text"].(string); !strings.HasPrefix(text, "Suodi: link.created") {
				t.Errorf("slack: %v", body)
			}
		},
	} {
		seen := false
		o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/in?token=x", Format: format, Secret: "key"}, linkCreated)
		o.run(t, func(r *http.Request, raw string) (int, string) {
			var body map[string]any
			if err := json.Unmarshal([]byte(raw), &body); err != nil {
				t.Error(err)
			}
			look(r, body, raw)
			seen = true
			return 200, "{}"
		}, 1)
		if !seen {
			t.Errorf("%s: nothing was sent", format)
		}
	}
}

// A robot's error in a successful response is a failure.
func TestRobotRefuses(t *testing.T) {
	o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: webhook.DingTalk}, linkCreated)
	answers := []string{`{"errcode":310000,"errmsg":"sign not match"}`, `{"errcode":0}`}
	o.run(t, func(*http.Request, string) (int, string) {
		answer := answers[0]
		answers = answers[1:]
		return 200, answer
	}, 2)
	if got := o.tries[0].GetError(); !strings.Contains(got, "310000 sign not match") {
		t.Errorf("first attempt: %q", got)
	}
	if o.tries[1].GetError() != "" || o.waiting != 0 {
		t.Errorf("second attempt: %v", o.tries[1])
	}
}
