package api_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/protobuf/proto"

	"suodi/control/api"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

var (
	ordersMade  = flag.Int("orders", 100_000, "how many orders BenchmarkCustomers makes")
	ordersTimes = flag.Int("times", 1, "how many orders there are for each of them: the others are copies, which take a tenth of the time")
	ordersKept  = flag.String("kept", "", "folder in which they stay for the next run")
)

// stored is a backend whose state is on disk.
type stored struct {
	endpoint.Backend
	store *raftstore.Store
}

func (s *stored) ReadLatest(_ context.Context, read func(raftstore.Reader) error) error {
	view, err := s.store.View()
	if err != nil {
		return err
	}
	return errors.Join(read(view), view.Close())
}

func (s *stored) ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error {
	return s.ReadLatest(ctx, read)
}

// copying is a state machine that can copy the state of a new cluster, and the orders of a day.
type copying struct {
	state.Machine
	from *statetest.Cluster
}

func (c copying) Apply(entry raftstore.Entry, r raftstore.Reader, b raftstore.Batch) (any, error) {
	if days, is := bytes.CutPrefix(entry.Data, []byte("copy")); is {
		return nil, copyDay(r, b, binary.BigEndian.Uint16(days), binary.BigEndian.Uint16(days[2:]))
	}
	if string(entry.Data) != "new" {
		return c.Machine.Apply(entry, r, b)
	}
	return nil, c.from.ReadLocal(context.Background(), func(r raftstore.Reader) error {
		for item, err := range r.Scan(nil, nil) {
			if err != nil {
				return err
			}
			b.Set(item.Key, item.Value)
		}
		return nil
	})
}

// salesOf is where a day's rows begin in one of the tables that package state has for sales.
func salesOf(table byte, day uint16) []byte {
	return binary.BigEndian.AppendUint16([]byte{'$', table}, day)
}

// copyDay copies a day's orders, with the sums and commissions, to a day so many days later, and again. A tenth of the
// customers stays away each time.
func copyDay(r raftstore.Reader, b raftstore.Batch, day, days uint16) error {
	book, err := state.Customers(r)
	for k := uint16(1); k < uint16(*ordersTimes); k++ {
		to, later := day+k*days, int64(k)*int64(days)*86_400
		for item, wrong := range r.Scan(salesOf('s', day), salesOf('s', day+1)) {
			b.Set(append(salesOf('s', to), item.Key[4:]...), item.Value)
			err = errors.Join(err, wrong)
		}
		for item, wrong := range r.Scan(salesOf('d', day), salesOf('d', day+1)) {
			sale, old := &feedpb.Sale{}, item.Key[len(item.Key)-10:]
			err = errors.Join(err, wrong, proto.Unmarshal(item.Value, sale))
			sale.At, sale.Buyer = sale.GetAt()+later, 1+sale.GetBuyer()%(book.GetLast()*uint32(10-k)/10)
			if at := sale.GetClick(); len(at) > 0 {
				binary.BigEndian.PutUint32(at[1:], uint32(int64(binary.BigEndian.Uint32(at[1:]))+later))
			}
			hash := sha256.Sum256(append(slices.Clone(old), byte(k)))
			id, place := hash[:10], append(salesOf('d', to), item.Key[4:len(item.Key)-10]...)
			value, wrong := proto.Marshal(sale)
			b.Set(append([]byte("$i"), id...), place[2:])
			b.Set(append(place, id...), value)
			if err = errors.Join(err, wrong); sale.GetPartner() == "" {
				continue
			}
			row, commission := []byte("$p"+sale.GetPartner()+"\x00"), &statepb.Commission{}
			value, _, wrong = r.Get(append(append(slices.Clone(row), item.Key[2:4]...), old...))
			err = errors.Join(err, wrong, proto.Unmarshal(value, commission))
			commission.At, commission.Clicked = commission.GetAt()+later, commission.GetClicked()+later
			value, wrong = proto.Marshal(commission)
			err = errors.Join(err, wrong)
			b.Set(append(append(row, place[2:4]...), id...), value)
		}
	}
	return err
}

