package api_test

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/feature/transfer/exchange"
)

// rows returns a file of n rows, of which one in fifty fails. They are so long that about 700 fit
// into one command.
func rows(n int) string {
	var file strings.Builder
	query := strings.Repeat("x", 300)
	for i := range n {
		scheme := "https"
		if i%50 == 7 {
			scheme = "ftp"
		}
		_, _ = fmt.Fprintf(&file, `{"slug":"=r%d","url":"%s://example.org/%d?%s"}`+"\n", i, scheme, i, query)
	}
	return file.String()
}

func hashOf(file string) string {
	sum := sha256.Sum256([]byte(file))
	return hex.EncodeToString(sum[:])
}

// posted is an import whose file is being uploaded.
type posted struct {
	*io.PipeWriter
	path   string
	answer chan *answer
}

// post starts an import of a file that the test writes.
func (n *node) post(path string) *posted { return n.postSized(path, -1) }

// postSized is post with a Content-Length, in bytes.
func (n *node) postSized(path string, size int64) *posted {
	n.t.Helper()
	r, w := io.Pipe()
	p := &posted{PipeWriter: w, path: path, answer: make(chan *answer, 1)}
	ctx, cancel := context.WithCancel(n.t.Context())
	n.t.Cleanup(cancel)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, n.url+path, r)
	if err != nil {
		n.t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+n.token)
	request.Header.Set("Content-Type", "application/x-ndjson")
	request.ContentLength = size
	go func() {
		response, err := n.client.Do(request)
		if err != nil {
			p.answer <- &answer{t: n.t, what: "POST " + path + ": " + err.Error()}
			return
		}
		defer func() { _ = response.Body.Close() }()
		body, _ := io.ReadAll(response.Body) // the test notices a truncated body
		p.answer <- &answer{t: n.t, what: "POST " + path, status: response.StatusCode, header: response.Header, body: body}
	}()
	return p
}

// awaitImport polls an import until done returns true.
func (n *node) awaitImport(id string, done func(*answer) bool) *answer {
	n.t.Helper()
	for deadline := time.Now().Add(timeout); ; {
		if job := n.do("GET", "/v1/imports/"+id, ""); job.status == http.StatusOK && done(job) {
			return job
		} else if time.Now().After(deadline) {
			n.t.Fatalf("import %s: %s", id, job.body)
		}
	}
}

// created returns a condition for awaitImport: at least so many links have been created.
func created(atLeast float64) func(*answer) bool {
	return func(job *answer) bool {
		n, _ := job.get("created").(float64)
		return n >= atLeast
	}
}

// TestCancelImport cancels a running import and resumes it: rows already imported are counted once.
func TestCancelImport(t *testing.T) {
	t.Parallel()
	n := open(t)
	file := rows(2000)
	path := "/v1/imports?id=cancel-01&hash=" + hashOf(file)
	running := n.post(path)
	if _, err := io.WriteString(running, file[:len(file)/2]); err != nil {
		t.Fatal(err)
	}
	n.awaitImport("cancel-01", created(600))
	n.do("POST", path, file).problem(409, "import cancel-01 is running")
	n.do("DELETE", "/v1/imports/cancel-01", "").want(204)
	(<-running.answer).problem(409, "was cancelled")
	n.awaitImport("cancel-01", func(job *answer) bool { return job.get("status") == "stopped" }).is("cancelled", "reason")
	n.do("DELETE", "/v1/imports/cancel-01", "").want(204)
	n.do("GET", "/v1/links/go.example.com/=r1", "").want(200)
	n.do("GET", "/v1/links/go.example.com/=r1999", "").want(404)

	n.do("POST", path, file+"\n").problem(422, "does not match the given hash")
	n.do("GET", "/v1/imports/cancel-01", "").is("failed", "status")
	n.do("POST", path, file).want(200).is("done", "status").is(1960, "created").is(40, "failed").is(2000, "rows").is(0, "unchanged")
	n.do("DELETE", "/v1/imports/none-such-1", "").problem(409, "is not running")
}

