package api_test

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"runtime/metrics"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"suodi/control/feature/transfer/exchange"
)

// generated returns a file of n links, which is generated while it is read.
func generated(n int) io.Reader {
	r, w := io.Pipe()
	go func() {
		out := bufio.NewWriterSize(w, 1<<16)
		for i := range n {
			_, _ = fmt.Fprintf(out, `{"slug":"s%07d","url":"https://shop.example.org/catalog/item-%d?ref=newsletter&utm_campaign=autumn&position=%d","title":"Item %d","tags":["autumn","shop"]}`+"\n",
				i, i*7919, i%50, i)
		}
		_ = out.Flush()
		_ = w.Close()
	}()
	return r
}

// BenchmarkImport imports b.N rows of about 170 bytes over the API. It also reports the peak growth
// of the heap.
func BenchmarkImport(b *testing.B) {
	n := open(b)
	b.ReportAllocs()
	before := cpuTime(b)
	runtime.GC()
	peak := watchHeap()
	b.ResetTimer()
	n.send(http.MethodPost, "/v1/imports", generated(b.N), "Content-Type", "application/x-ndjson").want(200).is(b.N, "created")
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "rows/s")
	b.ReportMetric(float64(cpuTime(b)-before)/float64(b.N), "cpu-ns/row")
	b.ReportMetric(float64(peak())/(1<<20), "heap-MiB")
}

// watchHeap samples the size of the heap until peak is called, which returns its peak growth in
// bytes.
func watchHeap() (peak func() uint64) {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	read := func() uint64 {
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	first, most := read(), uint64(0)
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		ticks := time.NewTicker(2 * time.Millisecond)
		defer ticks.Stop()
		for {
			select {
			case <-ticks.C:
				most = max(most, read())
			case <-stop:
				return
			}
		}
	}()
	return func() uint64 {
		close(stop)
		<-stopped
		return most - min(most, first)
	}
}

