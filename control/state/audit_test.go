package state_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// audit verifies the log and returns its records, oldest first.
func (c *cluster) audit() (records []*auth.Record) {
	c.t.Helper()
	if _, err := state.VerifyAudit(c); err != nil {
		c.t.Fatal(err)
	}
	check(c.t, state.EachAudit(c, func(r *auth.Record) error {
		records = append(records, r)
		return nil
	}))
	return records
}

// shape formats a record's entities, one per line.
func shape(r *auth.Record) (lines []string) {
	for _, e := range r.Entities {
		line := e.Action + " " + e.Name
		if !e.Before.IsZero() {
			line += " from " + e.Before.String()
		}
		if !e.After.IsZero() {
			line += " to " + e.After.String()
		}
		if e.Refusal != "" {
			line += " refused: " + e.Refusal
		}
		lines = append(lines, line+"; "+e.Summary)
	}
	return lines
}

func TestAudit(t *testing.T) {
	c := newCluster(t)
	c.done(putDomain("go.example.com"), putPlatform("ios", 1))
	c.done(stagePlatform("v1"))
	c.apply(&statepb.Command{
		Actor: "0123456789ab", Origin: &statepb.Origin{Token: "deploy", Address: "192.0.2.7", Request: "r-1", Operation: "create-link"},
		Operations: []*statepb.Operation{createLink(newLink("a", "https://user:pw@example.org/secret?token=s3cret"))},
	})
	changed := newLink("a", "https://example.net/")
	changed.Title, changed.Tags = "t", []string{"x"}
	c.done(updateLink(changed, nil))
	c.do(updateLink(newLink("a", "https://example.net/"), &feedpb.Revision{Epoch: 1, Index: 1}))
	c.do(createLink(newLink("a", "https://example.org/")))
	c.do(findOrCreate(changed)) // changes nothing
	c.done(deleteLink("a", false, nil))
	c.done(changeDomain(&statepb.Domain{Name: "go.example.com", NotFoundUrl: "https://example.org/"}, nil))
	c.done(putToken("a"))
	c.done(deleteLink("a", true, nil))

	got := c.audit()
	want := []string{
		"put-domain go.example.com to 1.1; name, default",
		"put-platform ios to 1.1; number, kind",
		"stage-filter platform to 1.2; version 1 in force",
		"create-link go.example.com/a to 1.3; to https://example.org",
		"update-link go.example.com/a from 1.3 to 1.4; url, title, tags; to https://example.net",
		"update-link go.example.com/a from 1.4 refused: changed; ",
		"create-link go.example.com/a refused: exists; ",
		"delete-link go.example.com/a from 1.4 to 1.8; to the trash",
		"put-domain go.example.com from 1.1 to 1.9; not_found_url",
		"put-token a; token a: admin",
		"delete-link go.example.com/a from 1.8; slug freed",
	}
	var lines []string
	for _, r := range got {
		lines = append(lines, shape(r)...)
	}
	if !slices.Equal(lines, want) {
		t.Errorf("the log has\n%s\nwant\n%s", strings.Join(lines, "\n"), strings.Join(want, "\n"))
	}
	r := got[2]
	if r.Actor != "0123456789ab" || r.Token != "deploy" || r.Address != "192.0.2.7" || r.Request != "r-1" || r.Operation != "create-link" ||
		!r.Time.Equal(c.now) || r.Revision.String() != "1.3" || r.Done != 1 || r.Refused != 0 || r.Number != 3 {
		t.Errorf("record %+v", r)
	}
	if got[0].Previous != auth.NoRecord || got[1].Previous != got[0].Hash {
		t.Error("the records are not chained")
	}
	for k, v := range c.values {
		if k[0] == 'a' && (strings.Contains(string(v), "s3cret") || strings.Contains(string(v), "pw@")) {
			t.Errorf("record %q contains a secret", k)
		}
	}
}

// A link whose slug was taken is recorded with the candidate that it got instead.
func TestAuditNamesCandidate(t *testing.T) {
	c := newCluster(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{
		RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion},
	}})
	c.done(putDomain("go.example.com"))
	c.done(createLink(newLink("taken", "https://example.org/")))
	op := createLink(newLink("taken", "https://example.net/"))
	op.GetCreateLink().Candidates = []string{"taken", "spare"}
	c.done(op)
	records := c.audit()
	if name := records[len(records)-1].Entities[0].Name; name != "go.example.com/spare" {
		t.Errorf("the log names %s; the link is go.example.com/spare", name)
	}
}

// The record of a large command stays small.
func TestAuditOfManyOperations(t *testing.T) {
	c := seeded(t)
	var ops []*statepb.Operation
	for i := range 1000 {
		ops = append(ops, createLink(newLink(fmt.Sprintf("s%d", i), "https://example.org/"+strings.Repeat("x", 300))))
	}
	ops = append(ops, createLink(newLink("s0", "https://example.org/")))
	c.do(ops...)
	records := c.audit()
	last := records[len(records)-1]
	if last.Done != 1000 || last.Refused != 1 || last.More != 1001-uint32(len(last.Entities)) || len(last.Entities) != 16 {
		t.Errorf("%d done, %d refused, %d entities and %d more", last.Done, last.Refused, len(last.Entities), last.More)
	}
	if size := len(c.values[string(binary.BigEndian.AppendUint64([]byte("a"), last.Number))]); size > 2<<10 {
		t.Errorf("the record takes %d bytes", size)
	}
}

