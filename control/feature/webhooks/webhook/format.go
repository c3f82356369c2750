package webhook

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"suodi/control/state/statepb"
)

// The formats.
const (
	Generic  = "generic"
	WeCom    = "wecom"
	DingTalk = "dingtalk"
	Feishu   = "feishu"
	Slack    = "slack"
	Mail     = "mail" // to the address of a mailto URL
)

// Payload is an event in the generic format.
type Payload struct {
	ID    string    `json:"id"`
	Type  string    `json:"type"`
	At    time.Time `json:"at"`
	Actor string    `json:"actor"`
	Count uint64    `json:"count"`
	Links []Link    `json:"links" doc:"The links that it is about; if there are more than 16, the first 16."`
	All   []Slugs   `json:"all,omitempty" doc:"All links if there are more than 16. Only in GET /v1/events."`
}

// Slugs are links of a domain.
type Slugs struct {
	Domain string   `json:"domain"`
	Slugs  []string `json:"slugs"`
}

// Link is a link of an event.
type Link struct {
	Domain string      `json:"domain"`
	Slug   string      `json:"slug"`
	URL    string      `json:"url"`
	Title  string      `json:"title"`
	People uint64      `json:"people,omitempty"`
	Bots   uint64      `json:"bots,omitempty"`
	Slots  []EventSlot `json:"slots,omitempty"`
	Posts  []Post      `json:"posts,omitempty"`
	Text   string      `json:"text,omitempty" doc:"Report or alarm, in English."`
}

// Post is an entry of a link's week that is to be posted today.
type Post struct {
	Title string `json:"title"`
	Hours string `json:"hours,omitempty"` // in the domain's time zone; absent: all day
	Text  string `json:"text"`            // to be posted, including the short link
	// Tomorrow means that it begins tomorrow, before the hour at which that day's event is sent.
	Tomorrow bool `json:"tomorrow,omitempty"`
}

func postsOf(l *statepb.EventLink) (posts []Post) {
	for _, p := range l.GetPosts() {
		posts = append(posts, Post{Title: p.GetTitle(), Hours: p.GetHours(), Text: p.GetText(), Tomorrow: p.GetTomorrow()})
	}
	return posts
}

// EventSlot is a group of a live code whose code needs attention.
type EventSlot struct {
	ID         uint32     `json:"id"`
	Name       string     `json:"name"`
	Ends       *time.Time `json:"ends,omitempty"`
	Left       *uint32    `json:"left,omitempty"`        // places left; absent if they are not counted
	ReplaceURL string     `json:"replace_url,omitempty"` // valid for a day, only for this group
}

func slotsOf(l *statepb.EventLink) (slots []EventSlot) {
	for _, s := range l.GetSlots() {
		slot := EventSlot{ID: s.GetId(), Name: s.GetName(), ReplaceURL: s.GetReplaceUrl()}
		if s.GetEnds() != 0 {
			slot.Ends = new(time.Unix(s.GetEnds(), 0).UTC())
		}
		if s.GetCounted() {
			slot.Left = new(s.GetLeft())
		}
		slots = append(slots, slot)
	}
	return slots
}

// PayloadOf returns an event in the generic format.
func PayloadOf(e *statepb.Event) Payload {
	p := Payload{ID: e.GetId(), Type: e.GetType(), At: time.Unix(0, e.GetAt()).UTC(), Actor: e.GetActor(), Count: e.GetCount(), Links: []Link{}}
	for _, s := range e.GetAll() {
		p.All = append(p.All, Slugs{s.GetDomain(), s.GetSlugs()})
	}
	for _, l := range e.GetLinks() {
		p.Links = append(
			p.Links,
			Link{
				Domain: l.GetDomain(),
				Slug:   l.GetSlug(),
				URL:    l.GetUrl(),
				Title:  l.GetTitle(),
				People: l.GetPeople(),
				Bots:   l.GetBots(),
				Slots:  slotsOf(l),
				Posts:  postsOf(l),
				Text:   l.GetText(),
			},
		)
	}
	return p
}

// intervals are the shortest times between two messages of a robot that services accept: WeCom and
// DingTalk accept 20 per minute, Feishu 100, Slack one per second. DingTalk blocks robots that
// send more for ten minutes.
var intervals = map[string]time.Duration{WeCom: 3 * time.Second, DingTalk: 3 * time.Second, Feishu: 600 * time.Millisecond, Slack: time.Second}

// Payloads is the body of a request with several events.
type Payloads struct {
	Events []Payload `json:"events" doc:"Oldest first."`
}

// bodyOf returns events in the generic format: a single one, or a list if the webhook asked for that.
func bodyOf(w *statepb.Webhook, events []*statepb.Event) any {
	if w.GetBatch() == 0 {
		return PayloadOf(events[0])
	}
	all := Payloads{}
	for _, e := range events {
		all.Events = append(all.Events, PayloadOf(e))
	}
	return all
}

// newRequest returns the request that delivers events: one, unless the webhook asked for several. now is
// for timestamps and relative times.
func newRequest(ctx context.Context, w *statepb.Webhook, events []*statepb.Event, now time.Time) (*http.Request, error) {
	target := w.GetUrl()
	timestamp := strconv.FormatInt(now.Unix(), 10)
	var body any
	text := ""
	if w.GetFormat() != Generic {
		text = messageOf(w.GetFormat(), events[0], now)
	}
	switch w.GetFormat() {
	case WeCom:
		body = map[string]any{"msgtype": "text", "text": map[string]string{"content": text}}
	case DingTalk:
		body = map[string]any{"msgtype": "text", "text": map[string]string{"content": text}}
		if w.GetSecret() != "" {
			at := strconv.FormatInt(now.UnixMilli(), 10)
			sign := base64.StdEncoding.EncodeToString(sum(w.GetSecret(), at+"\n"+w.GetSecret()))
			separator := "?"
			if strings.Contains(target, "?") {
				separator = "&"
			}
			target += separator + "timestamp=" + at + "&sign=" + url.QueryEscape(sign)
		}
	case Feishu:
		message := map[string]any{"msg_type": "text", "content": map[string]string{"text": text}}
		if w.GetSecret() != "" {
			// Feishu uses the text to sign as the key, and signs an empty message.
			message["timestamp"] = timestamp
			message["sign"] = base64.StdEncoding.EncodeToString(sum(timestamp+"\n"+w.GetSecret(), ""))
		}
		body = message
	case Slack:
		body = map[string]any{"text": text, "mrkdwn": false} // or *stars* in a title would be markup
	default:
		body = bodyOf(w, events)
	}
	encoded, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, target, bytes.NewReader(encoded))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json; charset=utf-8")
	r.Header.Set("User-Agent", "Suodi-Webhook/1")
	if w.GetFormat() == Generic {
		r.Header.Set("Suodi-Event", events[len(events)-1].GetId())
		r.Header.Set("Suodi-Timestamp", timestamp)
		if w.GetSecret() != "" {
			r.Header.Set("Suodi-Signature", "v1="+hex.EncodeToString(sum(w.GetSecret(), timestamp+"."+string(encoded))))
		}
	}
	return r, nil
}

// sum returns the HMAC-SHA256 of a text.
func sum(key, text string) []byte {
	h := hmac.New(sha256.New, []byte(key))
	h.Write([]byte(text))
	return h.Sum(nil)
}