// cpuTime returns the CPU time of this process, which other load on the machine affects less than
// the wall-clock time.
func cpuTime(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

func TestImport(t *testing.T) {
	t.Parallel()
	n := open(t)
	file := strings.Join([]string{
		`{"slug":"a","url":"https://example.org/a","title":"A","tags":["x"],"imported_clicks":7,"created_at":"2020-01-02T03:04:05Z"}`,
		``,
		`{"slug":"b","url":"ftp://example.org/b"}`,
		`{"slug":"c","url":"https://example.org/c","colour":"red"}`,
		`nonsense`,
	}, "\r\n")
	done := n.do("POST", "/v1/imports?id=import-01", file).want(200)
	done.is("done", "status").is(2, "created").is(2, "failed").is(5, "rows").is("ndjson", "format")
	done.is(3, "problems", 0, "row").is(true, "problems", 0, "failed").is("url", "problems", 0, "field")
	done.is(4, "problems", 1, "row").is(false, "problems", 1, "failed").is("colour", "problems", 1, "field")
	done.is(5, "problems", 2, "row").is(true, "problems", 2, "failed")
	n.do("GET", "/v1/links/go.example.com/a", "").want(200).is(7, "imported_clicks").is("2020-01-02T03:04:05Z", "created_at")

	again := n.do("POST", "/v1/imports", file).want(200)
	again.is(0, "created").is(2, "unchanged").is(2, "failed")
	changed := strings.Replace(file, `"A"`, `"B"`, 1)
	n.do("POST", "/v1/imports?dry_run=true", changed).want(200).is(1, "unchanged").is(3, "failed").is(true, "dry_run")
	n.do("POST", "/v1/imports?on_conflict=skip", changed).want(200).is(1, "skipped").is(2, "failed")
	n.do("POST", "/v1/imports?on_conflict=update", changed).want(200).is(1, "updated").is(1, "unchanged")
	n.do("GET", "/v1/links/go.example.com/a", "").want(200).is("B", "title").is("2020-01-02T03:04:05Z", "created_at")
	n.do("POST", "/v1/imports?id=import-01", file).want(200).is(2, "created") // the cached result
	n.do("POST", "/v1/imports?id=import-01&on_conflict=skip", file).problem(409, "import-01")
}

// A dry run lists links on unregistered domains, the most clicked first, and an import can create
// them on another domain.
func TestImportTwins(t *testing.T) {
	t.Parallel()
	n := open(t)
	table := "domain,slug,url,clicks\nbit.ly,a,https://example.org/a,3\nbit.ly,b,https://example.org/b,90\nbit.ly,b,https://example.org/b,90\ngo.example.com,c,https://example.org/c,9\n"
	n.do("POST", "/v1/imports?dry_run=true", table).want(200).is(1, "created").is(3, "failed").
		is("bit.ly", "elsewhere", 0, "domain").is("b", "elsewhere", 0, "most", 0, "slug").is("a", "elsewhere", 0, "most", 1, "slug")
	n.do("POST", "/v1/imports?domain=bit.ly=go.example.com", table).want(200).is(3, "created").is(nil, "elsewhere")
	n.do("GET", "/v1/links/go.example.com/b", "").want(200).is(90, "imported_clicks")
}

// A link that leads to another short link leads where that one does, once that exists.
func TestBudgetImportOfShortLinks(t *testing.T) {
	t.Parallel()
	n := open(t)
	const file = "slug,url\na,https://go.example.com/b\nb,https://example.org/b\nc,https://go.example.com/later\n"
	n.do("POST", "/v1/imports", file).want(200).is(2, "created").is(1, "failed").
		is(`"https://go.example.com/later" is a short link that does not exist or does more than redirect; create it first, or enter the address that this link should redirect to`, "problems", 1, "text")
	n.do("GET", "/v1/links/go.example.com/a", "").want(200).is("https://example.org/b", "url")

	// A protected link stays the only way to where it leads, as does one that the importer may not see.
	n.do("POST", "/v1/links", `{"slug":"minutes","url":"https://example.org/secret","password":"correct horse"}`).want(201)
	n.do("PUT", "/v1/domains/other.example", `{}`).want(200)
	n.do("POST", "/v1/links", `{"domain":"other.example","slug":"plain","url":"https://example.org/secret","aliases":["also"]}`).want(201)
	for _, slug := range []string{"go.example.com/minutes", "other.example/plain"} {
		limited := n.as(n.tokenWith(`{"name":"` + slug + `","scopes":["links:read","links:write"],"domains":["go.example.com"]}`))
		limited.do("POST", "/v1/imports?dry_run=true", "slug,url\nopen,https://"+slug+"\n").want(200).is(1, "failed").is(0, "created")
	}
	n.do("POST", "/v1/imports?dry_run=true", "slug,url\nopen,https://other.example/also\n").want(200).is(1, "created")
	// A row of the same file counts, and not what is stored.
	n.do("POST", "/v1/imports?dry_run=true&on_conflict=update", "slug,url,password\nb,https://example.org/b,correct horse\nnew,https://go.example.com/b,\n").want(200).is(1, "failed")

	// The other one may be anywhere in the file, whose parts of 256 KiB are imported on their own, and itself lead
	// to one that is further down.
	var long strings.Builder
	long.WriteString("slug,url\nfirst,https://go.example.com/middle\ntwice,https://go.example.com/last\n")
	for i := range 900 {
		if fmt.Fprintf(&long, "n%d,https://example.org/%d?%s\n", i, i, strings.Repeat("x", 1200)); i == 450 {
			long.WriteString("twice,https://example.org/second\nmiddle,https://go.example.com/last\n")
		}
	}
	long.WriteString("last,https://example.org/last\n")
	for _, query := range []string{"&dry_run=true", "&id=chains-01", "&id=chains-02"} {
		done := n.do("POST", "/v1/imports?on_conflict=update"+query, long.String()).want(200).is(0, "failed").is(906, "rows")
		if query != "&id=chains-02" {
			done.is(904, "created")
		}
	}
	n.do("GET", "/v1/links/go.example.com/first", "").want(200).is("https://example.org/last", "url")
	n.do("GET", "/v1/links/go.example.com/twice", "").want(200).is("https://example.org/second", "url")
}

func TestImportWithTemplate(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/templates/poster", `{"fields":{"title":"Poster","tags":["print"],"utm":{"source":"poster"},"guard":["wechat"],"status":307,"state":"paused"}}`).want(200)
	file := "slug,url,title,state,tags\na,https://example.org/a,,,\nb,https://example.org/b,Own,active,x\n"
	n.do("POST", "/v1/imports?template=poster&dry_run=true", file).want(200).is(2, "created")
	n.do("POST", "/v1/imports?template=poster", file).want(200).is(2, "created")
	n.do("GET", "/v1/links/go.example.com/a", "").want(200).is("Poster", "title").is("print", "tags", 0).is("poster", "utm", "source").
		is("wechat", "guard", 0).is(307, "status").is("paused", "state").is("poster", "template")
	n.do("GET", "/v1/links/go.example.com/b", "").want(200).is("Own", "title").is("x", "tags", 0).is("active", "state").is(307, "status")
	n.do("POST", "/v1/imports?template=poster", file).want(200).is(2, "unchanged")
	n.do("POST", "/v1/imports?tag=spring&tag=shop&dry_run=true", "slug,url,tags\nc,https://example.org/c,shop\n").want(200).is("[shop spring]", "samples", 0, "tags")

	// Only new links get tags that a file does not have, and keep them when it is imported again.
	n.do("POST", "/v1/links", `{"slug":"e","url":"https://example.org/e","tags":["x"]}`).want(201)
	for i, file := range []string{
		"slug,url\na,https://example.org/a\nd0,https://example.org/d\n",
		"slug,url,tags\na,https://example.org/a,print\nd1,https://example.org/d,print\n",
		`{"slug":"e","url":"https://example.org/e","tags":["x"]}` + "\n" + `{"slug":"d2","url":"https://example.org/d"}` + "\n",
	} {
		n.do("POST", "/v1/imports?tag=spring", file).want(200).is(1, "created").is(1, "unchanged")
		n.do("POST", "/v1/imports?tag=spring&on_conflict=update", file).want(200).is(2, "unchanged")
		n.do("GET", fmt.Sprint("/v1/links/go.example.com/d", i), "").want(200).is([]string{"[spring]", "[print spring]", "[spring]"}[i], "tags")
	}
	n.do("POST", "/v1/imports?template=postre", file).problem(422, "is not a template")
}

// TestImportGrows imports rows that grow when their URLs are percent-encoded, so that fewer of them
// fit into a command.
func TestImportGrows(t *testing.T) {
	t.Parallel()
	n := open(t)
	var file strings.Builder
	for i := range 1500 {
		fmt.Fprintf(&file, "{\"slug\":\"g%d\",\"url\":\"https://example.org/%s\",\"fallback_url\":\"https://example.org/%s\"}\n", i, strings.Repeat("é", 35), strings.Repeat("缩", 20))
	}
	n.do("POST", "/v1/imports", file.String()).want(200).is(1500, "created").is(1500, "rows").is(0, "failed")
}

// Importing a table changes only the fields that it has columns for.
func TestImportKeeps(t *testing.T) {
	t.Parallel()
	n := open(t)
	const link = "/v1/links/go.example.com/a"
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"a","title":"Old","password":"open sesame","quota":{"visits":5},
		"routes":[{"when":{"os":["ios"]},"to":"https://example.org/ios"}]}`).want(201)
	n.do("POST", "/v1/links", `{"url":"https://example.org/b","slug":"b","state":"banned","ban_reason":"Why"}`).want(201)
	table := string(n.do("GET", "/v1/exports?format=csv", "").want(200).body)
	n.do("POST", "/v1/imports", table).want(200).is(2, "unchanged")
	table = strings.Replace(table, "Old", "New", 1)
	n.do("POST", "/v1/imports?on_conflict=update&dry_run=true", table).want(200).is(1, "updated").is(1, "unchanged")
	n.do("POST", "/v1/imports?on_conflict=update", table).want(200).is(1, "updated").is(1, "unchanged")
	n.do("GET", link, "").want(200).is("New", "title").is(true, "has_password").is(5, "quota", "visits").is("https://example.org/ios", "routes", 0, "to")
	// An empty cell clears the field of its column.
	n.do("POST", "/v1/imports?on_conflict=update", "slug,url,title,quota\na,https://example.org/,,\n").want(200).is(1, "updated")
	n.do("GET", link, "").want(200).is("", "title").is(nil, "quota").is(true, "has_password")
}

// Importing an export in any format leaves links unchanged, although other formats have times without
// fractions and lack most fields.
func TestImportOfExports(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/","title":"Tea","tags":["x"],"note":"Ask Li","status":307}`).want(201)
	for _, format := range exchange.Written() {
		file := string(n.do("GET", "/v1/exports?format="+string(format), "").want(200).body)
		n.do("POST", "/v1/imports", file).want(200).is(1, "unchanged").is(0, "failed")
	}
}