// The log is bounded, and the remaining records can still be verified.
func TestBudgetAuditIsBounded(t *testing.T) {
	c := seeded(t)
	keep := func(records, size uint64) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_KeepAudit{KeepAudit: &statepb.KeepAudit{Records: records, Bytes: size}}}
	}
	c.refused(keep(state.LeastAuditRecords-1, state.LeastAuditBytes), statepb.Refusal_REFUSAL_MALFORMED)
	c.refused(keep(state.LeastAuditRecords, state.LeastAuditBytes-1), statepb.Refusal_REFUSAL_MALFORMED)
	for i := range 2000 {
		c.done(createLink(newLink(fmt.Sprintf("s%d", i), "https://example.org/")))
	}
	before := c.audit()
	c.done(keep(state.LeastAuditRecords, state.LeastAuditBytes))
	if n := len(c.audit()); n < 1900 {
		t.Errorf("one command removed all but %d records", n)
	}
	for i := range 50 {
		c.done(deleteLink(fmt.Sprintf("s%d", i), false, nil))
	}
	after := c.audit()
	if len(after) != state.LeastAuditRecords {
		t.Errorf("%d records are kept; want %d", len(after), state.LeastAuditRecords)
	}
	log, err := state.GetAuditLog(c)
	check(t, err)
	if i := slices.IndexFunc(before, func(r *auth.Record) bool { return r.Number == after[0].Number-1 }); before[i].Hash != fmt.Sprintf("%x", log.GetAnchor()) {
		t.Error("the anchor is not the hash of the last record removed")
	}
	var size uint64
	for k, v := range c.values {
		if k[0] == 'a' {
			size += uint64(len(v))
		}
	}
	if log.GetBytes() != size {
		t.Errorf("the log counts %d bytes; it has %d", log.GetBytes(), size)
	}
}

