package clicks_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	shared "suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/edge/click"
	"suodi/edge/clicks"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// TestSums checks that aggregated clicks give the same sums as counting them one by one, byte
// for byte and in order.
func TestSums(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(5, 6))
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	a := clicks.NewAdder(site{})
	want := map[shared.Subject]*shared.Sum{}
	for range 5000 {
		domain, slug := pick("a.example", "b.example", "ab.example"), pick("", "x", "xy", "x/y", "long-enough-to-differ-late-1", "long-enough-to-differ-late-2")
		one := shared.Click{Missing: slug != "" && random.IntN(5) == 0}
		v := &one.Values
		v[shared.Slug], v[shared.Campaign], v[shared.Source] = slug, pick("", "", "spring", "autumn"), pick("", "poster")
		v[shared.Browser], v[shared.Country], v[shared.Region] = "Chrome", "CN", "CN-GD"
		v[shared.Language], v[shared.Referrer], v[shared.Status] = pick("", "zh-CN", "en"), pick("", "news.example", "blog.example"), pick("302", "307")
		c := &clicks.Click{
			Time: 90 * 24 * 3600, Key: []byte(domain + "\x00" + slug), Language: []byte(v[shared.Language]), UserAgent: []byte("x"),
			Query: fmt.Appendf(nil, "a=b&utm_campaign=%s&utm_source=%s", v[shared.Campaign], v[shared.Source]),
		}
		_, err := fmt.Sscan(v[shared.Status], &c.Status)
		if err != nil {
			t.Fatal(err)
		}
		if v[shared.Referrer] != "" {
			c.Referrer = []byte("https://www." + v[shared.Referrer] + "/page")
		}
		if one.Hour = random.IntN(30); one.Hour >= 24 { // the next day
			c.Time += 24 * 3600
			one.Hour -= 24
			c.Time += int64(one.Hour) * 3600
		} else {
			c.Time += int64(one.Hour) * 3600
		}
		if c.Platform = uint8(random.IntN(3)); c.Platform > 0 {
			v[shared.Platform] = site{}.Platform(c.Platform)
		}
		if random.IntN(2) == 0 {
			c.Device, v[shared.Device] = abi.DeviceMobile, "mobile"
		}
		if random.IntN(4) == 0 {
			c.Bot = visit.BotReason(1)
			v[shared.Bot] = c.Bot.String()
		}
		if one.Missing {
			c.Outcome = click.NotFound
		}
		binary.BigEndian.PutUint16(c.Address[14:], uint16(random.IntN(90)))
		one.Visitor = clicks.VisitorOf(site{}, c)
		a.Add(c)
		for _, subject := range one.AppendSubjects(nil, link.Domain(domain)) {
			subject.Name = fmt.Sprintf("%s\x00%d", subject.Name, c.Time/(24*3600)) // days apart
			if want[subject] == nil {
				head := shared.Head{Day: shared.Day(c.Time / (24 * 3600)), Subject: subject}
				head.Name = head.Name[:bytes.IndexByte([]byte(head.Name), 0)]
				want[subject] = &shared.Sum{Head: head}
			}
			want[subject].Count(&one)
		}
	}
	var before []byte
	for all := a.Encode(); len(all) > 0; {
		length, size := binary.Uvarint(all)
		got := all[size : size+int(length)]
		all = all[size+int(length):]
		sum, err := shared.Decode(got)
		if err != nil {
			t.Fatal(err)
		}
		subject := sum.Subject
		subject.Name = fmt.Sprintf("%s\x00%d", subject.Name, sum.Day)
		if want[subject] == nil || !bytes.Equal(got, want[subject].Append(nil)) {
			t.Errorf("%+v: %+v, want %+v", sum.Head, sum.Body, want[subject])
		}
		delete(want, subject)
		if bytes.Compare(before, got) >= 0 {
			t.Errorf("%+v is out of order", sum.Head)
		}
		before = got
	}
	for _, sum := range want {
		t.Errorf("no sum of %+v", sum.Head)
	}
}

// TestManyLinks checks that a window with many links is extended, as the control plane would
// request, and that another process can send all of it.
func TestManyLinks(t *testing.T) {
	t.Parallel()
	const n = 5000
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		away := newState()
		away.fail = func() (bool, bool) { return true, true }
		r := recorder(t, clicks.Config{Dir: dir, Upstream: away, SegmentSize: 1 << 20})
		for i := range n {
			r.Record(person(fmt.Sprint(i)))
		}
		for _, test := range []struct {
			after time.Duration
			want  uint64
		}{{1100 * time.Millisecond, 0}, {time.Second, 0}, {time.Second, n}} {
			time.Sleep(test.after)
			r.Look()
			if got := r.Stats().Unsent; got != test.want {
				t.Errorf("the window has ended with %d clicks, want %d", got, test.want)
			}
		}
		if err := r.Abandon(); err != nil {
			t.Fatal(err)
		}
		s := newState()
		r = recorder(t, clicks.Config{Dir: dir, Upstream: s})
		r.Turn(t.Context())
		if got := s.total(ofDomain).People; got != n {
			t.Errorf("%d clicks are counted, want %d", got, n)
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
}

// TestFrequentCampaigns checks that the most frequent campaigns have their own sums.
func TestFrequentCampaigns(t *testing.T) {
	t.Parallel()
	a := clicks.NewAdder(site{})
	add := func(campaign string) {
		c := person("a")
		c.Query = []byte("utm_campaign=" + campaign)
		a.Add(c)
	}
	for i := range 600 {
		add(fmt.Sprint(i))
	}
	add("spring")
	add("spring")
	if !bytes.Contains(a.Encode(), []byte("go.example\x00spring\x00")) {
		t.Error("the most frequent campaign has no sum")
	}
}