// Of several rows with the same slug, the last one wins with on_conflict=update and the first one
// otherwise, although parts of a file are imported concurrently.
func TestImportOrder(t *testing.T) {
	t.Parallel()
	n := open(t)
	const slugs, times = 8, 30
	for prefix, form := range map[string]string{"n": `{"slug":"%s%d","url":"https://example.org/%s","title":"%d"}` + "\n", "t": "%s%d,https://example.org/%s,%d\n"} {
		for conflict, want := range map[string]int{"update": times - 1, "fail": 0} {
			var file strings.Builder
			file.WriteString(map[string]string{"t": "slug,url,title\n"}[prefix])
			for i := range times {
				for s := range slugs {
					fmt.Fprintf(&file, form, prefix+conflict, s, strings.Repeat("x", 8000-i*200), i) // the first rows are the longest, and take the longest
				}
			}
			n.do("POST", "/v1/imports?on_conflict="+conflict, file.String()).want(200).is(slugs, "created")
			for s := range slugs {
				n.do("GET", fmt.Sprintf("/v1/links/go.example.com/%s%s%d", prefix, conflict, s), "").want(200).is(fmt.Sprint(want), "title")
			}
		}
	}
}

// Importing an exported link with a quota creates it with the visits that were left, in any format.
// The link that was exported keeps its quota.
func TestImportOfUsedQuota(t *testing.T) {
	t.Parallel()
	n := open(t)
	id := n.do("POST", "/v1/links", `{"slug":"here","url":"https://example.org/","quota":{"visits":25}}`).want(201).get("id").(string)
	const line = `{"slug":%q,"url":"https://example.org/","id":%q,"quota":{"visits":25},"visits_left":%d}` + "\n"
	const row = "%s,https://example.org/,25,\"{\"\"id\"\":\"\"%s\"\",\"\"visits_left\"\":%d}\"\n"
	for prefix, file := range map[string]string{"": line, "slug,url,quota,more\n": row} {
		all := prefix + fmt.Sprintf(file, "here", id, 0) + fmt.Sprintf(file, "spent", "x", 0) + fmt.Sprintf(file, "some", "y", 5)
		n.do("POST", "/v1/imports?on_conflict=update", all).want(200).is(0, "failed").is(1, "unchanged").is(2, "notes")
		n.do("GET", "/v1/links/go.example.com/here", "").want(200).is("active", "state").is(25, "quota", "visits")
		n.do("GET", "/v1/links/go.example.com/spent", "").want(200).is("archived", "state")
		n.do("GET", "/v1/links/go.example.com/some", "").want(200).is("active", "state").is(5, "quota", "visits")
		n.do("DELETE", "/v1/links/go.example.com/spent?release=true", "").want(204)
		n.do("DELETE", "/v1/links/go.example.com/some?release=true", "").want(204)
	}
}

