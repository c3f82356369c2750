package collect_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/feature/stats/collect"
	"suodi/control/protocol/clicks"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// store is a cluster whose proposals may fail, before or after they are committed.
type store struct {
	*statetest.Cluster
	mu      sync.Mutex
	fail    func() (committed, failed bool)
	entries int
}

func (s *store) Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries++
	committed, failed := true, false
	if s.fail != nil {
		committed, failed = s.fail()
	}
	var result *statepb.Result
	var err error
	if committed {
		result, err = s.Cluster.Propose(ctx, command)
	}
	if failed {
		return nil, raftstore.ErrOutcomeUnknown
	}
	return result, err
}

// proposed returns the number of proposed entries.
func (s *store) proposed() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.entries
}

// The packer of entries is global; without this it would belong to the synctest bubble of the
// first test that uses it.
var _ = state.PackSums(&statepb.AddClicks{})

func newStore(t *testing.T) *store { return &store{Cluster: statetest.New(t)} }

// collector returns a Collector that runs until the test ends.
func collector(t *testing.T, config collect.Config) *collect.Collector {
	c := collect.New(config)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() { defer close(ended); c.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-ended })
	return c
}

func today() clicks.Day {
	day, _ := clicks.DayOf(time.Now().UTC())
	return day
}

func head(i int) clicks.Head {
	return clicks.Head{Day: today(), Subject: clicks.Subject{Kind: clicks.OfLink, Domain: statetest.Domain, Name: fmt.Sprintf("s%03d", i)}}
}

// edge is an edge that has clicks, by number of the link, and sends them.
type edge struct {
	t      *testing.T
	spool  clicks.Spool
	clicks []int
	window uint64
	random *rand.Rand
}

// batch aggregates the clicks of the window from a position on.
func (e *edge) batch(at clicks.Position) *clicks.Batch {
	if at.To == 0 {
		at.To = min(at.From+e.window, uint64(len(e.clicks)))
	}
	links := map[int]*clicks.Sum{}
	for _, of := range e.clicks[at.From:at.To] {
		if links[of] == nil {
			links[of] = &clicks.Sum{Head: head(of)}
		}
		links[of].Count(&clicks.Click{Visitor: e.random.Uint32()})
	}
	b := &clicks.Batch{Spool: e.spool, At: at, Last: true}
	for _, sum := range links {
		if string(sum.Head.Append(nil)) > string(at.After) {
			b.Sums = append(b.Sums, sum.Append(nil))
		}
	}
	slices.SortFunc(b.Sums, func(a, b []byte) int { return strings.Compare(string(a), string(b)) })
	if n := e.random.IntN(200); n > 0 && n < len(b.Sums) { // in parts
		b.Sums, b.Last = b.Sums[:n], false
	}
	return b
}

// send sends all clicks, sometimes twice or from an earlier position.
func (e *edge) send(to *collect.Collector) {
	var at clicks.Position
	for at.From < uint64(len(e.clicks)) {
		batch := e.batch(at)
		if e.random.IntN(4) == 0 {
			go func() { _, _ = to.Collect(e.t.Context(), "e", batch) }() // the first one counts
		}
		receipt, err := to.Collect(e.t.Context(), "e", batch)
		if errors.Is(err, raftstore.ErrOutcomeUnknown) {
			continue
		}
		if err != nil || receipt.Refused != "" {
			e.t.Errorf("%v, refused: %q", err, receipt.Refused)
			return
		}
		at = receipt.Position
		if e.random.IntN(8) == 0 {
			at = clicks.Position{} // it has lost its position, and gets it from the receipt
		}
	}
}

