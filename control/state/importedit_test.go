package state_test

import (
	"fmt"
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// editLinks returns an operation with consecutive rows from first on, each for a link at the
// expected revision.
func editLinks(id string, first uint64, unchanged uint64, expected *feedpb.Revision, links ...*statepb.Link) *statepb.Operation {
	op := &statepb.ImportLinks{Id: id, First: first, Last: first + uint64(len(links)) + unchanged - 1, Unchanged: unchanged}
	for i, l := range links {
		op.Links = append(op.Links, &statepb.ImportedLink{Row: first + uint64(i), Link: l, Expected: expected})
	}
	return &statepb.Operation{Operation: &statepb.Operation_ImportLinks{ImportLinks: op}}
}

// From cluster version 3 on, imports do not evict edits, nor edits imports.
func TestJobLimitsAreSeparate(t *testing.T) {
	c := seeded(t)
	begin := func(format string, n int) {
		t.Helper()
		c.now = c.now.Add(time.Second)
		c.done(&statepb.Operation{Operation: &statepb.Operation_BeginImport{BeginImport: &statepb.BeginImport{
			Id: fmt.Sprint(format, n), Request: []byte("x"), Format: format, Node: "n1",
		}}})
	}
	begin("csv", 0)
	if c.job("csv0").GetNode() != "" {
		t.Error("a job has a field that older versions do not know")
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion}}})
	for n := range state.MaxEdits + 1 {
		begin(state.EditFormat, n)
	}
	for n := range state.MaxImports {
		begin("csv", n+1)
	}
	jobs, err := state.Imports(c)
	check(t, err)
	has := map[string]bool{}
	for _, job := range jobs {
		has[job.GetId()] = true
	}
	if len(jobs) != state.MaxEdits+state.MaxImports || has["edit0"] || !has["edit1"] || has["csv0"] || !has["csv1"] {
		t.Errorf("%d jobs are kept, of the first edits and imports %t %t %t %t", len(jobs), has["edit0"], has["edit1"], has["csv0"], has["csv1"])
	}
	if c.job("edit1").GetNode() != "n1" {
		t.Error("a job has no node")
	}
}

// An edit changes only links that have not changed since their rows were made, and creates none.
func TestEditOnce(t *testing.T) {
	c := seeded(t)
	made := c.done(createLink(newLink("a", "https://example.org/1")), createLink(newLink("b", "https://example.org/1")), createLink(newLink("c", "https://example.org/1")))
	c.done(updateLink(newLink("b", "https://example.org/by-another"), nil))
	c.done(deleteLink("c", true, nil))
	c.done(beginImport("edit", "request"))
	op := editLinks("edit", 1, 5, made.GetRevision(),
		newLink("a", "https://example.org/2"), newLink("b", "https://example.org/2"), newLink("c", "https://example.org/2"))
	c.done(op)
	c.done(editLinks("edit", 1, 5, made.GetRevision(), newLink("a", "https://example.org/2"))) // the response was lost
	c.done(editLinks("edit", 9, 0, &feedpb.Revision{}, newLink("none", "https://example.org/2")))
	if job := c.job("edit"); job.GetUpdated() != 1 || job.GetSkipped() != 3 || job.GetUnchanged() != 5 || job.GetCreated()+job.GetFailed() != 0 {
		t.Errorf("the job is %v", job)
	}
	if c.link("a").URL != "https://example.org/2" || c.link("b").URL != "https://example.org/by-another" || c.link("c") != nil || c.link("none") != nil {
		t.Errorf("links %v, %v, %v, %v", c.link("a"), c.link("b"), c.link("c"), c.link("none"))
	}
	var edited []*state.Edited
	check(t, state.EachEdited(c, "edit", link.Key{}, func(one *state.Edited) bool { edited = append(edited, one); return true }))
	if len(edited) != 1 || edited[0].Key.Slug != "a" || edited[0].Revision != c.link("a").Revision || edited[0].Kind != state.EditChanged {
		t.Errorf("edited are %+v", edited)
	}
	if versions := c.versions("a"); len(versions) != 1 || versions[0].Link.URL != "https://example.org/1" {
		t.Errorf("versions %+v", versions)
	}
}