// Concurrent changes of links are kept in fields that an imported file does not have.
func TestImportKeepsConcurrentChanges(t *testing.T) {
	t.Parallel()
	n := open(t)
	const links = 100
	table := func(title int) string {
		var file strings.Builder
		file.WriteString("slug,url,title\n")
		for i := range links {
			fmt.Fprintf(&file, "s%d,https://example.org/%d,Title %d\n", i, i, title)
		}
		return file.String()
	}
	n.do("POST", "/v1/imports", table(0)).want(200).is(links, "created")
	var admins sync.WaitGroup
	for admin := range 4 {
		admins.Go(func() {
			for i := admin; i < links; i += 4 {
				n.do("PATCH", fmt.Sprint("/v1/links/go.example.com/s", i), `{"state":"banned","ban_reason":"phishing"}`).want(200)
			}
		})
	}
	done := make(chan struct{})
	go func() {
		admins.Wait()
		close(done)
	}()
	title := 0
	for busy := true; busy; {
		title++
		n.do("POST", "/v1/imports?on_conflict=update", table(title)).want(200).is(links, "updated")
		select {
		case <-done:
			busy = false
		default:
		}
	}
	banned := n.do("GET", "/v1/exports?state=banned", "").want(200).body
	if got, titled := strings.Count(string(banned), "phishing"), strings.Count(string(banned), fmt.Sprintf("Title %d\"", title)); got != links || titled != links {
		t.Errorf("%d of %d links are banned, %d have the last title", got, links, titled)
	}
}