// Each click counts once, even if batches are repeated, split or restarted, and the
// outcome of some entries is unknown.
func TestEveryClickCountsOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		chance := rand.New(rand.NewPCG(1, 1))
		s.fail = func() (committed, failed bool) {
			switch chance.IntN(8) {
			case 0:
				return false, true
			case 1:
				return true, true
			}
			return true, false
		}
		c := collector(t, collect.Config{Store: s})
		want := map[int]uint64{}
		var sending sync.WaitGroup
		for i := range 3 {
			e := &edge{t: t, spool: clicks.NewSpool(), window: uint64(300 + i*200), random: rand.New(rand.NewPCG(uint64(i), 2))}
			for range 3000 {
				of := e.random.IntN(250)
				e.clicks = append(e.clicks, of)
				want[of]++
			}
			sending.Go(func() { e.send(c) })
		}
		sending.Wait()
		synctest.Wait()
		for of, people := range want {
			day, err := s.day(t, head(of))
			if err != nil || day.Total() != (clicks.Count{People: people}) {
				t.Errorf("link %d has %+v; want %d (%v)", of, day.Total(), people, err)
			}
		}
	})
}

func (s *store) day(t *testing.T, of clicks.Head) (day *clicks.Body, err error) {
	return day, s.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		day, err = state.ClickDay(r, of)
		return err
	})
}

func TestCollectAnswers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		c := collector(t, collect.Config{Store: s})
		e := &edge{t: t, spool: clicks.NewSpool(), clicks: []int{1, 1, 2}, window: 3, random: rand.New(rand.NewPCG(1, 2))}
		good := e.batch(clicks.Position{})
		good.Last = true
		collect := func(b clicks.Batch) clicks.Receipt {
			t.Helper()
			receipt, err := c.Collect(t.Context(), "e", &b)
			if err != nil {
				t.Fatal(err)
			}
			return receipt
		}
		ask := clicks.Batch{Spool: e.spool, At: clicks.Position{From: 7, To: 7}}
		if got := collect(ask); got.Position.From != 0 || got.Window != 0 {
			t.Errorf("before anything: %+v", got)
		}
		collect(*good)
		if got := collect(ask); got.Position.From != 3 {
			t.Errorf("after a batch: %+v", got)
		}
		bad := clicks.Batch{Spool: e.spool, At: clicks.Position{From: 3, To: 5}, Sums: [][]byte{[]byte("flipped")}, Last: true}
		if got := collect(bad); got.Refused == "" || got.Position.From != 3 {
			t.Errorf("what is not a sum: %+v", got)
		}
		bad.Sums = nil // counted as lost
		if got := collect(bad); got.Refused != "" || !reflect.DeepEqual(got.Position, clicks.Position{From: 5}) {
			t.Errorf("without its sums: %+v", got)
		}
		late := clicks.Batch{Spool: e.spool, At: clicks.Position{From: 9, To: 10}, Last: true}
		if got := collect(late); got.Position.From != 5 {
			t.Errorf("with a hole: %+v", got)
		}
		late.Gap = true
		if got := collect(late); got.Position.From != 10 {
			t.Errorf("with a gap: %+v", got)
		}
	})
}

// An edge whose clock is years ahead creates no days in the future, and invented campaigns
// do not create unlimited totals.
func TestCollectBoundsWhatIsStored(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		c := collector(t, collect.Config{Store: s})
		b := &clicks.Batch{Spool: clicks.NewSpool(), At: clicks.Position{To: 1000}, Last: true}
		one := clicks.Click{}
		for i := range 1000 {
			sum := clicks.Sum{Head: clicks.Head{Day: today(), Subject: clicks.Subject{
				Kind: clicks.OfCampaign, Domain: statetest.Domain, Name: fmt.Sprintf("c%04d", i),
			}}}
			sum.Count(&one)
			b.Sums = append(b.Sums, sum.Append(nil))
		}
		for _, day := range []clicks.Day{today() + 2, today() + 3000} {
			ahead := clicks.Sum{Head: head(1)}
			ahead.Day = day
			ahead.Count(&one)
			b.Sums = append(b.Sums, ahead.Append(nil))
		}
		if receipt, err := c.Collect(t.Context(), "e", b); err != nil || receipt.Refused != "" || receipt.Position.From != 1000 {
			t.Fatalf("%+v, %v", receipt, err)
		}
		if day, err := s.day(t, head(1)); err != nil || day.Total().People != 2 {
			t.Errorf("today has %+v (%v)", day.Total(), err)
		}
		days := 0
		if err := s.ReadLatest(t.Context(), func(r raftstore.Reader) error {
			return state.UncompactedClicks(r, nil, func(state.UncompactedDay) bool { days++; return true })
		}); err != nil || days != 501 {
			t.Errorf("%d days are stored (%v)", days, err)
		}
	})
}

