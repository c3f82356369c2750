package example

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// blockRows is how many clicks a block of rows has at most.
const blockRows = 1000

// newRandom returns the same numbers each time, so that the shop looks the same.
func newRandom() *rand.Rand { return rand.New(rand.NewPCG(7, 11)) }

// sums returns the clicks of a day up to and including an hour: added up, and one by one for filters.
func sums(random *rand.Rand, domain string, day clicks.Day, lastHour int, links []Link) (encoded [][]byte) {
	all, rows, count := map[clicks.Subject]*clicks.Sum{}, &clicks.RowWriter{}, uint64(0)
	end := func() {
		if rows.Size() > 0 {
			encoded = append(encoded, rows.AppendBlock(clicks.RowsHead(day, count).Append(nil)))
		}
		rows = &clicks.RowWriter{} // blocks must not need earlier ones: nodes soon forget the texts of past days
	}
	for i, l := range links {
		n := float64(l.daily) * (1 + 0.2*math.Sin(float64(day)/5+float64(i))) * (0.85 + 0.3*random.Float64()) * (0.75 + float64(day-20_000)/4000)
		if l.weekly > 0 && int(day)%7 == i%7 {
			n *= float64(l.weekly)
		}
		for range int(n) {
			click := sampleClick(random, l)
			if click.Hour > lastHour {
				continue
			}
			addToSums(all, domain, day, &click)
			addRow(rows, domain, &click)
			if count++; count%blockRows == 0 {
				end()
			}
		}
	}
	end()
	for _, sum := range all {
		encoded = append(encoded, sum.Append(nil))
	}
	slices.SortFunc(encoded, func(a, b []byte) int { return slices.Compare(a, b) })
	return encoded
}

func addToSums(all map[clicks.Subject]*clicks.Sum, domain string, day clicks.Day, click *clicks.Click) {
	for _, subject := range click.AppendSubjects(nil, link.Domain(domain)) {
		if all[subject] == nil {
			all[subject] = &clicks.Sum{Head: clicks.Head{Day: day, Subject: subject}}
		}
		all[subject].Count(click)
	}
}

func addRow(to *clicks.RowWriter, domain string, c *clicks.Click) {
	row := clicks.Row{Minute: uint16(c.Hour*60) + uint16(c.Visitor%60), Visitor: c.Visitor}
	row.Texts[clicks.LinkTable] = to.Number(clicks.LinkTable, []byte(domain+"\x00"+c.Values[clicks.Slug]))
	for table := clicks.ClientTable; table < clicks.RowTables; table++ {
		row.Texts[table] = to.Number(table, clicks.AppendRowText(nil, table, func(d clicks.Dimension) string { return c.Values[d] }))
	}
	to.Add(&row)
}

func sampleClick(random *rand.Rand, l Link) clicks.Click {
	pick := func(words ...string) string {
		return words[min(int(math.Abs(random.NormFloat64())*float64(len(words))/2.2), len(words)-1)]
	}
	c := clicks.Click{Hour: 8 + random.IntN(16), Visitor: uint32(random.IntN(9000)) * 0x9e3779b1}
	if random.IntN(6) == 0 { // Some people are up at night.
		c.Hour = random.IntN(8)
	}
	c.Values[clicks.Slug] = l.Slug
	if random.IntN(9) == 0 {
		c.Values[clicks.Bot] = pick("googlebot", "bingbot", "baiduspider")
		return c
	}
	c.Values[clicks.Platform] = pick("wechat", "wechat", "wechat", "qq", "browser", "douyin", "alipay")
	c.Values[clicks.Device] = pick("mobile", "mobile", "desktop", "tablet")
	c.Values[clicks.OS] = pick("android", "ios", "harmonyos")
	if c.Values[clicks.Device] == "desktop" {
		c.Values[clicks.OS] = "windows"
	}
	c.Values[clicks.Country] = "CN"
	c.Values[clicks.Region] = pick("CN-GD", "CN-ZJ", "CN-SH", "CN-SC", "CN-BJ", "CN-FJ")
	c.Values[clicks.Referrer] = pick("", "", "weibo.com", "shop.example.com")
	switch {
	case len(l.sources) > 0:
		c.Values[clicks.Source] = pick(l.sources...)
	case random.IntN(20) == 0: // The groups have a few hundred members, so few of all clicks are theirs.
		c.Values[clicks.Source] = pick(liveSlug+".1", liveSlug+".2", liveSlug+".3")
	}
	return c
}

// discard is a feed.Replica that keeps only the cluster and the revision.
type discard struct {
	cluster string
	at      link.Revision
}

func (d *discard) Held() (string, link.Revision)                     { return d.cluster, d.at }
func (d *discard) Begin(cluster string, _ bool) error                { d.cluster = cluster; return nil }
func (*discard) Bucket(uint16, link.Revision, []*feedpb.Entry) error { return nil }
func (d *discard) End(to link.Revision) error                        { d.at = to; return nil }
func (d *discard) Delta(delta *feedpb.Delta) error {
	d.at = feed.ToRevision(delta.GetRevision())
	return nil
}
func (*discard) Heartbeat(link.Revision, time.Time) {}
func (*discard) Filters() []*feedpb.FilterStatus    { return nil }
func (*discard) Connected(bool, error)              {}