// Existing links can be imported again after their slug was reserved.
func TestImportOfReservedSlug(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"help","url":"https://example.org/"}`).want(201)
	line := string(n.do("GET", "/v1/exports", "").want(200).body)
	table := string(n.do("GET", "/v1/exports?format=csv", "").want(200).body)
	n.do("PUT", "/v1/domains/go.example.com", `{"default":true,"reserved_slugs":["help","about"]}`).want(200)
	for _, file := range []string{line, table} {
		n.do("POST", "/v1/imports", file).want(200).is(1, "unchanged").is(0, "failed")
		n.do("POST", "/v1/imports?on_conflict=update", strings.Replace(file, "example.org/", "example.org/new", 1)).want(200).is(1, "updated")
		n.do("POST", "/v1/imports?on_conflict=update", file).want(200).is(1, "updated")
	}
	n.do("POST", "/v1/imports", strings.ReplaceAll(line, `"help"`, `"about"`)).want(200).is(1, "failed").
		is("slug", "problems", 0, "field")
}

// Exported links can be imported even if a platform that they refer to was retired since.
func TestImportOfRetiredPlatform(t *testing.T) {
	t.Parallel()
	n := open(t)
	const platform = `{"en":"Old app","kind":"app","match":["OldApp/"]`
	n.do("PUT", "/v1/platforms/oldapp", platform+`}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/","guard":["oldapp"],"routes":[{"when":{"platforms":["oldapp"]},"to":"https://example.org/old"}]}`).want(201)
	n.do("PUT", "/v1/platforms/oldapp", platform+`,"retired":true}`, "If-Match", "*").want(200)
	backup := string(n.do("GET", "/v1/exports", "").want(200).body)
	n.do("DELETE", "/v1/links/go.example.com/a?release=true", "").want(204)
	n.do("POST", "/v1/imports", backup).want(200).is(1, "created")
	n.do("GET", "/v1/links/go.example.com/a", "").want(200).is("[oldapp]", "guard")
	n.do("POST", "/v1/links", `{"url":"https://example.org/","guard":["oldapp"]}`).problem(422, "guard")
	n.do("POST", "/v1/imports", strings.ReplaceAll(backup, "oldapp", "oldapq")).want(200).is(1, "failed")
}