// Windows become longer while the cluster would write too many sums, and shorter
// afterwards.
func TestWindow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		config := collect.Config{Store: newStore(t), SumsPerSecond: 10}
		c := collector(t, config)
		e := &edge{t: t, spool: clicks.NewSpool(), random: rand.New(rand.NewPCG(1, 2))}
		var at clicks.Position
		run := func(links int, long time.Duration) (window time.Duration) {
			window = time.Second
			for end := time.Now().Add(long); time.Now().Before(end); {
				time.Sleep(window)
				for i := range links {
					e.clicks = append(e.clicks, i)
				}
				e.window = uint64(links)
				for at.From < uint64(len(e.clicks)) {
					receipt, err := c.Collect(t.Context(), "e", e.batch(at))
					if err != nil {
						t.Fatal(err)
					}
					at, window = receipt.Position, receipt.Window
				}
			}
			return window
		}
		if got := run(5, time.Minute); got != time.Second {
			t.Errorf("with few links the window is %s", got)
		}
		got := run(120, 10*time.Minute)
		if got < 12*time.Second || got > 30*time.Second {
			t.Errorf("with 120 links the window is %s", got)
		}
		c = collector(t, config) // another node becomes the leader
		if receipt, err := c.Collect(t.Context(), "e", &clicks.Batch{Spool: e.spool}); err != nil || receipt.Window != 0 {
			t.Errorf("before its first measurement, a new leader announces %s (%v)", receipt.Window, err)
		}
		if after := run(120, got); after != got {
			t.Errorf("a new leader changes the window from %s to %s", got, after)
		}
		if got := run(5, 5*time.Minute); got != time.Second {
			t.Errorf("with few links again the window is %s", got)
		}
	})
}

// slow is a store that needs some time for each entry.
type slow struct {
	*store
	took time.Duration
	at   []time.Time // when entries began
}

func (s *slow) Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error) {
	s.at = append(s.at, time.Now())
	time.Sleep(s.took)
	return s.store.Propose(ctx, command)
}

// During a burst of clicks most of the time is left for other changes; a burst that does not end is
// written at full speed.
func TestRests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := &slow{store: newStore(t), took: 5 * time.Millisecond}
		c := collector(t, collect.Config{Store: s})
		e := &edge{t: t, spool: clicks.NewSpool(), window: 1, random: rand.New(rand.NewPCG(1, 2)), clicks: make([]int, 600)}
		burst := func() (rests []time.Duration) {
			s.at = nil
			e.send(c)
			for i := range len(s.at) - 1 {
				rests = append(rests, s.at[i+1].Sub(s.at[i])-s.took)
			}
			return rests
		}
		for range 2 {
			rests := burst()
			if first := slices.Min(rests[:20]); first < 3*s.took {
				t.Errorf("at first there are %s between entries", first)
			}
			if last := slices.Max(rests[len(rests)-20:]); last > 0 {
				t.Errorf("after many there are %s between entries", last)
			}
			time.Sleep(time.Second)
			e.spool = clicks.NewSpool()
		}
	})
}

// However many edges end a window at the same time, all are counted together.
func TestManyEdges(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := collector(t, collect.Config{Store: &slow{store: newStore(t), took: time.Second}})
		var sending sync.WaitGroup
		for range 300 {
			sending.Go(func() {
				b := &clicks.Batch{Spool: clicks.NewSpool(), At: clicks.Position{To: 1}, Last: true, Sums: [][]byte{visitedSum(head(1)).Append(nil)}}
				if receipt, err := c.Collect(t.Context(), "e", b); err != nil || receipt.Position.From != 1 {
					t.Errorf("%+v, %v", receipt, err)
				}
			})
		}
		sending.Wait()
	})
}

