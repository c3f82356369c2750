package state_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"testing"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

func beginImport(id, request string) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_BeginImport{BeginImport: &statepb.BeginImport{Id: id, Request: []byte(request)}}}
}

func endImport(id string, status statepb.ImportStatus) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_EndImport{EndImport: &statepb.EndImport{Id: id, Status: status}}}
}

// importRows imports rows first to last, each with a link s<row> to the URL.
func importRows(id string, first, last uint64, url string, conflict statepb.Conflict) *statepb.Operation {
	op := &statepb.ImportLinks{Id: id, First: first, Last: last, Conflict: conflict}
	for row := first; row <= last; row++ {
		op.Links = append(op.Links, &statepb.ImportedLink{Row: row, Link: newLink(fmt.Sprintf("s%d", row), url)})
	}
	return &statepb.Operation{Operation: &statepb.Operation_ImportLinks{ImportLinks: op}}
}

func (c *cluster) job(id string) *statepb.Import {
	c.t.Helper()
	job, err := state.GetImport(c, id)
	check(c.t, err)
	return job
}

// A row is imported once, however often and in whichever order rows arrive.
func TestImportOnce(t *testing.T) {
	c := seeded(t)
	c.refused(importRows("job", 1, 2, "https://example.org/", 0), statepb.Refusal_REFUSAL_NO_IMPORT)
	c.done(beginImport("job", "file"))
	c.refused(beginImport("job", "other"), statepb.Refusal_REFUSAL_OTHER_IMPORT)
	c.done(importRows("job", 5, 8, "https://example.org/", 0))
	if job := c.job("job"); job.GetRows() != 0 || len(job.GetAhead()) != 1 || job.GetCreated() != 4 {
		t.Fatalf("ahead of a gap: %v", job)
	}
	c.done(importRows("job", 5, 8, "https://example.org/", 0)) // again
	c.done(endImport("job", statepb.ImportStatus_IMPORT_STATUS_STOPPED))
	c.refused(importRows("job", 1, 2, "https://example.org/", 0), statepb.Refusal_REFUSAL_NO_IMPORT)
	c.done(beginImport("job", "file"))                          // resumed
	c.done(importRows("job", 1, 10, "https://example.org/", 0)) // with other boundaries
	job := c.job("job")
	if job.GetRows() != 10 || len(job.GetAhead()) != 0 || job.GetCreated() != 10 || job.GetFailed()+job.GetUnchanged() != 0 {
		t.Fatalf("resumed: %v", job)
	}
	ids := map[string]bool{}
	for row := 1; row <= 10; row++ {
		ids[c.link(fmt.Sprintf("s%d", row)).ID] = true
	}
	if len(ids) != 10 {
		t.Errorf("ten links have %d ids", len(ids))
	}
	c.done(endImport("job", statepb.ImportStatus_IMPORT_STATUS_DONE), endImport("job", statepb.ImportStatus_IMPORT_STATUS_DONE))
	if out := c.done(beginImport("job", "file")); out.GetImport().GetStatus() != statepb.ImportStatus_IMPORT_STATUS_DONE {
		t.Errorf("a job that is done is %v", out.GetImport())
	}
}