// Imports warn of hosts that look like others, as creating a link does.
func TestImportWarns(t *testing.T) {
	t.Parallel()
	n := open(t)
	const file = "slug,url\na,https://paypa1.com/\nb,https://example.org/\nc,https://хорор.com/\n"
	for _, dry := range []string{"?dry_run=true", ""} {
		done := n.do("POST", "/v1/imports"+dry, file).want(200).is(3, "created").is(0, "failed").is(2, "notes")
		done.is(2, "problems", 0, "row").is(false, "problems", 0, "failed").is("leads to paypa1.com, which looks like paypal.com but is a different host", "problems", 0, "text")
		done.is("c", "problems", 1, "slug")
	}
	const elsewhere = `{"slug":"d","url":"https://example.org/","fallback_url":"https://paypa1.com/f","routes":[{"when":{"os":["ios"]},"to":"https://example.org/ios"},{"when":{"os":["android"]},"to":"https://paypa1.com/r"}],"deep_links":{"ios":"https://paypa1.com/i"}}`
	done := n.do("POST", "/v1/imports", elsewhere).want(200).is(1, "created").is(3, "notes")
	for i, field := range []string{"fallback_url", "deep_links.ios", "routes[1].to"} {
		done.is(field, "problems", i, "field").is("leads to paypa1.com, which looks like paypal.com but is a different host", "problems", i, "text")
	}
}

// All URLs of an imported link are checked like those of a new one.
func TestImportChecksAllAddresses(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/blocklists/bad", "bad.example\n", "Content-Type", "text/plain").want(200)
	for _, host := range []string{"bad.example", "go.example.com"} {
		for field, rest := range map[string]string{
			"fallback_url": `"fallback_url":"https://%s/x"`, "refused": `"refused":"https://%s/x"`, "deep_links.ios": `"deep_links":{"ios":"https://%s/x"}`,
			"routes[0].to": `"routes":[{"when":{"os":["ios"]},"to":"https://%s/x"}]`, "split.targets[1].url": `"split":{"targets":[{"url":"https://example.org/","weight":1},{"url":"https://%s/x","weight":1}]}`,
		} {
			body := `{"slug":"a","url":"https://example.org/",` + fmt.Sprintf(rest, host) + `}`
			n.do("POST", "/v1/links", body).problem(422, field)
			n.do("POST", "/v1/imports", body).want(200).is(1, "failed").is(field, "problems", 0, "field")
		}
	}
}

// A table with rows in two encodings, and with text that looks like formulas.
func TestBudgetImportMixedEncodings(t *testing.T) {
	t.Parallel()
	n := open(t)
	var file []byte
	file = append(file, "url,slug,title\r\n"...)
	long := strings.Repeat("x", 150) // so that the file is longer than the part that detection reads
	for i := range 500 {
		row := fmt.Sprintf("https://example.org/%d?%s,s%d,=标题%d\r\n", i, long, i, i)
		if i%2 == 1 {
			var err error
			if row, err = simplifiedchinese.GB18030.NewEncoder().String(row); err != nil {
				t.Fatal(err)
			}
		}
		file = append(file, row...)
	}
	n.do("POST", "/v1/imports", string(file)).want(200).is(500, "created").is(0, "failed")
	n.do("GET", "/v1/links/go.example.com/s242", "").want(200).is("=标题242", "title")
	n.do("GET", "/v1/links/go.example.com/s499", "").want(200).is("=标题499", "title")
	table := string(n.do("GET", "/v1/exports?format=csv", "").want(200).body)
	if strings.Contains(table, ",=") || strings.Count(table, ",'=标题") != 500 {
		t.Error("a spreadsheet would run titles as formulas")
	}
	n.do("POST", "/v1/imports", table).want(200).is(500, "unchanged")
}

