// Package example is a tea shop: links, groups, a week, customers, a partner and the visits of sixty days, to look at
// before one has any of one's own, and for pictures of the console. It fills a new node through its API and its feed, as
// people and edges do, and must not know how either stores what it gets.
package example

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/credentials/insecure"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
)

// Domain is the domain of the shop's links.
const Domain = "cha.example"

// mostDaily is more than the clicks of all links on a day.
const mostDaily = 100_000

// Link is a link with its number of clicks.
type Link struct {
	Slug  string   `json:"slug"`
	URL   string   `json:"url"`
	Title string   `json:"title"`
	Guard []string `json:"guard,omitempty"`
	Tags  []string `json:"tags,omitempty"`

	daily  int // clicks a day
	weekly int // factor for one day of the week; 0: all days are alike
}

// Links returns the shop's links in a language, en or zh, the most clicked last.
func Links(language string) []Link { return slices.Clone(links[language]) }

// Shop fills one node.
type Shop struct {
	API   string // its URL
	Token string // with all rights
	Feed  string // its address
	Zone  string // in which its people live, such as Asia/Shanghai; empty: UTC
}

// now returns the time on the shop's clock.
func (s Shop) now() time.Time {
	zone, err := time.LoadLocation(s.Zone)
	if err != nil {
		zone = time.UTC
	}
	return time.Now().In(zone)
}

// Open fills a new node whose first domain is Domain.
func (s Shop) Open(ctx context.Context, language string) error {
	all := Links(language)
	if err := s.Import(ctx, Domain, all); err != nil {
		return err
	}
	texts, now := groups[language], s.now()
	if err := s.ask(ctx, http.MethodPatch, "/v1/domains/"+Domain, fmt.Appendf(nil, `{"time_zone":%q,"page_name":%q}`, s.Zone, texts.shop)); err != nil {
		return err
	}
	soon := func(days float64) string {
		return now.Add(time.Duration(days * 24 * float64(time.Hour))).UTC().Format(time.RFC3339)
	}
	slots := []map[string]any{}
	for i, name := range texts.names {
		slots = append(slots, map[string]any{"name": name, "topic": texts.branches[i], "size": 200, "url": fmt.Sprintf("https://weixin.qq.com/g/AwYAAExample%d", i), "ends": soon(float64(2*i) + 0.6)})
	}
	day := strings.ToLower(now.Weekday().String()[:3])
	next := strings.ToLower(now.AddDate(0, 0, 2).Weekday().String()[:3])
	for path, body := range map[string]any{
		"/v1/live-codes": map[string]any{"slug": "fuli", "title": texts.title, "slots": slots, "fallback": map[string]any{"url": "https://shop.example.com/"}},
		"/v1/links": map[string]any{"slug": "week", "title": texts.week, "url": "https://shop.example.com/", "week": map[string]any{"entries": []map[string]any{
			{"days": []string{day}, "hours": "20:00-22:00", "title": texts.live[0], "text": texts.live[1], "url": "https://live.example.com/room/2716"},
			{"days": []string{next}, "title": texts.sale[0], "text": texts.sale[1], "url": "https://shop.example.com/friday"},
		}}},
	} {
		text, err := json.Marshal(body)
		if err == nil {
			err = s.post(ctx, path, text)
		}
		if err != nil {
			return err
		}
	}
	if err := s.sell(ctx, language, all); err != nil {
		return err
	}
	return s.Visit(ctx, Domain, append(all, Link{Slug: partner, daily: 90}))
}

// groups are the texts of groups and the week, by language.
var groups = map[string]struct {
	shop            string
	title, week     string
	names, branches []string
	live, sale      [2]string
}{
	"en": {
		"Cha House",
		"Tea friends", "This week",
		[]string{"Riverside 1", "Harbour 1", "North gate 1"},
		[]string{"Riverside", "Harbour", "North gate"},
		[2]string{"Live show", "The first spring tea is here. We are brewing it live tonight at eight: {link}"},
		[2]string{"Tea of the week", "This week’s tea, at a special price today: {link}"},
	},
	"zh": {
		"山岚茶馆",
		"山岚茶馆福利群", "本周",
		[]string{"滨江店 1 群", "西溪店 1 群", "城北店 1 群"},
		[]string{"滨江店", "西溪店", "城北店"},
		[2]string{"直播", "第一批明前茶到店啦！今晚 8 点直播开泡，前 50 单送一包小样，点这里进：{link}"},
		[2]string{"本周好茶", "本周好茶，今天特价：{link}"},
	},
}

func (s Shop) post(ctx context.Context, path string, body []byte) error {
	return s.ask(ctx, http.MethodPost, path, body)
}

func (s Shop) ask(ctx context.Context, method, path string, body []byte) error {
	request, err := http.NewRequestWithContext(ctx, method, s.API+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+s.Token)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode/100 != 2 {
		err = fmt.Errorf("%s: %s", path, text)
	}
	return err
}

// Import makes links of a domain that exists, with a creation date in the past.
func (s Shop) Import(ctx context.Context, domain string, links []Link) error {
	var file bytes.Buffer
	type row struct {
		Link
		Domain    string    `json:"domain"`
		CreatedAt time.Time `json:"created_at"`
	}
	for _, l := range links {
		if err := json.NewEncoder(&file).Encode(row{l, domain, time.Now().AddDate(0, 0, -90).UTC()}); err != nil {
			return err
		}
	}
	return s.post(ctx, "/v1/imports?format=ndjson", file.Bytes())
}

// Edge returns what sends clicks and orders like an edge that was disconnected, until stop is called.
func (s Shop) Edge(ctx context.Context) (send func(*clicks.Batch) (clicks.Receipt, error), stop func()) {
	edge := &feed.ClickSender{}
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = feed.Follow(ctx, feed.FollowConfig{
			EdgeID: "example", Version: "example", Upstreams: []string{s.Feed}, Credentials: insecure.NewCredentials(), Clicks: edge,
		}, &discard{}) // it ends when it is asked to
	}()
	return func(batch *clicks.Batch) (clicks.Receipt, error) {
			for {
				receipt, err := edge.Collect(ctx, "", batch)
				if err == nil {
					return receipt, nil
				}
				select { // it is not connected yet
				case <-ctx.Done():
					return receipt, fmt.Errorf("visits: %w", err)
				case <-time.After(20 * time.Millisecond):
				}
			}
		}, func() {
			cancel()
			<-ended
		}
}

// Visit sends clicks of the last sixty days, so that thirty can be compared with those before.
func (s Shop) Visit(ctx context.Context, domain string, links []Link) error {
	send, stop := s.Edge(ctx)
	defer stop()
	today, hour := clicks.DayOf(s.now())
	random := rand.New(rand.NewPCG(7, 11))
	spool, at := clicks.NewSpool(), clicks.Position{}
	for ago := 59; ago >= 0; ago-- {
		window := &clicks.Batch{Spool: spool, At: clicks.Position{From: at.From, To: at.From + mostDaily}, Last: true}
		share := 1.0
		if ago == 0 {
			share = float64(hour+1) / 24
		}
		window.Sums = sums(random, domain, today-clicks.Day(ago), share, links)
		for at.From < window.At.To {
			receipt, err := send(window)
			if err != nil {
				return err
			}
			at = receipt.Position
		}
	}
	return nil
}
