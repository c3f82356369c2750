package report_test

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/protobuf/proto"

	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// node is a node's state on disk.
type node struct {
	testing.TB
	store   *raftstore.Store
	machine timed
	random  *rand.Rand
	at      uint64
	minute  uint32 // 0: minutes are not counted
}

// timed measures how long applying entries takes, without log and disk.
type timed struct {
	state.Machine
	took time.Duration
}

func (t *timed) Apply(entry raftstore.Entry, r raftstore.Reader, b raftstore.Batch) (any, error) {
	began := time.Now()
	defer func() { t.took += time.Since(began) }()
	return t.Machine.Apply(entry, r, b)
}

func open(b *testing.B) *node {
	_, transport := raft.NewInmemTransport("n1")
	n := &node{TB: b, random: rand.New(rand.NewPCG(1, 2))}
	var err error
	n.store, err = raftstore.Open(b.Context(), raftstore.Config{
		Dir: b.TempDir(), NodeID: "n1", Transport: transport, StateMachine: &n.machine, Bootstrap: []raftstore.Peer{{ID: "n1", Address: "n1"}},
	})
	n.check(err)
	b.Cleanup(func() { n.check(n.store.Close()) })
	return n
}

func (n *node) check(err error) {
	n.Helper()
	if err != nil {
		n.Fatal(err)
	}
}

func (n *node) apply(op *statepb.Operation) {
	n.Helper()
	data, err := proto.Marshal(&statepb.Command{Time: today.Begin(time.UTC).UnixNano(), Operations: []*statepb.Operation{op}})
	n.check(err)
	result, _, err := n.store.Apply(n.Context(), data)
	n.check(err)
	if out := result.(*statepb.Result).GetOutcomes()[0]; out.GetRefusal() != 0 {
		n.Fatal(out)
	}
}

// value returns a random value, smaller ones more often.
func (n *node) value(name string, of int) string {
	return fmt.Sprintf("%s-%d", name, int(float64(of)*n.random.Float64()*n.random.Float64()*n.random.Float64()))
}

// sum returns an encoded sum with count clicks.
func (n *node) sum(head clicks.Head, count int) []byte {
	s := clicks.Sum{Head: head}
	for range count {
		c := clicks.Click{Hour: n.random.IntN(24), Visitor: n.random.Uint32()}
		for d, of := range map[clicks.Dimension]int{
			clicks.Platform: 20, clicks.OS: 6, clicks.Browser: 12, clicks.Device: 4, clicks.Country: 100, clicks.Region: 30, clicks.Language: 40,
			clicks.Referrer: 1000, clicks.Status: 2,
		} {
			c.Values[d] = n.value(d.String(), of)
		}
		if n.random.IntN(5) == 0 {
			c.Values[clicks.Bot] = n.value("bot", 9)
		}
		s.Count(&c)
	}
	return s.Append(nil)
}

func (n *node) add(sums ...[]byte) {
	spool := clicks.Spool{1}
	n.apply(&statepb.Operation{Operation: &statepb.Operation_AddClicks{AddClicks: &statepb.AddClicks{Sums: sums, Minute: n.minute, Spools: []*statepb.ClickProgress{
		{Spool: spool[:], From: &feedpb.ClickPosition{From: n.at}, To: &feedpb.ClickPosition{From: n.at + 1}},
	}}}})
	n.at++
}

func (n *node) compact(head clicks.Head, sums uint32) {
	n.apply(&statepb.Operation{Operation: &statepb.Operation_CompactClicks{CompactClicks: &statepb.CompactClicks{
		Compactions: []*statepb.ClickCompaction{{Head: head.Append(nil), Sums: sums}},
	}}})
}

const today clicks.Day = 20_000

func linkDay(slug string, day clicks.Day) clicks.Head {
	return clicks.Head{Day: day, Subject: clicks.Subject{Kind: clicks.OfLink, Domain: "go.example.com", Name: slug}}
}