// TestDryRunRepeatedRows checks that a dry run counts repeated rows like the import does.
func TestDryRunRepeatedRows(t *testing.T) {
	t.Parallel()
	n := open(t)
	const file = "slug,url\nroof,https://example.org/roof\nyard,https://example.org/yard\nroof,https://example.org/roof\nyard,https://example.org/court\n"
	for _, path := range []string{"/v1/imports?dry_run=true", "/v1/imports"} {
		n.do("POST", path, file).want(200).is(2, "created").is(1, "unchanged").is(1, "failed")
	}
}

// TestImportKeepsPasswords checks that importing an export without hashes removes no passwords.
func TestImportKeepsPasswords(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"minutes","url":"https://example.org/","password":"open sesame"}`).want(201)
	for _, format := range []string{"ndjson", "csv"} {
		file := string(n.do("GET", "/v1/exports?format="+format, "").want(200).body)
		for _, conflict := range []string{"fail", "update"} {
			n.do("POST", "/v1/imports?on_conflict="+conflict, file).want(200).is(0, "failed")
			n.do("GET", "/v1/links/go.example.com/minutes", "").want(200).is(true, "has_password").is("active", "state")
		}
	}
}

// TestImportZone checks that dates are in the time zone of the link's domain.
func TestImportZone(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/cn.example", `{"time_zone":"Asia/Shanghai"}`).want(200)
	n.do("POST", "/v1/imports?domain=cn.example", "slug,url,expires\na,https://example.org/,2091-05-31\n").want(200).is(1, "created")
	n.do("GET", "/v1/links/cn.example/a", "").want(200).is("2091-05-31T16:00:00Z", "not_after")
}

// TestDryRunShowsRows checks the links that the first rows of a file would become.
func TestDryRunShowsRows(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		n.do("POST", "/v1/links", `{"slug":"there","url":"https://example.org/old"}`).want(201)
		table := "slug,url,title\nnew,https://example.org/a,New one\nbad,nowhere,\nthere,https://example.org/b,\n"
		out := n.do("POST", "/v1/imports?dry_run=true", table).want(200).is(1, "created").is(2, "failed")
		rows, _ := out.get("samples").([]any)
		if len(rows) != 2 {
			t.Fatalf("rows are %v", rows)
		}
		for i, want := range []map[string]any{{"slug": "new", "found": "nothing", "title": "New one"}, {"slug": "there", "found": "other", "url": "https://example.org/b"}} {
			for field, value := range want {
				if got := rows[i].(map[string]any)[field]; got != value {
					t.Errorf("row %d: %s is %v, want %v", i, field, got, value)
				}
			}
		}
		n.do("POST", "/v1/imports", table).want(200).is(nil, "samples")
	})
}

// A dry run reports slugs that are aliases of other links like the import does.
func TestDryRunKnowsAliases(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/","aliases":["b"]}`).want(201)
	for _, path := range []string{"/v1/imports?dry_run=true", "/v1/imports"} {
		rows := strings.NewReader(`{"slug":"b","url":"https://example.org/"}
{"slug":"c","url":"https://example.org/","aliases":["a"]}
{"slug":"d","url":"https://example.org/","aliases":["b"]}
{"slug":"e","url":"https://example.org/","aliases":["f"]}
`)
		done := n.send("POST", path, rows, "Content-Type", "application/x-ndjson").want(200).is(3, "failed").is(1, "created")
		for _, text := range []string{"is an alias of the link a", "another link's: a", "b is an alias of a"} {
			if !strings.Contains(string(done.body), text) {
				t.Errorf("%s does not report %q: %s", path, text, done.body)
			}
		}
	}
}