// openOrders opens the state with the orders of a year, which it makes first if they are missing. Half of them name the
// click that they came from, on one of 1,000 links; fifty of these are partners'.
func openOrders(b *testing.B) *stored {
	dir := *ordersKept
	if dir == "" {
		dir = b.TempDir()
	}
	check := func(err error) {
		b.Helper()
		if err != nil {
			b.Fatal(err)
		}
	}
	_, transport := raft.NewInmemTransport("n1")
	store, err := raftstore.Open(b.Context(), raftstore.Config{
		Dir: dir, NodeID: "n1", Transport: transport, StateMachine: copying{from: statetest.New(b)}, Bootstrap: []raftstore.Peer{{ID: "n1", Address: "n1"}},
		ApplyTimeout: time.Hour, // of a day with all its copies
	})
	check(err)
	b.Cleanup(func() { check(store.Close()) })
	s := &stored{store: store}
	made := 0
	check(s.ReadLocal(b.Context(), func(r raftstore.Reader) error {
		book, err := state.Customers(r)
		made = int(book.GetChanges())
		return err
	}))
	_, _, err = store.Apply(b.Context(), []byte("new")) // its token is another one each time
	check(err)
	compacted, err := proto.Marshal(&statepb.Command{Time: time.Now().UnixNano(), Operations: []*statepb.Operation{{Operation: &statepb.Operation_CompactClicks{CompactClicks: &statepb.CompactClicks{}}}}})
	check(err)
	_, _, err = store.Apply(b.Context(), compacted) // as leaders do
	check(err)
	begin := time.Now()
	first := begin.AddDate(-1, 0, 2)
	commands, applied := make(chan []byte, 4), make(chan error)
	go func() {
		var failed error
		for data := range commands {
			result, _, err := store.Apply(b.Context(), data)
			if failed = errors.Join(failed, err); err == nil && result.(*statepb.Result).GetOutcomes()[0].GetRefusal() != 0 {
				failed = fmt.Errorf("%v", result)
			}
		}
		applied <- failed
	}()
	apply := func(at time.Time, operations ...*statepb.Operation) {
		data, err := proto.Marshal(&statepb.Command{Time: at.UnixNano(), Operations: operations})
		check(err)
		commands <- data
	}
	slug := func(i int) string { return fmt.Sprintf("s%03d", i) }
	for i := 0; i < 1000 && made == 0; i++ {
		l := &statepb.Link{Domain: statetest.Domain, Slug: slug(i), Url: "https://www.example.org/some/page", Kind: 1, Status: 302, State: 1}
		if i%20 == 7 {
			l.Tags = []string{state.PartnerTag + slug(i)}
			apply(first, &statepb.Operation{Operation: &statepb.Operation_PutPartner{PutPartner: &statepb.PutPartner{Partner: &statepb.Partner{
				Name: slug(i), Domain: statetest.Domain, Secret: slug(i), Terms: []*statepb.PartnerTerms{{Share: 1000, Window: 30, Hold: 14}},
			}}}})
		}
		apply(first, &statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: &statepb.CreateLink{Link: l}}})
	}
	random := rand.New(rand.NewPCG(1, uint64(made)))
	skewed := func(of int) int { return int(float64(of) * random.Float64() * random.Float64()) }
	hash := func(kind string, i int) [32]byte { return sha256.Sum256(fmt.Append(nil, kind, i)) }
	was := made
	for made < *ordersMade {
		add := &statepb.AddSales{}
		var at time.Time
		for range 2000 {
			at = first.Add(time.Duration(made) * (begin.Sub(first) / time.Duration(*ordersMade**ordersTimes)))
			id, customer := hash("order", made), hash("customer", skewed(*ordersMade**ordersTimes/5))
			sale := &feedpb.Sale{
				Id: id[:10], At: at.Unix(), Day: uint32(at.Unix() / 86_400), Domain: statetest.Domain, Customer: []byte(hex.EncodeToString(customer[:])),
				Value: int64(100 * (1 + random.IntN(5000))), Currency: "CNY", Confirmed: true, Ending: fmt.Sprint(1000 + made%9000),
			}
			if made++; made%2 == 0 {
				o := clicks.Origin{At: at.Unix() - random.Int64N(10_000), Link: link.Key{Domain: statetest.Domain, Slug: link.Slug(slug(skewed(1000)))}}
				for d, of := range map[clicks.Dimension]int{clicks.Platform: 20, clicks.OS: 6, clicks.Browser: 12, clicks.Device: 4, clicks.Country: 100, clicks.Language: 40, clicks.Referrer: 1000} {
					o.Values[d] = fmt.Sprint(d, "-", skewed(of))
				}
				if made%100 == 0 {
					o.Customer = uint32(1 + made/100)
				}
				sale.Click = o.Append(nil)
			}
			add.Sales = append(add.Sales, sale)
		}
		apply(at, &statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: add}})
	}
	close(commands)
	check(<-applied)
	storing := time.Since(begin) / time.Duration(max(made-was, 1))
	if _, err := os.Stat(filepath.Join(dir, "copied")); err != nil && *ordersTimes > 1 {
		day, days := uint16(first.Unix()/86_400), uint16(int(begin.Sub(first)/(24*time.Hour))/(*ordersTimes)+1)
		for i := range days {
			_, _, err := store.Apply(b.Context(), binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16([]byte("copy"), day+i), days))
			check(err)
		}
		check(os.WriteFile(filepath.Join(dir, "copied"), nil, 0o600))
		b.Logf("with the copies it took %s", time.Since(begin))
	}
	b.Logf("storing each of %d orders took %s", made-was, storing)
	orders, customers := int64(0), 0
	check(s.ReadLocal(b.Context(), func(r raftstore.Reader) error {
		return errors.Join(
			state.EachCustomer(r, func(uint32, *statepb.Customer) { customers++ }),
			state.EachPlainSale(r, first.AddDate(0, 0, -1), begin.AddDate(0, 0, 1), func(*feedpb.Sale) error { orders++; return nil }),
		)
	}))
	size := int64(0)
	check(filepath.WalkDir(filepath.Join(dir, "state"), func(_ string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			if info, err := d.Info(); err == nil { // else it was compacted meanwhile
				size += info.Size()
			}
		}
		return nil
	}))
	b.Logf("%d orders of %d customers take %d bytes each", orders, customers, size/orders)
	return s
}

