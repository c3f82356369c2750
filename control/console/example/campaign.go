package example

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
)

// The campaign has run for campaignDays, and has campaignDaysLeft to go.
const campaignDays, campaignDaysLeft = 13, 7

// campaigns are the campaign's title and the tag of its links, by language.
var campaigns = map[string]struct{ title, tag string }{"en": {"Spring tea", "spring"}, "zh": {"春茶季", "春茶"}}

// addCampaigns saves a campaign whose goal is orders, with the orders that its links have brought, and one for the
// branches.
func (s Shop) addCampaigns(ctx context.Context, language string, links []Link) error {
	texts := campaigns[language]
	day := func(ahead int) string { return s.now().AddDate(0, 0, ahead).Format(time.DateOnly) }
	for name, fields := range map[string]map[string]any{
		"spring": {
			"title": texts.title, "tag": texts.tag, "start": day(-campaignDays), "end": day(campaignDaysLeft),
			"goal": "orders", "target": 400,
		},
		"branches": {"title": groups[language].title, "links": []string{Domain + "/" + liveSlug}, "start": day(-29)},
	} {
		body, err := json.Marshal(fields)
		if err != nil {
			return err
		}
		if err := s.ask(ctx, http.MethodPut, "/v1/campaigns/"+name, body); err != nil {
			return err
		}
	}
	selling := slices.DeleteFunc(slices.Clone(links), func(l Link) bool { return !slices.Contains(l.Tags, texts.tag) })
	orders, table, err := s.campaignOrders(selling, partners[language][1])
	if err != nil {
		return err
	}
	send, stop := s.Edge(ctx)
	defer stop()
	if _, err := send(orders); err != nil {
		return err
	}
	return s.post(ctx, "/v1/conversions/file", table)
}

// campaignOrders returns the orders that some links brought during the campaign, and in as many days before it: as
// browsers report them, and as the table with which the shop confirms them.
func (s Shop) campaignOrders(links []Link, currency string) (*clicks.Batch, []byte, error) {
	const clicksPerOrder, clicksPerOrderBefore = 50, 70
	random, now := newRandom(), s.now()
	orders, table := &clicks.Batch{}, []byte("order,value,currency,at\n")
	for ago := range 2 * (campaignDays + 1) {
		midnight := time.Date(now.Year(), now.Month(), now.Day()-ago, 0, 0, 0, 0, now.Location())
		perOrder := clicksPerOrder
		if ago > campaignDays {
			perOrder = clicksPerOrderBefore
		}
		for _, l := range links {
			for range l.daily/perOrder + random.IntN(2) {
				click := sampleClick(random, l)
				clicked := midnight.Add(time.Duration(60*click.Hour+random.IntN(30)) * time.Minute)
				ordered := clicked.Add(time.Duration(2+random.IntN(25)) * time.Minute)
				if click.Values[clicks.Bot] != "" || ordered.After(now) {
					continue
				}
				origin := &clicks.Origin{
					At: clicked.Unix(), Link: link.Key{Domain: Domain, Slug: link.Slug(l.Slug)}, Values: click.Values,
				}
				number, value := fmt.Sprint("S-", 5001+len(orders.Sales)), 24+7*random.IntN(9)
				order, err := encodeOrder(number, origin, ordered)
				if err != nil {
					return nil, nil, err
				}
				orders.Sales = append(orders.Sales, order)
				table = fmt.Appendf(table, "%s,%d,%s,%s\n", number, value, currency, ordered.UTC().Format(time.RFC3339))
			}
		}
	}
	return orders, table, nil
}

// encodeOrder returns an order as edges send it.
func encodeOrder(number string, click *clicks.Origin, at time.Time) ([]byte, error) {
	sale, err := sales.Report{Order: number, At: at}.Check(nil, Domain)
	if err != nil {
		return nil, err
	}
	sale.Click = click.Append(nil)
	return proto.Marshal(sale)
}