// Past days are compacted, and days with many sums.
func TestCompactor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		c := collector(t, collect.Config{Store: s})
		leads := true
		compactor := collect.NewCompactor(collect.Config{Store: s}, func() bool { return leads })
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() { defer close(ended); compactor.Run(ctx) }()
		defer func() { cancel(); <-ended }()
		synctest.Wait() // it has found no work

		e := &edge{t: t, spool: clicks.NewSpool(), window: 1, random: rand.New(rand.NewPCG(1, 2))}
		for range 200 {
			e.clicks = append(e.clicks, 1)
		}
		e.clicks = append(e.clicks, 2, 2, 3)
		e.send(c)
		uncompacted := func() (sums []int) {
			if err := s.ReadLatest(t.Context(), func(r raftstore.Reader) error {
				return state.UncompactedClicks(r, nil, func(day state.UncompactedDay) bool { sums = append(sums, day.Sums); return true })
			}); err != nil {
				t.Fatal(err)
			}
			return sums
		}
		first := head(1)
		for _, test := range []struct {
			after time.Duration
			want  []int
		}{{0, []int{200, 2, 1}}, {2 * time.Minute, []int{2, 1}}, {time.Hour, []int{1}}, {48 * time.Hour, nil}} {
			time.Sleep(test.after)
			synctest.Wait()
			if got := uncompacted(); !slices.Equal(got, test.want) {
				t.Errorf("after %s more the days have %v sums; want %v", test.after, got, test.want)
			}
		}
		if day, err := s.day(t, first); err != nil || day.Total().People != 200 {
			t.Errorf("the first link has %+v (%v)", day.Total(), err)
		}
	})
}

// A node that loses leadership during a round leaves the rest to the new
// leader.
func TestCompactorStopsWithLeadership(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		e := &edge{t: t, spool: clicks.NewSpool(), window: 1, random: rand.New(rand.NewPCG(1, 2))}
		for range 400 { // more than one entry compacts
			e.clicks = append(e.clicks, 1)
		}
		e.send(collector(t, collect.Config{Store: s}))
		time.Sleep(time.Minute)
		synctest.Wait()
		before := s.proposed()
		compactor := collect.NewCompactor(collect.Config{Store: s}, func() bool { return s.proposed() == before })
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() { defer close(ended); compactor.Run(ctx) }()
		defer func() { cancel(); <-ended }()
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		if got := s.proposed() - before; got != 1 {
			t.Errorf("%d entries; want only the one proposed while it led", got)
		}
	})
}

// older is a cluster of version 1, which does not support clicks.
type older struct{ *store }

func (o older) ReadLatest(_ context.Context, read func(raftstore.Reader) error) error {
	return read(empty{})
}

func (o older) ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error {
	return o.ReadLatest(ctx, read)
}

type empty struct{ raftstore.Reader }

func (empty) Get([]byte) ([]byte, bool, error) { return nil, false, nil }
func (empty) Scan(_, _ []byte) iter.Seq2[raftstore.Item, error] {
	return func(func(raftstore.Item, error) bool) {}
}

func (empty) ScanReverse(_, _ []byte) iter.Seq2[raftstore.Item, error] {
	return func(func(raftstore.Item, error) bool) {}
}

// Nothing is proposed that would halt older nodes, and the log says once what to do so that
// clicks are counted.
func TestWaitsForVersion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		var log bytes.Buffer
		config := collect.Config{Store: older{s}, Logger: slog.New(slog.NewTextHandler(&log, nil))}
		c := collector(t, config)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		e := &edge{t: t, spool: clicks.NewSpool(), clicks: []int{1}, window: 1, random: rand.New(rand.NewPCG(1, 2))}
		for range 2 {
			if _, err := c.Collect(ctx, "e", e.batch(clicks.Position{})); err == nil {
				t.Error("clicks are accepted")
			}
		}
		collect.NewCompactor(config, func() bool { return true }).Run(ctx)
		if s.proposed() != 0 || strings.Count(log.String(), "\n") != 1 || !strings.Contains(log.String(), "suodi cluster finalize") {
			t.Errorf("%d entries proposed, log: %s", s.proposed(), log.String())
		}
	})
}