// BenchmarkPage runs the queries of a link's page: totals, series, and the most frequent
// values of six dimensions, for 30 days and the 30 before. The link has 20,000 clicks per day
// and 60 uncompacted sums of today.
func BenchmarkPage(b *testing.B) {
	n := open(b)
	for day := today - 59; day <= today; day++ {
		n.add(n.sum(linkDay("hot", day), 20_000))
		n.compact(linkDay("hot", day), 1)
	}
	for range 60 {
		n.add(n.sum(linkDay("hot", today), 30))
	}
	q := report.Question{Subjects: []report.Subject{report.Always(linkDay("hot", 0).Subject)}, From: today - 29, To: today}
	for b.Loop() {
		view, err := n.store.View()
		n.check(err)
		_, err = q.Totals(b.Context(), view)
		n.check(err)
		_, err = q.Before().Totals(b.Context(), view)
		n.check(err)
		for _, of := range []clicks.Dimension{clicks.Platform, clicks.Country, clicks.Region, clicks.Referrer, clicks.Device, clicks.Language} {
			_, err := q.Top(b.Context(), view, of, 10)
			n.check(err)
		}
		n.check(view.Close())
	}
}

// BenchmarkAdd applies an entry of a Collector for 100 links, including their recent counts,
// and reports the time per sum.
func BenchmarkAdd(b *testing.B) {
	n := open(b)
	n.minute = 30_000_000
	n.apply(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion}}})
	n.apply(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{Domain: &statepb.Domain{Name: "go.example.com"}}}})
	sums := make([][]byte, 100)
	for i := range sums {
		n.apply(&statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: &statepb.CreateLink{Link: &statepb.Link{
			Domain: "go.example.com", Slug: fmt.Sprintf("s%03d", i), Url: "https://www.example.org/some/page", Kind: 1, Status: 302, State: 1,
		}}}})
		sums[i] = n.sum(linkDay(fmt.Sprintf("s%03d", i), today), 1+n.random.IntN(60)*n.random.IntN(2))
	}
	slices.SortFunc(sums, func(a, b []byte) int { return strings.Compare(string(a), string(b)) })
	n.machine.took = 0
	for b.Loop() {
		n.minute++
		n.add(sums...)
	}
	b.ReportMetric(float64(n.machine.took)/float64(time.Microsecond)/float64(b.N*len(sums)), "apply-µs/sum")
}

// BenchmarkCompact compacts 64 sums into the record of a frequently clicked link.
func BenchmarkCompact(b *testing.B) {
	n := open(b)
	hot := linkDay("hot", today)
	n.add(n.sum(hot, 20_000))
	n.compact(hot, 1)
	sum := n.sum(hot, 30)
	for b.Loop() {
		b.StopTimer()
		for range 64 {
			n.add(sum)
		}
		b.StartTimer()
		n.compact(hot, 64)
	}
}

// BenchmarkRecent adds up the last 30 days of 10,000 links, like a list sorted by
// clicks.
func BenchmarkRecent(b *testing.B) {
	const links = 10_000
	n := open(b)
	n.apply(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion}}})
	n.apply(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{Domain: &statepb.Domain{Name: "go.example.com"}}}})
	slug := func(i int) string { return fmt.Sprintf("s%05d", i) }
	for i := range links {
		n.apply(&statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: &statepb.CreateLink{Link: &statepb.Link{
			Domain: "go.example.com", Slug: slug(i), Url: "https://www.example.org/some/page", Kind: 1, Status: 302, State: 1,
		}}}})
	}
	few := [...][]byte{n.sum(linkDay("x", 0), 3), n.sum(linkDay("x", 0), 90)}
	for day := today - 29; day <= today; day++ {
		for first := 0; first < links; first += 500 {
			var sums [][]byte
			for i := first; i < first+500; i++ {
				_, body, err := clicks.CutHead(few[i%2])
				n.check(err)
				sums = append(sums, append(linkDay(slug(i), day).Append(nil), body...))
			}
			n.add(sums...)
		}
	}
	for b.Loop() {
		view, err := n.store.View()
		n.check(err)
		found := 0
		n.check(state.EachRecentClicks(view, today-29, today, func(uint64, clicks.Count) error { found++; return nil }))
		if found != links {
			b.Fatalf("%d links have clicks", found)
		}
		n.check(view.Close())
	}
}

