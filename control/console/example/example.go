// Package example is a tea shop: links, campaigns, groups, a week, customers, a partner and the visits of sixty days,
// to look at before one has any of one's own, and for pictures of the console. It fills a new node through its API and
// its feed, as people and edges do, and must not know how either stores what it gets.
package example

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/credentials/insecure"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// Domain is the domain of the shop's links.
const Domain = "cha.example"

// liveSlug is the slug of the live code.
const liveSlug = "fuli"

// mostDaily is more than the clicks of all links on a day.
const mostDaily = 100_000

// Link is a link with its number of clicks.
type Link struct {
	Slug  string   `json:"slug"`
	URL   string   `json:"url"`
	Title string   `json:"title"`
	Guard []string `json:"guard,omitempty"`
	Tags  []string `json:"tags,omitempty"`

	ClickParameter string         `json:"click_parameter,omitempty"`
	UTM            link.UTM       `json:"utm,omitzero"`
	Live           map[string]any `json:"live,omitempty"`
	Week           map[string]any `json:"week,omitempty"`

	daily   int      // clicks a day
	weekly  int      // factor for one day of the week; 0: all days are alike
	sources []string // of its clicks, the most frequent first; none: mostly unknown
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
	settings := fmt.Appendf(nil, `{"time_zone":%q,"page_name":%q}`, s.Zone, groups[language].shop)
	if err := s.ask(ctx, http.MethodPatch, "/v1/domains/"+Domain, settings); err != nil {
		return err
	}
	links := tracked(Links(language), campaigns[language].tag)
	// All links are imported with a date in the past: clicks from before a link was made do not count as its own.
	all := slices.Concat(links, []Link{s.liveCode(language), s.week(language), partnersLink(language)})
	if err := s.addPartner(ctx, language); err != nil {
		return err
	}
	if err := s.Import(ctx, Domain, all); err != nil {
		return err
	}
	if err := s.sell(ctx, language, links); err != nil {
		return err
	}
	if err := s.addCampaigns(ctx, language, links); err != nil {
		return err
	}
	return s.Visit(ctx, Domain, all)
}

// tracked gives the links with a tag what a campaign's links have: order tracking, and UTM parameters.
func tracked(links []Link, tag string) []Link {
	channels := []link.UTM{
		{Source: "newsletter", Medium: "email"},
		{Source: "weibo", Medium: "social"},
		{Source: "wechat", Medium: "social"},
	}
	count := 0
	for i := range links {
		if slices.Contains(links[i].Tags, tag) {
			links[i].ClickParameter = "sclid"
			links[i].UTM = channels[count%len(channels)]
			count++
		}
	}
	return links
}

// liveCode returns a live code with a group for each branch, the first of which needs a new code today.
func (s Shop) liveCode(language string) Link {
	texts, now := groups[language], s.now().UTC()
	code := Link{Slug: liveSlug, Title: texts.title, URL: "https://shop.example.com/", daily: 14}
	var slots []map[string]any
	for i, name := range texts.names {
		slots = append(slots, map[string]any{
			"name": name, "topic": texts.branches[i], "size": 200, "members": 164 - 37*i,
			"url":   fmt.Sprintf("https://weixin.qq.com/g/AwYAAExample%d", i),
			"since": now.AddDate(0, 0, -90).Format(time.RFC3339),
			"ends":  now.Add(time.Duration(48*i+15) * time.Hour).Format(time.RFC3339),
		})
		code.sources = append(code.sources, "qr:"+texts.branches[i])
	}
	code.Live = map[string]any{"slots": slots}
	return code
}

// week returns a link with something to post today, and in two days.
func (s Shop) week(language string) Link {
	texts := groups[language]
	weekday := func(ahead int) []string {
		return []string{strings.ToLower(s.now().AddDate(0, 0, ahead).Weekday().String()[:3])}
	}
	entries := []map[string]any{
		{
			"days": weekday(0), "hours": "20:00-22:00", "title": texts.live[0], "text": texts.live[1],
			"url": "https://live.example.com/room/2716",
		},
		{"days": weekday(2), "title": texts.sale[0], "text": texts.sale[1], "url": "https://shop.example.com/friday"},
	}
	return Link{
		Slug: "week", Title: texts.week, URL: "https://shop.example.com/", Week: map[string]any{"entries": entries},
		daily: 40, sources: []string{liveSlug + ".1", liveSlug + ".2", liveSlug + ".3"},
	}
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
	random := newRandom()
	spool, at := clicks.NewSpool(), clicks.Position{}
	for ago := 59; ago >= 0; ago-- {
		window := &clicks.Batch{Spool: spool, At: clicks.Position{From: at.From, To: at.From + mostDaily}, Last: true}
		lastHour := clicks.Hours
		if ago == 0 {
			lastHour = hour
		}
		window.Sums = sums(random, domain, today-clicks.Day(ago), lastHour, links)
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
