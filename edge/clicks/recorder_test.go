package clicks_test

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	shared "suodi/control/protocol/clicks"
	"suodi/edge/click"
	"suodi/edge/clicks"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// site is a Site that knows everything.
type site struct{}

func (site) Location([]byte) *time.Location   { return time.UTC }
func (site) Browser([]byte) string            { return "Chrome" }
func (site) VisitorKey(shared.Day) [16]byte   { return [16]byte{1} }
func (site) Customer([]byte) uint32           { return 0 }
func (site) Uncounted(a [16]byte) bool        { return a[15] == 99 }
func (site) Place([16]byte) ([2]byte, []byte) { return [2]byte{'C', 'N'}, []byte("GD") }
func (site) Platform(number uint8) string {
	return [256]string{1: "wechat", 2: "ios", 3: "googlebot"}[number]
}

// state counts batches like a control plane: those that begin at a spool's
// position.
type state struct {
	mu        sync.Mutex
	positions map[shared.Spool]shared.Position
	sums      map[shared.Subject]*shared.Body
	fail      func() (before, after bool) // whether a batch is lost, or its receipt
	window    time.Duration
	gaps      int
	rows      []block // in the order in which they were accepted
}

// block is a block of rows.
type block struct {
	spool shared.Spool
	shared.Outline
}

// clicks returns the clicks in the blocks of rows, by their links.
func (s *state) clicks(t *testing.T) map[string]uint64 {
	t.Helper()
	type key struct {
		shared.Spool
		shared.Day
	}
	readers, texts, found := map[key]*shared.RowReader{}, []string{""}, map[string]uint64{}
	for _, b := range s.rows {
		of := key{b.spool, b.Day}
		if readers[of] == nil {
			readers[of] = &shared.RowReader{}
		}
		err := readers[of].Read(b.Body, func(_ int, text string) uint32 {
			texts = append(texts, text)
			return uint32(len(texts) - 1)
		}, func(row *shared.Row) { found[texts[row.Texts[shared.LinkTable]]]++ })
		if err != nil {
			t.Errorf("rows of %s: %v", b.spool, err)
		}
	}
	return found
}

// answer sets how batches fail from now on, even while a recorder is sending.
func (s *state) answer(fail func() (before, after bool)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fail = fail
}

func newState() *state {
	return &state{
		positions: map[shared.Spool]shared.Position{}, sums: map[shared.Subject]*shared.Body{}, window: shared.MinWindow,
		fail: func() (bool, bool) { return false, false },
	}
}

var errAway = errors.New("unavailable")

func (s *state) Collect(_ context.Context, _ string, batch *shared.Batch) (shared.Receipt, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before, after := s.fail()
	if before {
		return shared.Receipt{}, errAway
	}
	sums, err := batch.Check()
	if err != nil {
		return shared.Receipt{Position: s.positions[batch.Spool], Refused: err.Error()}, nil
	}
	at := s.positions[batch.Spool]
	if batch.At.Compare(at) == 0 && (len(at.After) == 0 || batch.At.To == at.To) || batch.Gap && batch.At.From > at.From {
		if batch.At.To > batch.At.From {
			s.positions[batch.Spool] = batch.End()
		}
		for _, sum := range sums {
			if sum.Kind == shared.OfRows {
				s.rows = append(s.rows, block{batch.Spool, sum})
				continue
			}
			if s.sums[sum.Subject] == nil {
				s.sums[sum.Subject] = &shared.Body{}
			}
			var body shared.Body
			_ = body.Decode(sum.Body) // it was checked
			s.sums[sum.Subject].Merge(&body)
		}
		if batch.Gap {
			s.gaps++
		}
	}
	if after {
		return shared.Receipt{}, errAway
	}
	return shared.Receipt{Position: s.positions[batch.Spool], Window: s.window, Rows: true}, nil
}

// copy returns a backup of the state.
func (s *state) copy(t *testing.T) *state {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	c := newState()
	maps.Copy(c.positions, s.positions)
	c.rows = slices.Clone(s.rows)
	for subject, body := range s.sums {
		c.sums[subject] = &shared.Body{}
		c.sums[subject].Merge(body)
	}
	return c
}

func (s *state) restore(backup *state) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.positions, s.sums, s.rows = backup.positions, backup.sums, backup.rows
}

func (s *state) total(subject shared.Subject) shared.Count {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sums[subject] == nil {
		return shared.Count{}
	}
	return s.sums[subject].Total()
}

var ofDomain = shared.Subject{Kind: shared.OfDomain, Domain: "go.example"}

// open returns a recorder that runs until stop is called.
func open(t *testing.T, config clicks.Config) (r *clicks.Recorder, stop func()) {
	t.Helper()
	if config.SegmentSize == 0 {
		config.SegmentSize = 64 << 10
	}
	config.Site, config.SharedMemory = site{}, sharedMemoryOf(t, config.Dir)
	r, err := clicks.Open(config)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { r.Run(ctx) })
	return r, func() { cancel(); running.Wait() }
}

// person returns a click of a person on a link.
func person(slug string) *clicks.Click {
	hash := crc32.ChecksumIEEE([]byte(slug)) // each link has a visitor of its own
	return &clicks.Click{
		Time: time.Now().Unix(), Address: [16]byte{10: 0xff, 11: 0xff, 12: 10, 13: byte(hash >> 8), 14: byte(hash), 15: 1}, Status: 302, Platform: 1, OS: 2, Device: abi.DeviceMobile,
		Key: []byte("go.example\x00" + slug), UserAgent: []byte("Mozilla/5.0 (iPhone)"), Referrer: []byte("https://www.Example.org/a?b=c"),
		Language: []byte("zh-CN,zh;q=0.9"), Query: []byte("utm_campaign=spring&from=timeline"),
	}
}

