package example

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
)

// partner is the partner's id, and the ending of its link.
const partner = "li"

// partners are a partner's name and the shop's currency, by language.
var partners = map[string][2]string{"en": {"Li’s Pottery", "EUR"}, "zh": {"李姐陶艺", "CNY"}}

func (s Shop) addPartner(ctx context.Context, language string) error {
	body, err := json.Marshal(map[string]any{"title": partners[language][0]})
	if err != nil {
		return err
	}
	return s.ask(ctx, http.MethodPut, "/v1/partners/"+partner, body)
}

func partnersLink(language string) Link {
	return Link{
		Slug: partner, Title: partners[language][0], URL: "https://shop.example.com/",
		Tags: []string{"partner:" + partner}, ClickParameter: "sclid", daily: 20, sources: []string{""},
	}
}

// sell reports the orders of sixty customers, some visits by links of their own, and what a partner has sold.
func (s Shop) sell(ctx context.Context, language string, links []Link) error {
	send, stop := s.Edge(ctx)
	defer stop()
	currency, now := partners[language][1], time.Now()
	var err error
	var table bytes.Buffer
	table.WriteString("order,customer,value,currency,at\n")
	report := func(order, customer string, value int, at time.Time) {
		fmt.Fprintf(&table, "%s,%s,%d,%s,%s\n", order, customer, value, currency, at.UTC().Format(time.RFC3339))
	}
	sold, came := &clicks.Batch{}, &clicks.Batch{}
	add := func(to *clicks.Batch, sale *feedpb.Sale, clicked time.Time, slug string) {
		sale.Click = (&clicks.Origin{At: clicked.Unix(), Link: link.Key{Domain: Domain, Slug: link.Slug(slug)}}).Append(nil)
		encoded, wrong := proto.Marshal(sale)
		to.Sales, err = append(to.Sales, encoded), errors.Join(err, wrong)
	}
	for i := range 60 {
		ago := i // days since the last order
		if i%5 == 4 {
			ago += 95
		} else if i%12 == 7 {
			ago = 86
		}
		for n := range 1 + 24/(i+2) {
			report(fmt.Sprintf("T%d-%d", i, n), fmt.Sprint("V", 2001+i), 30+7*((5*i+3*n)%20), now.AddDate(0, 0, -ago-20*n))
		}
		if at := now.AddDate(0, 0, -ago-1); i%2 == 0 { // customers are numbered as they come
			add(came, &feedpb.Sale{Id: []byte{0}, Visitor: uint32(i + 1), At: at.Unix(), Domain: Domain}, at, links[i%len(links)].Slug)
		}
	}
	for n := range 12 {
		order, at := fmt.Sprint("L-", 1001+n), now.AddDate(0, 0, -3*n-1)
		sale, wrong := sales.Report{Order: order, At: at}.Check(nil, Domain)
		if wrong != nil {
			return wrong
		}
		add(sold, sale, at.Add(-time.Hour), partner)
		report(order, "", 60+11*n, at)
	}
	if err == nil {
		_, err = send(sold)
	}
	if err == nil {
		err = s.post(ctx, "/v1/conversions/file", table.Bytes())
	}
	if err == nil {
		_, err = send(came)
	}
	return err
}