// A dry run returns the hash of the whole file in any format, so that the following import can be
// resumed.
func TestDryRunReturnsHash(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/"}`).want(201)
	files := map[string]string{"list.json": "[{\"slug\":\"b\",\"url\":\"https://example.org/b\"}]" + strings.Repeat("\n", 100_000)}
	for _, format := range exchange.Written() {
		files[string(format)] = string(n.do("GET", "/v1/exports?format="+string(format), "").want(200).body)
	}
	for name, file := range files {
		n.do("POST", "/v1/imports?dry_run=true&name="+name, file).want(200).is(hashOf(file), "hash")
	}
	n.do("POST", "/v1/imports?hash="+hashOf(files["list.json"]), files["list.json"]).want(200).is(1, "created")
}

// People match the columns of a table by hand when their names say too little.
func TestImportColumns(t *testing.T) {
	t.Parallel()
	n := open(t)
	const file = "Woher;Wohin;Wozu\nhttps://old.example/a;https://example.org/a;x\n"
	n.do("POST", "/v1/imports?dry_run=true", file).problem(422, "choose one with map")
	n.do("POST", "/v1/imports?dry_run=true&columns=true", file).want(200).is("failed", "status").
		is("Wohin", "columns", 1, "name").is("https://example.org/a", "columns", 1, "sample").is("x", "columns", 2, "sample")
	odd := strings.NewReplacer("https://", "", "Wohin", "Our page").Replace(file) // neither names nor values say what it has
	n.do("POST", "/v1/imports?dry_run=true&columns=true", odd).want(200).is("failed", "status").is("Our page", "columns", 1, "name").is("x", "columns", 2, "sample")
	n.do("POST", "/v1/imports?dry_run=true&columns=true", strings.ReplaceAll(file, "Wozu", "Custom ending")).want(200).is("slug", "columns", 2, "field") // what is known stays
	const unnamed = "Spring tea,https://example.org/s,poster\nMenu,https://example.org/m,flyer\n"
	n.do("POST", "/v1/imports?dry_run=true&columns=true", unnamed).want(200).is("failed", "status").is("url", "columns", 1, "field").is("column 3", "columns", 2, "name").is("poster", "columns", 2, "sample")
	n.do("POST", "/v1/imports?dry_run=true&columns=true&map=column+1=title", unnamed).want(200).is(2, "created").is("Spring tea", "samples", 0, "title")
	n.do("POST", "/v1/imports?dry_run=true&columns=true&map=Wohin=url", file).want(200).is(1, "created").is("url", "columns", 1, "field").is(nil, "columns", 2, "field")
}

// Edits do not wait for running imports.
func TestEditDuringImports(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/"}`).want(201)
	var running []*posted
	for i := range 4 {
		id := fmt.Sprint("beside-0", i)
		running = append(running, n.post("/v1/imports?id="+id))
		if _, err := io.WriteString(running[i], rows(1000)); err != nil {
			t.Fatal(err)
		}
		n.awaitImport(id, func(job *answer) bool { return job.get("status") == "running" })
	}
	n.awaitImport("beside-00", func(job *answer) bool { // another one may have created its links
		done, _ := job.get("rows").(float64)
		return done >= 600
	})
	n.do("POST", "/v1/imports", rows(1)).problem(429, "4 imports are running", "when one has finished", "GET /v1/imports")
	n.do("POST", "/v1/edits", `{"all":true,"links":{},"set":{"title":"T"}}`).want(200)
	n.do("GET", "/v1/links/go.example.com/a", "").is("T", "title")
	for _, p := range running {
		if err := p.Close(); err != nil {
			t.Fatal(err)
		}
		(<-p.answer).want(200)
	}
}

// Stalled uploads are aborted, so that they cannot block other imports.
func TestStalledUploads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		file, began := rows(100), time.Now()
		var uploads []*posted
		for i := range 4 {
			slow := n.postSized(fmt.Sprint("/v1/imports?id=slow-000", i), int64(len(file)))
			uploads = append(uploads, slow)
			go func() {
				for _, b := range []byte(file) {
					if _, err := slow.Write([]byte{b}); err != nil {
						return
					}
					time.Sleep(50 * time.Second)
				}
			}()
			defer func() { _ = slow.Close() }()
		}
		time.Sleep(3 * time.Minute)
		n.do("POST", "/v1/imports", rows(1)).want(200)
		for _, slow := range uploads {
			if a := <-slow.answer; a.status < 400 || time.Since(began) > 5*time.Minute {
				t.Errorf("after %s, a stalled upload gets %d %s", time.Since(began), a.status, a.body)
			}
		}
	})
}