func TestImportConflicts(t *testing.T) {
	c := seeded(t)
	c.done(createLink(newLink("s2", "https://example.org/there")), createLink(newLink("s3", "https://example.org/")), createLink(newLink("s4", "https://example.org/")))
	c.done(deleteLink("s4", false, nil))
	for i, test := range []struct {
		conflict statepb.Conflict
		want     [5]uint64
	}{
		{statepb.Conflict_CONFLICT_UNSPECIFIED, [5]uint64{1, 0, 1, 0, 2}},
		{statepb.Conflict_CONFLICT_SKIP, [5]uint64{0, 0, 2, 1, 1}},
		{statepb.Conflict_CONFLICT_UPDATE, [5]uint64{0, 1, 2, 0, 1}},
	} {
		id := fmt.Sprint("job", i)
		c.done(beginImport(id, "file"), importRows(id, 1, 4, "https://example.org/", test.conflict))
		job := c.job(id)
		got := [5]uint64{job.GetCreated(), job.GetUpdated(), job.GetUnchanged(), job.GetSkipped(), job.GetFailed()}
		if got != test.want {
			t.Errorf("%s: created, updated, unchanged, skipped, failed %v; want %v", test.conflict, got, test.want)
		}
		var notes uint64
		check(t, state.ImportNotes(c, id, 0, func(*statepb.RowNote) bool { notes++; return true }))
		if notes != job.GetFailed() {
			t.Errorf("%s: %d notes of %d rows that failed", test.conflict, notes, job.GetFailed())
		}
	}
	if c.link("s2").URL != "https://example.org/" {
		t.Error("update changed nothing")
	}
}

// If a link has changed since a row was completed from it, all rows of the operation are refused.
func TestImportCompleted(t *testing.T) {
	c := seeded(t)
	made := c.done(createLink(newLink("s1", "https://example.org/1")), createLink(newLink("s3", "https://example.org/3")), createLink(newLink("s4", "https://example.org/4")))
	c.done(deleteLink("s4", false, nil))
	c.done(beginImport("job", "file"))
	rows := func(expected ...*feedpb.Revision) *statepb.Operation {
		op := importRows("job", 1, 4, "https://example.org/", statepb.Conflict_CONFLICT_UPDATE)
		op.GetImportLinks().Completed = true
		for i, row := range op.GetImportLinks().GetLinks() {
			row.Expected = expected[i]
		}
		return op
	}
	at := made.GetRevision()
	for name, expected := range map[string][]*feedpb.Revision{
		"changed": {{Epoch: 1, Index: 1}, nil, at, nil}, "made": {at, nil, nil, nil}, "freed": {at, at, at, nil}, "deleted": {at, nil, at, at},
	} {
		before := maps.Clone(c.values)
		c.refused(rows(expected...), statepb.Refusal_REFUSAL_CHANGED)
		for k, value := range c.values {
			if k[0] == 'L' && string(before[k]) != string(value) {
				t.Errorf("%s: rows were imported", name)
			}
		}
		if job := c.job("job"); job.GetRows()+job.GetUpdated()+job.GetFailed() != 0 {
			t.Errorf("%s: rows counted: %v", name, job)
		}
	}
	c.done(rows(at, nil, at, nil))
	c.done(rows(at, nil, at, nil)) // the response was lost
	if job := c.job("job"); job.GetRows() != 4 || job.GetUpdated() != 2 || job.GetCreated() != 1 || job.GetFailed() != 1 {
		t.Errorf("the job is %v", job)
	}
}

func TestOldImportsAreRemoved(t *testing.T) {
	c := seeded(t)
	for i := range state.MaxImports + 5 {
		c.now = c.now.Add(1)
		c.done(beginImport(fmt.Sprintf("job-%03d", i), "file"))
	}
	jobs, err := state.Imports(c)
	check(t, err)
	if len(jobs) != state.MaxImports || c.job("job-004") != nil || c.job("job-005") == nil {
		t.Errorf("%d jobs are kept", len(jobs))
	}
}

// importedBefore is the SHA-256 of all keys and values that the first program of cluster version 2
// stored for the import below.
const importedBefore = "b20356f7266dcde6a571a1a0732816c0ddf2df611d5326a071db23fdaf5f2424"