// Nothing is deleted while the time is not confirmed, but sums are compacted.
func TestCompactorConfirmsClock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		var wrong atomic.Bool
		wrong.Store(true)
		confirm := func(context.Context) (time.Time, error) {
			if wrong.Load() {
				return time.Time{}, errors.New("the clock may be wrong")
			}
			return time.Now(), nil
		}
		compactor := collect.NewCompactor(collect.Config{Store: s, ConfirmedTime: confirm}, func() bool { return true })
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() { defer close(ended); compactor.Run(ctx) }()
		defer func() { cancel(); <-ended }()
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		if s.proposed() != 0 {
			t.Errorf("with a wrong clock it proposed %d entries", s.proposed())
		}
		wrong.Store(false)
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		if s.proposed() != 1 {
			t.Errorf("with the correct clock it proposed %d entries; want 1", s.proposed())
		}
	})
}

// Expiry uses the confirmed time, as the clock may be corrected after it was read.
func TestCompactorExpiresByConfirmedTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		var ahead atomic.Int64
		ahead.Store(int64(3 * 365 * 24 * time.Hour))
		now := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
		c := collector(t, collect.Config{Store: s})
		e := &edge{t: t, spool: clicks.NewSpool(), clicks: []int{1}, window: 1, random: rand.New(rand.NewPCG(1, 2))}
		e.send(c)
		compactor := collect.NewCompactor(collect.Config{Store: s, Now: now, ConfirmedTime: func(context.Context) (time.Time, error) {
			ahead.Store(0)
			return now(), nil
		}}, func() bool { return true })
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		compactor.Run(ctx)
		if day, err := s.day(t, head(1)); err != nil || day == nil {
			t.Errorf("today's clicks are %v (%v)", day, err)
		}
	})
}

// An edge that was offline for a year still gets the position up to which its clicks are
// counted.
func TestCompactorKeepsSpools(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		c := collector(t, collect.Config{Store: s})
		e := &edge{t: t, spool: clicks.NewSpool(), clicks: []int{1}, window: 1, random: rand.New(rand.NewPCG(1, 2))}
		e.send(c)
		time.Sleep(365 * 24 * time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		collect.NewCompactor(collect.Config{Store: s, CompactEvery: time.Hour}, func() bool { return true }).Run(ctx)
		receipt, err := c.Collect(t.Context(), "e", &clicks.Batch{Spool: e.spool})
		if err != nil || receipt.Position.From != 1 {
			t.Errorf("the spool is counted up to %+v (%v)", receipt.Position, err)
		}
	})
}

// send sends a batch of sums.
func send(t *testing.T, to *collect.Collector, sums ...*clicks.Sum) {
	t.Helper()
	b := &clicks.Batch{Spool: clicks.NewSpool(), At: clicks.Position{To: 1000}, Last: true}
	for _, sum := range sums {
		b.Sums = append(b.Sums, sum.Append(nil))
	}
	slices.SortFunc(b.Sums, bytes.Compare)
	if receipt, err := to.Collect(t.Context(), "e", b); err != nil || receipt.Refused != "" || receipt.Position.From != 1000 {
		t.Fatalf("%+v, %v", receipt, err)
	}
}

// A frequent campaign gets its own totals even if others were invented before it.
func TestFrequentCampaigns(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		c := collector(t, collect.Config{Store: s})
		campaign := func(name string, people int) *clicks.Sum {
			sum := &clicks.Sum{Head: clicks.Head{Day: today(), Subject: clicks.Subject{Kind: clicks.OfCampaign, Domain: statetest.Domain, Name: name}}}
			for range people {
				sum.Count(&clicks.Click{})
			}
			return sum
		}
		for of := range 2 {
			var invented []*clicks.Sum
			for i := range 400 {
				invented = append(invented, campaign(fmt.Sprintf("%d-%d", of, i), 1))
			}
			send(t, c, invented...)
		}
		for range 5 {
			send(t, c, campaign("spring", 6), campaign("rare", 1))
		}
		for name, want := range map[string]uint64{"spring": 24, "rare": 0, "0-1": 1, "1-399": 0} {
			if day, err := s.day(t, campaign(name, 0).Head); err != nil || day.Total().People != want {
				t.Errorf("%s has %+v (%v), want %d", name, day.Total(), err, want)
			}
		}
	})
}