// A file that is uploaded slowly but steadily is imported.
func TestSteadyUpload(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		file := rows(1000)
		steady := n.post("/v1/imports")
		for len(file) > 0 {
			size := min(len(file), 20<<10)
			if _, err := io.WriteString(steady, file[:size]); err != nil {
				t.Fatal(err)
			}
			file = file[size:]
			time.Sleep(15 * time.Second)
		}
		if err := steady.Close(); err != nil {
			t.Fatal(err)
		}
		(<-steady.answer).want(200).is(1000, "rows")
	})
}

// TestImportDisconnected checks that an import stops when its client disconnects, and can be resumed.
func TestImportDisconnected(t *testing.T) {
	t.Parallel()
	n := open(t)
	file := rows(2000)
	path := "/v1/imports?id=away-0001&hash=" + hashOf(file)
	running := n.post(path)
	if _, err := io.WriteString(running, file[:len(file)/2]); err != nil {
		t.Fatal(err)
	}
	n.awaitImport("away-0001", created(600))
	_ = running.CloseWithError(io.ErrUnexpectedEOF)
	<-running.answer
	n.awaitImport("away-0001", func(job *answer) bool { return job.get("status") == "stopped" })
	n.do("GET", "/v1/imports?status=stopped&hash="+hashOf(file), "").is("away-0001", "imports", 0, "id")
	n.do("POST", path, file).want(200).is(1960, "created").is(40, "failed").is(0, "unchanged")
}

// TestImportEvents watches an import.
func TestImportEvents(t *testing.T) {
	t.Parallel()
	n := open(t)
	running := n.post("/v1/imports?id=events-01")
	file := rows(1000)
	if _, err := io.WriteString(running, file); err != nil {
		t.Fatal(err)
	}
	n.awaitImport("events-01", created(600))
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, n.url+"/v1/imports/events-01/events", nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+n.token)
	response, err := n.client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	var kinds []string
	var last struct {
		Status          string
		Created, Failed uint64
	}
	for lines := bufio.NewScanner(response.Body); lines.Scan(); {
		if kind, is := strings.CutPrefix(lines.Text(), "event: "); is {
			if kinds = append(kinds, kind); len(kinds) == 1 {
				if err := running.Close(); err != nil {
					t.Fatal(err)
				}
			}
		}
		if data, is := strings.CutPrefix(lines.Text(), "data: "); is {
			if err := json.Unmarshal([]byte(data), &last); err != nil {
				t.Fatalf("%v: %s", err, data)
			}
		}
	}
	(<-running.answer).want(200)
	if len(kinds) < 2 || kinds[0] != "progress" || kinds[len(kinds)-1] != "end" || last.Status != "done" || last.Created != 980 || last.Failed != 20 {
		t.Errorf("%q, the last %+v", kinds, last)
	}
	n.do("GET", "/v1/imports/none-such-1/events", "").problem(404)
}

// TestImportRows downloads the notes on rows of an import and of a dry run.
func TestImportRows(t *testing.T) {
	t.Parallel()
	n := open(t)
	file := rows(120) + `{"slug":"c","url":"https://example.org/","colour":"red"}`
	for _, id := range []string{"rows-dry1", "rows-0001"} {
		path := "/v1/imports?id=" + id
		if id == "rows-dry1" {
			path += "&dry_run=true"
		}
		n.do("POST", path, file).want(200).is(3, "failed").is(4, "notes").is(118, "created")
		all := strings.Split(strings.TrimSpace(string(n.do("GET", "/v1/imports/"+id+"/rows", "").want(200).body)), "\n")
		var note struct {
			Row    int
			Failed bool
			Slug   string
			Field  string
		}
		if err := json.Unmarshal([]byte(all[0]), &note); err != nil || len(all) != 4 || note.Row != 8 || !note.Failed || note.Slug != "=r7" || note.Field != "url" {
			t.Errorf("%s: %d notes, the first %+v (%v)", id, len(all), note, err)
		}
		table := strings.Split(strings.TrimSpace(string(n.do("GET", "/v1/imports/"+id+"/rows?format=csv&failed=true", "").want(200).body)), "\n")
		if len(table) != 4 || table[0] != "row,failed,slug,field,text" || !strings.HasPrefix(table[1], "8,true,'=r7,url,") {
			t.Errorf("%s: table %q", id, table)
		}
	}
	n.do("POST", "/v1/imports?id=rows-form", `{"slug":"form","url":"https://example.org/","=1+1":1}`).want(200).is(1, "notes")
	if table := string(n.do("GET", "/v1/imports/rows-form/rows?format=csv", "").want(200).body); !strings.Contains(table, ",form,'=1+1,") {
		t.Errorf("a field of the file is a formula in spreadsheets: %q", table)
	}
	n.do("GET", "/v1/imports/none-such-1/rows", "").problem(404)
}