// While a cluster is upgraded, all nodes must store the same bytes for an import, including its
// notes.
func TestImportBytes(t *testing.T) {
	c := seeded(t)
	c.done(createLink(newLink("s1", "https://example.org/there")), createLink(newLink("s2", "https://example.org/")), createLink(newLink("s3", "https://example.org/")))
	c.done(deleteLink("s3", false, nil))
	elsewhere, foreign := newLink("s9", "https://example.org/"), newLink("s10", "https://example.org/")
	elsewhere.Domain, foreign.Allow = "elsewhere.example", []string{"no-platform"}
	for id, conflict := range []statepb.Conflict{statepb.Conflict_CONFLICT_UNSPECIFIED, statepb.Conflict_CONFLICT_SKIP, statepb.Conflict_CONFLICT_UPDATE} {
		job := string(rune('a' + id))
		op := importRows(job, 1, 8, "https://example.org/", conflict)
		op.GetImportLinks().Links = append(op.GetImportLinks().GetLinks(), &statepb.ImportedLink{Row: 9, Link: elsewhere}, &statepb.ImportedLink{Row: 10, Link: foreign})
		op.GetImportLinks().Last = 10
		c.done(beginImport(job, "file"), op)
		c.done(endImport(job, statepb.ImportStatus_IMPORT_STATUS_DONE))
	}
	sum := sha256.New()
	for _, key := range c.keys {
		for _, part := range []string{key, string(c.values[key])} {
			sum.Write([]byte{byte(len(part) >> 8), byte(len(part))})
			sum.Write([]byte(part))
		}
	}
	if got := hex.EncodeToString(sum.Sum(nil)); got != importedBefore {
		t.Errorf("all keys and values have the hash %s; want %s", got, importedBefore)
	}
}

// TestImportOfSimpleLinks checks that links which are decoded and encoded without the protobuf library are stored as
// others are. In a batch, all go by way of the library.
func TestImportOfSimpleLinks(t *testing.T) {
	t.Parallel()
	links := []*statepb.Link{newLink("a", "https://example.org/a"), newLink("b/*", "https://example.org/b"), newLink("a", "https://example.org/other")}
	for i, change := range []func(l *statepb.Link){
		func(l *statepb.Link) { l.Title = "Tea 茶" },
		func(l *statepb.Link) { l.Tags, l.Campaign = []string{"x", "y"}, "spring" },
		func(l *statepb.Link) { l.Guard = []string{"wechat"} },
		func(l *statepb.Link) { l.CreatedAt, l.CreatedBy = 1_700_000_000_000_000_000, "somebody" },
		func(l *statepb.Link) { l.ImportedClicks = 7 },
		func(l *statepb.Link) { l.Note = "not simple" },
	} {
		l := newLink(fmt.Sprint("changed", i), "https://example.org/")
		change(l)
		links = append(links, l)
	}
	op := &statepb.ImportLinks{Id: "job", First: 1, Last: uint64(len(links))}
	for i, l := range links {
		op.Links = append(op.Links, &statepb.ImportedLink{Row: uint64(i + 1), Link: l})
	}
	var stored []map[string][]byte
	for _, batch := range []bool{false, true} {
		c := seeded(t)
		c.done(raise(state.LatestVersion), beginImport("job", "file"))
		command := &statepb.Command{Actor: "tester", Operations: []*statepb.Operation{{Operation: &statepb.Operation_ImportLinks{ImportLinks: op}}}}
		if batch {
			command = &statepb.Command{Batch: []*statepb.Command{command}}
		}
		command.Time = c.now.UnixNano()
		data, err := proto.Marshal(command)
		check(t, err)
		_, err = state.Machine{}.Apply(raftstore.Entry{Index: c.index + 1, Epoch: c.epoch, Data: data}, c.memory, c.memory)
		check(t, err)
		stored = append(stored, c.values)
		if job, err := state.GetImport(c, "job"); err != nil || job.GetCreated() != uint64(len(links)-1) || job.GetFailed() != 1 {
			t.Errorf("%v %v", job, err)
		}
	}
	for key, value := range stored[1] {
		if !bytes.Equal(stored[0][key], value) {
			t.Errorf("%q is %q; want %q", key, stored[0][key], value)
		}
	}
	if len(stored[0]) != len(stored[1]) {
		t.Errorf("%d keys; want %d", len(stored[0]), len(stored[1]))
	}
}
