package api_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

const liveURL = `"fallback":{"url":"https://example.org/"}`

// show shows a group's code to visitors, one after the other, and returns how many of them get it.
func (n *node) show(slug string, counted uint32, visitors int) (shown int) {
	n.t.Helper()
	name := link.AppendPlaces(link.Key{Domain: "go.example.com", Slug: link.Slug(slug)}.Bytes(), 1, counted)
	lease := func(claim *feedpb.LeaseClaim) *feedpb.Lease {
		return n.state.Do(&statepb.Operation{Operation: &statepb.Operation_LeaseVisits{LeaseVisits: &statepb.LeaseVisits{
			Edge: "e", Edges: 1000, Claims: []*feedpb.LeaseClaim{claim},
		}}})[0].GetLeases()[0]
	}
	for range visitors {
		got := lease(&feedpb.LeaseClaim{Key: name})
		if shown += int(got.GetTo() - got.GetFrom()); got.GetId() != 0 {
			lease(&feedpb.LeaseClaim{Key: name, Lease: got.GetId(), Next: got.GetTo()})
		}
	}
	return shown
}

// counted returns when the members of a live code's first group were counted, in Unix seconds.
func (n *node) counted(slug string) uint32 {
	n.t.Helper()
	at, _ := n.do("GET", "/v1/live-codes/go.example.com/"+slug, "").want(200).get("slots", 0, "counted").(string)
	t, err := time.Parse(time.RFC3339, at)
	if err != nil {
		n.t.Fatal(err)
	}
	return uint32(t.Unix())
}

// Reports of members, however frequent, do not make a group's code be shown more often than it has
// places.
func TestReportsGiveNoPlaces(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"a","slots":[{"name":"a","url":"https://chat.example/a","size":40,"counted":"2026-01-01T00:00:00Z"}],`+liveURL+`}`).want(201)
	const path = "/v1/live-codes/go.example.com/a/slots/1"
	shown := n.show("a", n.counted("a"), 30)
	ids := []string{`"a"`}
	report := func(more int, joined string, left int) {
		t.Helper()
		for range more {
			ids = append(ids, fmt.Sprintf(`"%d"`, len(ids)))
		}
		n.do("PUT", path+"/members", `{"ids":[`+strings.Join(ids, ",")+`]}`).want(200).is(joined, "slot", "joined").is(left, "slot", "left").is("30", "slot", "shown")
	}
	report(0, "1", 10)
	report(29, "30", 10)
	report(4, "34", 6) // invited by friends, without being shown the code
	report(0, "34", 6)
	ids = ids[:20]
	report(0, "20", 6) // members who leave free no places: others may still join with a code shown before
	if shown += n.show("a", n.counted("a"), 100); shown != 36 {
		t.Errorf("the code was shown to %d visitors, want 36", shown)
	}
	n.do("GET", path, "").is("shown", "slot", "state")
	n.do("PATCH", path, `{"members":20}`).want(200).is("20", "slot", "left")
	ids = ids[:1]
	for range 39 {
		ids = append(ids, fmt.Sprintf(`"%d"`, len(ids)))
	}
	n.do("PUT", path+"/members", `{"ids":[`+strings.Join(ids, ",")+`]}`).want(200).is("full", "slot", "state").is("0", "slot", "left")
}

// Reports do not change the link or its ETag: the last change can still be undone, and concurrent
// changes do not conflict.
func TestReportsMakeNoVersion(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"a","slots":[{"name":"a","url":"https://chat.example/a"}],`+liveURL+`}`).want(201)
	const path = "/v1/live-codes/go.example.com/a/slots/1"
	made := n.do("PUT", path+"/code", `{"codes":[{"url":"https://chat.example/b"}]}`).want(200).etag()
	if reported := n.do("PUT", path+"/members", `{"ids":["a"]}`).want(200); reported.etag() != made {
		t.Errorf("the ETag is %s; want %s as before", reported.etag(), made)
	}
	n.do("POST", path+"/undo", "", "If-Match", made).want(200).is("https://chat.example/a", "slot", "url").is("1", "slot", "joined")
}