// The last minutes of a subject are available before and after compaction, and are deleted when there
// are no new clicks.
func TestCompactorExpiresMinutes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		c := collector(t, collect.Config{Store: s})
		compactor := collect.NewCompactor(collect.Config{Store: s}, func() bool { return true })
		compact := func(long time.Duration) {
			ctx, cancel := context.WithTimeout(t.Context(), long)
			defer cancel()
			compactor.Run(ctx)
		}
		check := func(when string, want uint64) {
			t.Helper()
			people := uint64(0)
			if err := s.ReadLatest(t.Context(), func(r raftstore.Reader) error {
				return state.ClickMinutes(r, head(1).Subject, today(), func(_ uint32, count clicks.Count) { people += count.People })
			}); err != nil || people != want {
				t.Errorf("%s %d clicks have a minute (%v), want %d", when, people, err, want)
			}
		}
		compact(time.Minute)
		for range 2 {
			sum := &clicks.Sum{Head: head(1)}
			sum.Count(&clicks.Click{})
			send(t, c, sum)
		}
		check("at first", 2)
		entries := s.proposed()
		compact(time.Hour)
		if s.proposed() == entries {
			t.Error("nothing was compacted")
		}
		check("compacted,", 2)
		time.Sleep(6 * time.Hour)
		compact(time.Minute)
		check("long after,", 0)
	})
}

// Clicks of an edge whose clock was at 1970 are kept, and a leader's clock that is a year ahead
// creates no clicks in the future.
func TestWrongClocks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		ahead := time.Duration(0)
		c := collector(t, collect.Config{Store: s, Now: func() time.Time { return time.Now().Add(ahead) }})
		if _, err := s.Propose(t.Context(), &statepb.Command{Operations: []*statepb.Operation{
			{Operation: &statepb.Operation_ConfirmTime{ConfirmTime: &statepb.ConfirmTime{Time: time.Now().UnixNano()}}},
		}}); err != nil {
			t.Fatal(err)
		}
		day := today()
		for _, clock := range []struct{ edge, leader time.Duration }{{-20 * 365 * 24 * time.Hour, 0}, {400 * 24 * time.Hour, 400 * 24 * time.Hour}} {
			ahead = clock.leader
			sum := &clicks.Sum{Head: head(1)}
			sum.Day = clicks.Day(int(day) + int(clock.edge/(24*time.Hour)))
			sum.Count(&clicks.Click{})
			send(t, c, sum)
		}
		if got, err := s.day(t, head(1)); err != nil || got.Total().People != 2 {
			t.Errorf("today has %+v (%v), want 2 people", got.Total(), err)
		}
	})
}

// The leader counts a batch: another node, or this one if it leads.
func TestForward(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, elsewhere := newStore(t), clicks.Receipt{Position: clicks.Position{From: 7}, Window: clicks.MaxWindow}
		leads := false
		c := collector(t, collect.Config{Store: s, Forward: func(context.Context, string, *clicks.Batch) (clicks.Receipt, error) {
			if leads {
				return clicks.Receipt{}, raftstore.ErrNotLeader
			}
			return elsewhere, nil
		}})
		sum := visitedSum(head(1))
		batch := &clicks.Batch{Spool: clicks.NewSpool(), At: clicks.Position{To: 1}, Last: true, Sums: [][]byte{sum.Append(nil)}}
		if got, err := c.Collect(t.Context(), "e", batch); err != nil || !reflect.DeepEqual(got, elsewhere) || s.proposed() > 0 {
			t.Errorf("another node leads: %+v (%v), %d entries", got, err, s.proposed())
		}
		leads = true
		if got, err := c.Collect(t.Context(), "e", batch); err != nil || got.Position.From != 1 || s.proposed() != 1 {
			t.Errorf("this node leads: %+v (%v), %d entries", got, err, s.proposed())
		}
	})
}

func visitedSum(of clicks.Head) *clicks.Sum {
	sum := &clicks.Sum{Head: of}
	sum.Count(&clicks.Click{})
	return sum
}