// BenchmarkSales reads the orders of 30 days as a page of results does: a million, that came from 1,000 links.
func BenchmarkSales(b *testing.B) {
	const orders, links = 1_000_000, 1000
	n := open(b)
	n.apply(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion}}})
	n.apply(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{Domain: &statepb.Domain{Name: "go.example.com"}}}})
	last := today.Begin(time.UTC)
	for made := 0; made < orders; {
		add := &statepb.AddSales{}
		for range 2000 {
			at := last.Add(-time.Duration(n.random.Int64N(int64(30 * 24 * time.Hour)))).Unix()
			o := clicks.Origin{At: at - n.random.Int64N(10_000), Link: link.Key{Domain: "go.example.com", Slug: link.Slug(fmt.Sprintf("s%03d", int(links*n.random.Float64()*n.random.Float64())))}}
			for d, of := range map[clicks.Dimension]int{clicks.Platform: 20, clicks.OS: 6, clicks.Browser: 12, clicks.Device: 4, clicks.Country: 100, clicks.Language: 40, clicks.Referrer: 1000} {
				o.Values[d] = n.value(d.String(), of)
			}
			add.Sales = append(add.Sales, &feedpb.Sale{Id: binary.BigEndian.AppendUint64(make([]byte, 8, 16), uint64(made)), At: at, Day: uint32(at / 86_400), Domain: "go.example.com", Click: o.Append(nil), Value: 29_900, Currency: "EUR"})
			made++
		}
		n.apply(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: add}})
	}
	b.Logf("applying took %s for each sale", n.machine.took/orders)
	for _, test := range []struct {
		name string
		of   func(link.Key) (bool, error)
		os   string
	}{
		{"all", func(link.Key) (bool, error) { return true, nil }, ""},
		{"link", func(of link.Key) (bool, error) { return of.Slug == "s007", nil }, ""},
		{"all by property", func(link.Key) (bool, error) { return true, nil }, "any"},
		{"all filtered", func(link.Key) (bool, error) { return true, nil }, "os-1"},
		{"link filtered", func(of link.Key) (bool, error) { return of.Slug == "s007", nil }, "os-1"},
	} {
		b.Run(test.name, func(b *testing.B) {
			for b.Loop() {
				view, err := n.store.View()
				n.check(err)
				var found atomic.Int64
				if test.os == "" {
					n.check(state.EachSaleSum(view, today-30, today-1, test.of, func(_ link.Key, _ clicks.Day, sum *statepb.SaleSum) error {
						found.Add(sum.GetOrders())
						return nil
					}))
				} else {
					days, err := state.SaleDays(view, today-30, today-1, test.of)
					n.check(err)
					var reading sync.WaitGroup
					for some := range slices.Chunk(days, (len(days)+1)/2) {
						reading.Go(func() {
							for _, day := range some {
								sold, err := day.Read(view, func(o *clicks.Origin) uint32 {
									if test.os == "any" || o.Values[clicks.OS] == test.os {
										return 0
									}
									return 3
								})
								if err != nil {
									b.Error(err)
									return
								}
								for by, sum := range sold.By {
									if by.Dimension == clicks.Slug {
										found.Add(sum.GetOrders())
									}
								}
							}
						})
					}
					reading.Wait()
				}
				if n := found.Load(); n == 0 || n > orders || strings.HasSuffix(test.name, "all") && n < orders-1000 {
					b.Fatalf("found %d orders", n)
				}
				n.check(view.Close())
			}
		})
	}
}