// BenchmarkCustomers sorts customers into tiers, and asks for the pages about them and about partners, with a state on
// disk.
func BenchmarkCustomers(b *testing.B) {
	s := openOrders(b)
	n := openWith(b, api.Config{Backend: s})
	get := func(path string) int {
		r, err := http.NewRequestWithContext(b.Context(), http.MethodGet, n.url+path, nil)
		if err != nil {
			b.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+n.token)
		resp, err := n.client.Do(r)
		if err != nil {
			b.Fatal(err)
		}
		defer func() { _ = resp.Body.Close() }()
		body, err := io.ReadAll(resp.Body)
		if err != nil || resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusServiceUnavailable {
			b.Fatalf("%s: %d, %v: %.300s", path, resp.StatusCode, err, body)
		}
		return resp.StatusCode
	}
	begin := time.Now()
	for get("/v1/customers/tiers") != http.StatusOK {
		time.Sleep(10 * time.Millisecond)
	}
	b.Logf("the tiers took %s", time.Since(begin))
	for _, path := range []string{
		"/v1/customers/tiers", "/v1/customers?moved=risen&limit=5", "/v1/customers?moved=leaving&limit=5", "/v1/customers?tier=lost",
		"/v1/customers?tier=key&limit=10000&link=" + statetest.Domain + "/s001", "/v1/commissions", "/v1/partners/s007/statement", "/v1/partners/s987/statement", "/v1/results",
	} {
		b.Run(path, func(b *testing.B) {
			for b.Loop() {
				get(path)
			}
		})
	}
	b.Run("/v1/commissions after an order for each partner", func(b *testing.B) {
		for b.Loop() {
			b.StopTimer()
			s.sellForPartners(b)
			b.StartTimer()
			get("/v1/commissions")
		}
	})
}

// sellForPartners adds a new order for each partner.
func (s *stored) sellForPartners(b *testing.B) {
	now, add := time.Now(), &statepb.AddSales{}
	for i := 7; i < 1000; i += 20 {
		o := clicks.Origin{At: now.Unix() - 60, Link: link.Key{Domain: statetest.Domain, Slug: link.Slug(fmt.Sprintf("s%03d", i))}}
		add.Sales = append(add.Sales, &feedpb.Sale{
			Id: fmt.Appendf(nil, "%010d", rand.IntN(1e9)), At: now.Unix(), Day: uint32(now.Unix() / 86_400), Domain: statetest.Domain, Value: 100_000, Currency: "CNY", Confirmed: true, Click: o.Append(nil),
		})
	}
	data, err := proto.Marshal(&statepb.Command{Time: now.UnixNano(), Operations: []*statepb.Operation{{Operation: &statepb.Operation_AddSales{AddSales: add}}}})
	if err == nil {
		_, _, err = s.store.Apply(b.Context(), data)
	}
	if err != nil {
		b.Fatal(err)
	}
}