// A report that is refused changes nothing.
func TestRefusedReport(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"next","slots":[],`+liveURL+`}`).want(201)
	n.do("POST", "/v1/live-codes", `{"slug":"a","next":"next","slots":[{"name":"a"}],`+liveURL+`}`).want(201)
	const path = "/v1/live-codes/go.example.com/a/slots/1"
	old := n.do("PUT", path+"/members", `{"ids":["a","b"]}`).want(200).etag()
	n.do("PATCH", path, `{"paused":true}`).want(200)
	for _, ids := range []string{`[]`, `["c"]`} {
		n.do("PUT", path+"/members", `{"ids":`+ids+`}`, "If-Match", old).problem(412)
		n.do("GET", "/v1/ladders", "").want(200).is("2", "ladders", 0, "steps", 0, "members")
	}
}

// The members of a group are deleted with it.
func TestFormerMembers(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"next","slots":[],`+liveURL+`}`).want(201)
	n.do("POST", "/v1/live-codes", `{"slug":"a","next":"next","slots":[{"name":"a","since":"2026-01-01T00:00:00Z"},{"name":"b"},{"name":"c"}],`+liveURL+`}`).want(201)
	const path = "/v1/live-codes/go.example.com/a/slots/"
	for _, slot := range []string{"1", "2", "3"} {
		n.do("PUT", path+slot+"/members", `{"ids":["`+slot+`"]}`).want(200)
	}
	members := func(want string) {
		t.Helper()
		n.do("GET", "/v1/ladders", "").want(200).is(want, "ladders", 0, "steps", 0, "members")
	}
	members("3")
	n.do("PUT", path+"1/code", `{"codes":[{"url":"https://chat.example/b"}],"another":true}`).want(200).is("<nil>", "slot", "joined")
	members("2")
	n.do("DELETE", path+"2", "").want(200)
	members("1")
	n.do("POST", "/v1/links/go.example.com/a/undo", "").want(200).is("b", "live", "slots", 1, "name")
	members("1")
}

// Phone and identity card numbers are refused in any notation, but not a shop's own customer numbers.
func TestMemberIDs(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"a","slots":[{"name":"a"}],`+liveURL+`}`).want(201)
	const path = "/v1/live-codes/go.example.com/a/slots/1/members"
	for _, number := range []string{
		"13800138000", "+8613800138000", "138 0013 8000", "138-0013-8000", "008613800138000", "+86 138–0013–8000", "+49 170 1234567",
		"11010519491231002X", "110105 19491231 002x", "110105194912310054",
	} {
		n.do("PUT", path, `{"ids":["a","`+number+`"]}`).problem(422, "ids[1]")
	}
	for _, id := range []string{"110105194913310056", "110105194912310055", "110105209912310053", "173456789012345678", "0013800138", "a-13800138000"} {
		n.do("PUT", path, `{"ids":["`+id+`"]}`).want(200)
	}
	// Among other numbers of 18 digits, one may look like that of a card by chance.
	n.do("PUT", path, `{"ids":["110105194912310054","173456789012345678"]}`).want(200)
}

// If the members of groups are reported, the ladder follows the same people.
func TestGroupMembers(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"vip","slots":[{"name":"v"}],`+liveURL+`}`).want(201)
	n.do("POST", "/v1/live-codes", `{"slug":"entry","next":"vip","slots":[{"name":"one","size":200},{"name":"two"}],`+liveURL+`}`).want(201)
	const path = "/v1/live-codes/go.example.com/"
	n.do("PUT", path+"entry/slots/1/members", `{"ids":["a","b","c","a"]}`).want(200).is("3", "slot", "joined").is("197", "slot", "left")
	n.do("PUT", path+"entry/slots/2/members", `{"ids":["c","d"]}`).want(200)
	ladder := n.do("GET", "/v1/ladders", "").want(200)
	if ladder.is("4", "ladders", 0, "steps", 0, "members"); strings.Contains(string(ladder.body), "stayed") {
		t.Errorf("the members of vip were not reported: %s", ladder.body)
	}
	n.do("PUT", path+"vip/slots/1/members", `{"ids":["d","x"]}`).want(200)
	n.do("GET", "/v1/ladders", "").want(200).is("1", "ladders", 0, "steps", 1, "stayed").is("0.75", "ladders", 0, "steps", 1, "drop")
	n.do("PUT", path+"vip/slots/9/members", `{"ids":["a"]}`).problem(404, "group 9")
	n.do("PUT", path+"vip/slots/1/members", `{"ids":[]}`).want(200).is("<nil>", "slot", "joined")
	if again := n.do("GET", "/v1/ladders", "").want(200); strings.Contains(string(again.body), "stayed") {
		t.Errorf("the members of vip are still stored: %s", again.body)
	}
}