// exported returns an export without the fields that every import sets anew.
func (n *node) exported() (lines []string) {
	n.t.Helper()
	for line := range strings.Lines(string(n.do("GET", "/v1/exports?passwords=true", "").want(200).body)) {
		var fields map[string]any
		if err := json.Unmarshal([]byte(line), &fields); err != nil {
			n.t.Fatalf("%v: %s", err, line)
		}
		delete(fields, "id")
		delete(fields, "revision")
		clean, err := json.Marshal(fields)
		if err != nil {
			n.t.Fatal(err)
		}
		lines = append(lines, string(clean))
	}
	return lines
}

// TestExportImport checks that links that are exported, deleted and imported again are unchanged.
func TestExportImport(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/t.example", `{}`).want(200)
	for _, body := range []string{
		`{"slug":"plain","url":"https://example.org/"}`,
		`{"slug":"café/☕","domain":"t.example","url":"https://example.org/?q=%u4E2D#x","title":"=1+1 \"T\"","tags":["b","a"],"campaign":"c","status":301}`,
		`{"slug":"gates","url":"https://example.org/","not_before":"2030-01-01T00:00:00Z","not_after":"2031-01-01T00:00:00Z","fallback_url":"https://example.org/f","quota":{"visits":7,"when_unsure":"serve"},"password":"correct horse"}`,
		`{"slug":"sets","url":"https://example.org/","allow":["ios","wechat"],"guard":["wechat"],"refused":"404"}`,
		`{"slug":"targets","url":"https://example.org/","routes":[{"when":{"os":["ios"],"countries":["CN"],"hours":"09:00-18:00","zone":"Asia/Shanghai","visit":"101-"},"to":"https://example.org/cn"}],"split":{"targets":[{"url":"https://example.org/1","weight":1},{"url":"https://example.org/2","weight":3}],"sticky":"cookie"}}`,
		`{"slug":"docs/*","url":"https://example.org/docs","forward":{"query":"append"},"utm":{"source":"s","medium":"m"}}`,
		`{"slug":"shown","url":"https://example.org/","preview":{"title":"T","text":"Text","image":"https://example.org/i.png"},"deep_links":{"ios":"https://example.org/app"}}`,
		`{"slug":"paused","url":"https://example.org/","state":"paused"}`,
		`{"slug":"banned","url":"https://example.org/","state":"banned","ban_reason":"phishing"}`,
	} {
		n.do("POST", "/v1/links", body).want(201)
	}
	before := n.exported()
	file := string(n.do("GET", "/v1/exports?passwords=true", "").want(200).body)
	for _, line := range before {
		var l struct{ Domain, Slug string }
		if err := json.Unmarshal([]byte(line), &l); err != nil {
			t.Fatal(err)
		}
		n.do("DELETE", "/v1/links/"+l.Domain+"/"+strings.NewReplacer("/", "%2F", "*", "%2A", "é", "%C3%A9", "☕", "%E2%98%95").Replace(l.Slug)+"?release=true", "").want(204)
	}
	if left := n.exported(); len(left) != 0 {
		t.Fatalf("left are %q", left)
	}
	n.do("POST", "/v1/imports", file).want(200).is(len(before), "created").is(0, "notes")
	if after := n.exported(); !slices.Equal(before, after) {
		t.Errorf("after\n%s\nbefore\n%s", strings.Join(after, "\n"), strings.Join(before, "\n"))
	}
	n.do("POST", "/v1/imports", file).want(200).is(len(before), "unchanged")
}