// Any manipulation of the log is detected.
func TestVerifyAuditFindsTampering(t *testing.T) {
	build := func() *cluster {
		c := seeded(t)
		for i := range 10 {
			c.done(createLink(newLink(fmt.Sprintf("s%d", i), "https://example.org/")))
		}
		return c
	}
	k := func(n uint64) []byte { return binary.BigEndian.AppendUint64([]byte("a"), n) }
	change := func(c *cluster, n uint64, how func(*statepb.AuditRecord)) {
		r := &statepb.AuditRecord{}
		check(t, proto.Unmarshal(c.values[string(k(n))], r))
		how(r)
		data, err := proto.Marshal(r)
		check(t, err)
		c.Set(k(n), data)
	}
	rehash := func(r *statepb.AuditRecord) {
		r.Hash = auth.Hash("anything") // a made-up hash
	}
	for name, tamper := range map[string]func(*cluster){
		"another actor": func(c *cluster) { change(c, 4, func(r *statepb.AuditRecord) { r.Actor = "somebody else" }) },
		"another time":  func(c *cluster) { change(c, 4, func(r *statepb.AuditRecord) { r.Time++ }) },
		"another address": func(c *cluster) {
			change(c, 4, func(r *statepb.AuditRecord) { r.Origin = &statepb.Origin{Address: "x"} })
		},
		"another name": func(c *cluster) {
			change(c, 4, func(r *statepb.AuditRecord) { r.Entities[0].Name = "go.example.com/x" })
		},
		"another summary":   func(c *cluster) { change(c, 4, func(r *statepb.AuditRecord) { r.Entities[0].Summary = "" }) },
		"an entity missing": func(c *cluster) { change(c, 4, func(r *statepb.AuditRecord) { r.Entities = nil }) },
		"another hash":      func(c *cluster) { change(c, 4, rehash) },
		"the first removed": func(c *cluster) { c.Delete(k(1)) },
		"one removed":       func(c *cluster) { c.Delete(k(5)) },
		"the last removed":  func(c *cluster) { c.Delete(k(11)) },
		"two swapped": func(c *cluster) {
			a, b := c.values[string(k(3))], c.values[string(k(4))]
			c.Set(k(3), b)
			c.Set(k(4), a)
		},
		"one repeated": func(c *cluster) { c.Set(k(12), c.values[string(k(11))]) },
		"all removed":  func(c *cluster) { c.DeleteRange([]byte("a"), []byte("b")) },
		"a name moved into the summary": func(c *cluster) {
			change(c, 4, func(r *statepb.AuditRecord) {
				r.Entities[0].Summary, r.Entities[0].Name = r.Entities[0].Name+r.Entities[0].Summary, ""
			})
		},
	} {
		c := build()
		if _, err := state.VerifyAudit(c); err != nil {
			t.Fatal(err)
		}
		tamper(c)
		if _, err := state.VerifyAudit(c); !errors.Is(err, auth.ErrBroken) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestListAudit(t *testing.T) {
	c := seeded(t)
	start := c.now
	for i := range 20 {
		c.now = start.Add(time.Duration(i) * time.Hour)
		c.apply(&statepb.Command{Actor: []string{"a", "b"}[i%2], Operations: []*statepb.Operation{createLink(newLink(fmt.Sprintf("s%d", i), "https://example.org/"))}})
	}
	hours := func(n int) int64 { return start.Add(time.Duration(n) * time.Hour).UnixNano() }
	for _, test := range []struct {
		name  string
		query state.AuditQuery
		want  string
	}{
		{"all", state.AuditQuery{}, "21 20 19 18 17 16 15 14 13 12 11 10 9 8 7 6 5 4 3 2 1"},
		{"of a token", state.AuditQuery{Actors: []string{"b"}}, "21 19 17 15 13 11 9 7 5 3"},
		{"of a link", state.AuditQuery{Entity: "go.example.com/s7"}, "9"},
		{"of links with a prefix", state.AuditQuery{Entity: "go.example.com/s1*"}, "21 20 19 18 17 16 15 14 13 12 3"},
		{"between times", state.AuditQuery{From: hours(3), To: hours(6)}, "7 6 5"},
		{"of an unknown token", state.AuditQuery{Actors: []string{"nobody"}}, ""},
	} {
		for _, limit := range []int{1, 4, 100} {
			var got []string
			q := test.query
			q.Limit = limit
			for {
				records, next, err := state.ListAudit(c, q)
				check(t, err)
				for _, r := range records {
					got = append(got, fmt.Sprint(r.Number))
				}
				if next == 0 {
					break
				}
				q.Before = next
			}
			if strings.Join(got, " ") != test.want {
				t.Errorf("%s, %d at a time: %s; want %s", test.name, limit, strings.Join(got, " "), test.want)
			}
		}
	}
}

func TestNoteRefused(t *testing.T) {
	c := seeded(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_NoteRefused{NoteRefused: &statepb.NoteRefused{
		Refused: []*statepb.AuditEntity{{Action: "list-links", Name: "a", Refusal: "scope", Count: 7}}, More: 3,
	}}})
	records := c.audit()
	if r := records[len(records)-1]; r.Refused != 10 || r.More != 3 || len(r.Entities) != 1 || r.Entities[0].Count != 7 {
		t.Errorf("record %+v", r)
	}
	many := make([]*statepb.AuditEntity, 1000)
	for i := range many {
		many[i] = &statepb.AuditEntity{Count: 1}
	}
	c.refused(&statepb.Operation{Operation: &statepb.Operation_NoteRefused{NoteRefused: &statepb.NoteRefused{Refused: many}}}, statepb.Refusal_REFUSAL_MALFORMED)
}

// A command that is repeated with its idempotency key leaves no second record, and unknown
// operations are recorded as such.
func TestAuditOfReplays(t *testing.T) {
	c := seeded(t)
	command := &statepb.Command{
		Actor: "a", Idempotency: &statepb.Idempotency{Key: []byte("k"), Request: []byte("r")},
		Operations: []*statepb.Operation{createLink(newLink("a", "https://example.org/"))},
	}
	c.apply(proto.CloneOf(command))
	n := len(c.audit())
	c.apply(proto.CloneOf(command))
	if again := len(c.audit()); again != n {
		t.Errorf("%d records after the replay; were %d", again, n)
	}
	c.do(&statepb.Operation{})
	records := c.audit()
	if got := shape(records[len(records)-1]); len(got) != 1 || got[0] != "unknown  refused: malformed; " {
		t.Errorf("%q", got)
	}
}

// BenchmarkApplyThousandLinks measures a command that creates a thousand links, with its audit
// record.
func BenchmarkApplyThousandLinks(b *testing.B) {
	c := seeded(b)
	for b.Loop() {
		var ops []*statepb.Operation
		for i := range 1000 {
			ops = append(ops, createLink(newLink(fmt.Sprintf("s%d", i), "https://example.org/"+strings.Repeat("x", 80))))
		}
		kept := maps.Clone(c.values)
		keys := slices.Clone(c.keys)
		c.do(ops...)
		c.values, c.keys = kept, keys
	}
}

// The audit log names the link that was created, not the slug that was tried first.
func TestAuditNamesSpareSlug(t *testing.T) {
	c := seeded(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion}}})
	c.done(createLink(newLink("taken", "https://example.org/")))
	op := createLink(newLink("taken", "https://example.org/"))
	op.GetCreateLink().Candidates = []string{"taken", "spare"}
	c.done(op)
	records := c.audit()
	if name := records[len(records)-1].Entities[0].Name; name != "go.example.com/spare" {
		t.Errorf("the log names %s", name)
	}
}