func TestRecorder(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s := newState()
		r, stop := open(t, clicks.Config{Dir: dir, Upstream: s})
		for range 3 {
			r.Record(person("a"))
		}
		bot := person("a")
		bot.Bot, bot.Platform = visit.InCatalog, 3
		r.Record(bot)
		left := person("a")
		left.Address[15] = 99
		r.Record(left)
		missing := person("nowhere")
		missing.Outcome, missing.Status = click.NotFound, 404
		r.Record(missing)
		time.Sleep(3 * time.Second)
		synctest.Wait()
		for subject, want := range map[shared.Subject]shared.Count{
			ofDomain: {People: 3, Bots: 1},
			{Kind: shared.OfLink, Domain: "go.example", Name: "a"}:          {People: 3, Bots: 1},
			{Kind: shared.OfCampaign, Domain: "go.example", Name: "spring"}: {People: 3, Bots: 1},
			{Kind: shared.OfMissing, Domain: "go.example"}:                  {People: 1},
		} {
			if got := s.total(subject); got != want {
				t.Errorf("%+v: %+v, want %+v", subject, got, want)
			}
		}
		stop()
		if err := r.Close(); err != nil {
			t.Error(err)
		}
		body := s.sums[shared.Subject{Kind: shared.OfLink, Domain: "go.example", Name: "a"}]
		got := map[string]string{}
		for _, list := range body.Lists {
			got[list.Dimension.String()] = fmt.Sprint(list.Values)
		}
		for dimension, want := range map[string]string{
			"platform": "[{googlebot {0 1}} {wechat {3 0}}]", "os": "[{ios {3 1}}]", "browser": "[{Chrome {3 1}}]", "device": "[{mobile {3 1}}]",
			"country": "[{CN {3 1}}]", "region": "[{CN-GD {3 1}}]", "language": "[{zh-CN {3 1}}]", "referrer": "[{example.org {3 1}}]",
			"campaign": "[{spring {3 1}}]", "source": "[{timeline {3 1}}]", "status": "[{302 {3 1}}]", "bot": "[{known by its name {0 1}}]",
		} {
			if got[dimension] != want {
				t.Errorf("%s: %s, want %s", dimension, got[dimension], want)
			}
			delete(got, dimension)
		}
		if len(got) > 0 {
			t.Errorf("unexpected lists: %v", got)
		}
		if n := body.Visitors.Count(); n != 1 {
			t.Errorf("%d visitors, want 1", n)
		}
	})
}

// TestExactlyOnce checks the counts while batches and receipts are lost, processes
// are killed, sometimes in the middle of a click, and the control plane is
// restored from a backup.
func TestExactlyOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(1, 2))
		s, luck := newState(), rand.New(rand.NewPCG(5, 6))
		s.fail = func() (bool, bool) { return luck.IntN(4) == 0, luck.IntN(4) == 0 }
		recorded := uint64(0)
		record := func(r *clicks.Recorder, slug string, n int) {
			for range n {
				r.Record(person(slug))
			}
			recorded += uint64(n)
		}
		var backup *state
		for process := range 30 {
			r, stop := open(t, clicks.Config{Dir: dir, Upstream: s, SegmentSize: 256 << 10})
			for range random.IntN(8) {
				for range random.IntN(30) {
					record(r, fmt.Sprint(random.IntN(50)), random.IntN(20))
				}
				time.Sleep(time.Duration(random.IntN(1500)) * time.Millisecond)
			}
			if random.IntN(3) == 0 {
				r.Tear(person("torn"), random.IntN(200))
				record(r, "after", random.IntN(20))
			}
			stop()
			if dropped := r.Stats().Dropped; dropped > 0 {
				t.Fatalf("%d clicks are dropped", dropped)
			}
			if err := r.Abandon(); err != nil {
				t.Fatal(err)
			}
			switch process {
			case 10:
				backup = s.copy(t)
			case 20:
				s.restore(backup)
			}
		}
		s.fail = func() (bool, bool) { return false, false }
		r, stop := open(t, clicks.Config{Dir: dir, Upstream: s})
		time.Sleep(time.Minute)
		stop()
		if err := r.Close(); err != nil {
			t.Error(err)
		}
		if got := s.total(ofDomain); got.People != recorded || got.Bots != 0 {
			t.Errorf("%+v are counted, want %d people", got, recorded)
		}
		rows := uint64(0)
		for link, n := range s.clicks(t) {
			_, slug, _ := strings.Cut(link, "\x00")
			if want := s.total(shared.Subject{Kind: shared.OfLink, Domain: "go.example", Name: slug}); n != want.People {
				t.Errorf("%d rows of %s, want %d", n, slug, want.People)
			}
			rows += n
		}
		if rows != recorded {
			t.Errorf("%d rows, want %d", rows, recorded)
		}
		if s.gaps > 0 {
			t.Errorf("%d gaps, want none", s.gaps)
		}
		if stats := r.Stats(); stats.Lost+stats.Dropped+stats.Unsent > 0 {
			t.Errorf("stats %+v: nothing should be lost or left", stats)
		}
	})
}
