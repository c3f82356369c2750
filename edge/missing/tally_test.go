package missing_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/missing"
)

// upstream keeps what it is sent.
type upstream struct {
	missing []*feedpb.MissingPath
	found   []string
	largest int
}

func (*upstream) Available() bool { return true }

func (u *upstream) Collect(_ context.Context, _ string, batch *clicks.Batch) (clicks.Receipt, error) {
	paths := &feedpb.PassedPaths{}
	err := proto.Unmarshal(batch.Paths, paths)
	for _, site := range paths.GetSites() {
		u.missing = append(u.missing, site.GetMissing()...)
		u.found = append(u.found, site.GetFound()...)
	}
	u.largest = max(u.largest, len(batch.Paths))
	return clicks.Receipt{}, err
}

// sent returns all that a tally sends.
func sent(t *testing.T, tally *missing.Tally) *upstream {
	u := &upstream{}
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		tally.Run(ctx, u, slog.New(slog.DiscardHandler))
	})
	slices.Sort(u.found)
	return u
}

var noon = time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)

func get(target string, status int) *missing.Request {
	return &missing.Request{Domain: "shop.example", Method: "GET", Target: target, Status: status}
}

func TestMissingPathsAddUp(t *testing.T) {
	t.Parallel()
	tally := missing.NewTally()
	referrers := []string{"https://shop.example/tea?a=1", "https://news.example/a", "https://news.example/b"}
	for _, referrer := range referrers {
		request := get("/%E8%8C%B6?utm_source=mail", 404)
		request.Referrer = referrer
		tally.Note(request, noon)
	}
	crawler, post := get("/茶", 404), get("/form", 404)
	crawler.Bot, post.Method = true, "POST"
	tooLong := get("/"+strings.Repeat("a", 3000), 404)
	for _, request := range []*missing.Request{crawler, post, get("/gone", 410), tooLong} {
		tally.Note(request, noon)
	}
	want := &feedpb.MissingPath{Path: "/茶", People: 3, Bots: 1, Referrers: []*feedpb.Referrer{
		{Name: "news.example", Visits: 2}, {Name: "/tea", Visits: 1},
	}}
	if got := sent(t, tally).missing; len(got) != 1 || !proto.Equal(got[0], want) {
		t.Errorf("got %v", got)
	}
}

func TestMissingAddressesKeepTheirIDs(t *testing.T) {
	t.Parallel()
	tally := missing.NewTally()
	for _, query := range []string{"id=5", "utm_source=mail&id=5&token=abc", "id=6", "email=ada@mail.example"} {
		tally.Note(get("/index.php?"+query, 404), noon)
	}
	people := map[string]uint64{}
	for _, path := range sent(t, tally).missing {
		people[path.GetPath()] = path.GetPeople()
	}
	if got := fmt.Sprint(people); got != "map[/index.php:1 /index.php?id=5:2 /index.php?id=6:1]" {
		t.Errorf("got %s", got)
	}
}

func TestWhichPagesAreSent(t *testing.T) {
	t.Parallel()
	tally := missing.NewTally()
	private := get("/account", 200)
	private.Private = true
	for _, request := range []*missing.Request{
		get("/a", 200), get("/a", 200), get("/b?gclid=1", 304), get("/p.php?id=5", 200), get("/a%2Fb", 200),
		get("/reset/9f86d081884c7d659a2feaa0", 200), private, get("/moved", 301), get("/left", 200), get("/left", 404),
	} {
		tally.Note(request, noon)
	}
	if got := fmt.Sprint(sent(t, tally).found); got != "[/a /b]" {
		t.Errorf("got %s", got)
	}
	tally.Note(get("/a", 200), noon.Add(time.Minute))
	tally.Note(get("/b", 200), noon.Add(24*time.Hour))
	tally.Note(get("/left", 200), noon)
	if got := fmt.Sprint(sent(t, tally).found); got != "[/b /left]" {
		t.Errorf("then got %s", got)
	}
}

// However many paths a scanner asks for, they take a bounded room, and those that people want are sent first.
func TestScanner(t *testing.T) {
	t.Parallel()
	tally := missing.NewTally()
	const scanned = 20_000
	padding := strings.Repeat("x", 1000)
	for i := range scanned {
		tally.Note(get(fmt.Sprint("/", padding, i), 404), noon)
		if i%1000 == 0 {
			tally.Note(get("/wanted", 404), noon)
		}
	}
	u := sent(t, tally)
	if first := u.missing[0]; first.GetPath() != "/wanted" || first.GetPeople() != scanned/1000 {
		t.Errorf("the first has %d visits", first.GetPeople())
	}
	kept := len(u.missing) - 1
	if kept*len(padding) > 16<<20 || kept+int(tally.Dropped()) != scanned || u.largest > 256<<10 {
		t.Errorf("%d kept, %d dropped, %d bytes at once", kept, tally.Dropped(), u.largest)
	}
}
