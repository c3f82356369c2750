package exchange_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"
	"unicode/utf16"

	"golang.org/x/text/encoding/simplifiedchinese"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
)

// read reads all rows of a file; errors that end it early fail the test.
func read(t *testing.T, from io.Reader, options exchange.Options) (rows []exchange.Row, format exchange.Format) {
	t.Helper()
	r, err := exchange.NewReader(from, options)
	if err != nil {
		t.Fatal(err)
	}
	for {
		row, err := r.Read()
		if errors.Is(err, io.EOF) {
			return rows, r.Format()
		}
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, row)
	}
}

// shown describes a row in short: its number, link, losses and error.
func shown(row exchange.Row) string {
	if row.Err != nil {
		return fmt.Sprintf("%d ! %v", row.Number, row.Err)
	}
	l := row.Link
	var b strings.Builder
	fmt.Fprintf(&b, "%d %s/%s %s", row.Number, l.Domain, l.Slug, l.URL)
	for _, part := range []any{l.Title, strings.Join(l.Tags, ","), l.Campaign, l.FallbackURL, l.Forward.Query} {
		if part != "" {
			fmt.Fprintf(&b, " %v", part)
		}
	}
	if l.Status != 0 {
		fmt.Fprintf(&b, " %d", l.Status)
	}
	if l.State != 0 {
		fmt.Fprintf(&b, " %s", l.State)
	}
	if !l.CreatedAt.IsZero() {
		fmt.Fprintf(&b, " at %s", l.CreatedAt.Format(time.DateOnly))
	}
	if l.NotBefore != nil {
		fmt.Fprintf(&b, " from %s", l.NotBefore.Format(time.DateOnly))
	}
	if l.NotAfter != nil {
		fmt.Fprintf(&b, " until %s", l.NotAfter.Format(time.DateOnly))
	}
	if l.Quota != nil {
		fmt.Fprintf(&b, " ≤%d", l.Quota.Visits)
	}
	for _, r := range l.Routes {
		fmt.Fprintf(&b, " %v→%s", slices.Concat(r.When.OS, r.When.Countries), r.To)
	}
	if len(l.Aliases) > 0 {
		fmt.Fprintf(&b, " also %s", strings.Join(l.Aliases, ","))
	}
	if l.ImportedClicks != 0 {
		fmt.Fprintf(&b, " ×%d", l.ImportedClicks)
	}
	if l.Note != "" {
		fmt.Fprintf(&b, " (%s)", l.Note)
	}
	for _, loss := range row.Lost {
		fmt.Fprintf(&b, " -%s", loss.Field)
	}
	return b.String()
}

var files = []struct {
	name   string
	format exchange.Format
	text   string
	want   []string
}{
	{
		"native NDJSON", exchange.NDJSON,
		`{"slug":"a","domain":"go.example.com","url":"https://example.org/","title":"T","tags":["x","y"],"status":301,"imported_clicks":3,"short_url":"https://x/a","colour":1}` + "\n\n" +
			`{"slug":"b","url":7}` + "\n" + `{"slug":` + "\n" + `[]` + "\n" + `{"slug":"c","state":"gone"}` + "\n" + `{"slug":"d","url":"u","has_password":true}` + "\n" + `{"slug":"e","url":"u","password":"lantern"}`,
		[]string{
			"1 go.example.com/a https://example.org/ T x,y 301 ×3 -colour", "3 ! url has the JSON type number; write text in quotes",
			"4 ! is not a JSON object: unexpected end of JSON input (at byte 8)", "5 ! has the JSON type array; it must be an object", `6 ! state "gone" is unknown; use active, paused, archived or banned`,
			"7 /d u paused -has_password",
			"8 /e u paused -password",
		},
	},
	{
		"native CSV", exchange.CSV,
		"domain,slug,url,title,tags,status,not_after,imported_clicks\r\ngo.example.com,a,https://example.org/,'=1+1,x|y,301,2030-01-02T00:00:00Z,5\r\n,b,https://example.org/b,\"two\nlines, \"\"quoted\"\"\",,,,\n,c,https://example.org/c,,,soon,,\r,d,https://example.org/d,a,b,301,,,,more\n",
		[]string{
			"2 go.example.com/a https://example.org/ =1+1 x,y 301 until 2030-01-02 ×5", "3 /b https://example.org/b two lines, \"quoted\"",
			`5 ! status "soon" is not a status code; use 301, 302, 307 or 308`, `6 ! has 10 columns, but the header has 8; put values that contain ',' in quotes`,
		},
	},
	{
		"Shlink web client", exchange.ShlinkCSV,
		"createdAt,domain,shortCode,shortUrl,longUrl,title,tags,visits\n2024-05-01T10:00:00+02:00,s.example,caf%C3%A9,https://s.example/caf%C3%A9,https://example.org/,T,a|b,12\n",
		[]string{"2 s.example/café https://example.org/ T a,b at 2024-05-01 ×12"},
	},
	{
		"Shlink rules", exchange.ShlinkJSON,
		`{"shortUrls":{"data":[{"shortCode":"a","longUrl":"https://example.org/","hasRedirectRules":true,"redirectRules":[` +
			`{"longUrl":"https://example.org/2","priority":2,"conditions":[{"type":"device","matchValue":"desktop"},{"type":"device","matchValue":"linux"}]},` +
			`{"longUrl":"https://example.org/1","priority":1,"conditions":[{"type":"device","matchValue":"mobile"},{"type":"language","matchValue":"zh_CN"},{"type":"geolocation-country-code","matchValue":"cn"}]},` +
			`{"longUrl":"https://example.org/3","priority":3,"conditions":[{"type":"query-param","matchKey":"a","matchValue":"b"}]},` +
			`{"longUrl":"https://example.org/4","priority":4,"conditions":[{"type":"language","matchValue":"de"},{"type":"language","matchValue":"fr"}]},` +
			`{"longUrl":"https://example.org/5","priority":5,"conditions":[{"type":"device","matchValue":"ios"},{"type":"device","matchValue":"android"}]},` +
			`{"longUrl":"https://example.org/6","priority":6,"conditions":[]}]}]}}`,
		[]string{"1 /a https://example.org/ [android ios CN]→https://example.org/1 [linux]→https://example.org/2 -redirectRules[2] -redirectRules[3] -redirectRules[4] -redirectRules[5]"},
	},
	{"Shlink importer", exchange.ShlinkCSV, "Long URL;Short code;Tags\nhttps://example.org/;a;x,y\n", []string{"2 /a https://example.org/ x,y"}},
	{
		"Shlink API", exchange.ShlinkJSON,
		`{"shortUrls":{"data":[{"shortCode":"a","shortUrl":"https://s.example/a","longUrl":"https://example.org/","dateCreated":"2024-05-01T10:00:00+02:00","visitsSummary":{"total":9,"nonBots":8,"bots":1},"tags":["x"],"meta":{"validSince":"2024-06-01T00:00:00Z","validUntil":"2031-01-01T00:00:00Z","maxVisits":10},"domain":null,"title":"T","crawlable":false,"forwardQuery":true,"hasRedirectRules":true}],"pagination":{"pagesCount":2}}}
{"shortUrls":{"data":[{"shortCode":"b","longUrl":"https://example.org/b","domain":"t.example"}],"pagination":{}}}`,
		[]string{"1 s.example/a https://example.org/ T x visitor_wins at 2024-05-01 from 2024-06-01 until 2031-01-01 ≤1 ×9 -hasRedirectRules -quota", "2 t.example/b https://example.org/b"},
	},
	{
		"YOURLS dump", exchange.YOURLSCSV, "keyword,url,title,timestamp,ip,clicks\na,https://example.org/,T,2020-02-03 04:05:06,192.0.2.1,4\n",
		[]string{"2 /a https://example.org/ T at 2020-02-03 ×4"},
	},
	{
		"YOURLS SQL", exchange.YOURLSSQL,
		"-- dump; of 'all'\n/*!40000 ALTER TABLE */;\nCREATE TABLE `my_url` (`keyword` varchar(100));\nINSERT INTO `my_options` VALUES (1,'a;b');\nINSERT INTO `my_url` (`keyword`, `url`, `title`, `timestamp`, `ip`, `clicks`) VALUES\n('a','https://example.org/?q=it''s','It\\'s \\\"T\\\"; (1)','2020-02-03 04:05:06','192.0.2.1',4),\n('b','https://example.org/b',NULL,'2020-02-03 04:05:06','::1',0) ON DUPLICATE KEY UPDATE x=';';\nINSERT INTO my_url VALUES ('c','https://example.org/c','','2020-02-03 04:05:06','',1);\n",
		[]string{`1 /a https://example.org/?q=it's It's "T"; (1) at 2020-02-03 ×4`, "2 /b https://example.org/b at 2020-02-03", "3 /c https://example.org/c at 2020-02-03 ×1"},
	},
	{"YOURLS plug-in", exchange.YOURLSPlugin, "source,target,hits\n/a/,https://example.org/,4\n", []string{"2 /a https://example.org/ ×4"}},
	{
		"Kutt", exchange.KuttJSON,
		`{"total":2,"limit":10,"skip":0,"data":[{"id":"x","address":"a","target":"https://example.org/","description":"T","domain":"k.example","password":true,"banned":false,"visit_count":3,"created_at":"2021-01-01T00:00:00.000Z","link":"https://k.example/a"},{"address":"b","target":"https://example.org/b","domain":null,"password":false,"banned":true,"link":"https://kutt.example/b"}]}`,
		[]string{"1 k.example/a https://example.org/ T paused at 2021-01-01 ×3 -password", "2 kutt.example/b https://example.org/b banned"},
	},
	{
		"Bitly API", exchange.BitlyJSON,
		`{"links":[{"id":"bit.ly/3x","link":"https://bit.ly/3x","custom_bitlinks":["https://b.example/sale"],"long_url":"https://example.org/","title":"T","tags":["x"],"archived":true,"created_at":"2021-01-01T00:00:00+0000"},{"id":"bit.ly/4y","link":"https://bit.ly/4y","custom_bitlinks":[],"long_url":"https://example.org/b"},{"id":"b.example/5z","link":"https://b.example/5z","custom_bitlinks":["https://b.example/fair","https://b.example/expo","https://c.example/fair"],"long_url":"https://example.org/c"}],"pagination":{"next":""}}`,
		[]string{
			"1 b.example/sale https://example.org/ T x at 2021-01-01 -archived", "2 bit.ly/4y https://example.org/b",
			"3 b.example/fair https://example.org/c also expo,5z -custom_bitlinks",
		},
	},
	{
		"Bitly CSV", exchange.BitlyCSV, "Bitlink,Title,Long URL,Tags,Created,Total Clicks,Campaign,Archived\nbit.ly/a,T,https://example.org/,\"x, y\",2021-01-01,\"1,234\",C,false\n",
		[]string{"2 bit.ly/a https://example.org/ T x,y C at 2021-01-01 ×1234"},
	},
	{"Bitly CSV, other", exchange.BitlyCSV, "long_url,link,title,created_at\nhttps://example.org/,https://bit.ly/a,T,1609459200\n", []string{"2 bit.ly/a https://example.org/ T at 2021-01-01"}},
	{
		"Dub CSV", exchange.DubCSV, "Short link,Destination URL,Clicks,Created at,Leads,Tags,Archived\nhttps://dub.sh/a,https://example.org/,5,2021-01-01T00:00:00.000Z,3,\"x, y\",true\n",
		[]string{"2 dub.sh/a https://example.org/ x,y at 2021-01-01 ×5 -Archived"},
	},
	{
		"Dub API", exchange.DubJSON, `[{"id":"l","domain":"dub.sh","key":"a","url":"https://example.org/","tags":[{"name":"x"}],"ios":"https://apps.example/","geo":{"CN":"https://example.cn/"},"comments":"For the fair","clicks":2,"archived":false}]`,
		[]string{"1 dub.sh/a https://example.org/ x visitor_wins [ios]→https://apps.example/ [CN]→https://example.cn/ ×2 (For the fair)"},
	},
	{
		"Short.io", exchange.ShortIOJSON, `{"links":[{"originalURL":"https://example.org/","path":"a","shortURL":"https://s.example/a","title":"T","tags":["x"],"archived":false,"createdAt":"2021-01-01T00:00:00.000Z","androidURL":"https://play.example/"}],"nextPageToken":"p"}`,
		[]string{"1 s.example/a https://example.org/ T x visitor_wins at 2021-01-01 [android]→https://play.example/"},
	},
	{
		"Rebrandly", exchange.RebrandlyJSON, `[{"id":"1","slashtag":"a","destination":"https://example.org/","title":"T","tags":[{"id":"t","name":"x"}],"createdAt":"2021-01-01T00:00:00Z","domain":{"fullName":"rebrand.ly"},"clicks":8}, 7]`,
		[]string{"1 rebrand.ly/a https://example.org/ T x at 2021-01-01 ×8", `2 ! is "7"; it must be an object`},
	},
	{
		"Cloudflare", exchange.CloudflareCSV, "s.example/a,https://example.org/,302,TRUE,FALSE,FALSE,FALSE\nhttps://s.example/docs,https://example.org/d,,,,TRUE,TRUE\ns.example/c,https://example.org/,301,,TRUE,TRUE,FALSE\ns.example/d,https://example.org/d\n",
		[]string{
			"1 s.example/a https://example.org/ append 302", "2 s.example/docs https://example.org/d 301",
			"3 s.example/c https://example.org/ 301 -SUBDOMAINS", "4 s.example/d https://example.org/d 301",
		},
	},
	{
		"nginx map", exchange.NginxMap, "map $uri $new {\n  default \"\";\n  hostnames;\n  /a https://example.org/; # first\n  \"/b c\" \"https://example.org/b\";\n  ~^/old/(.*)$ https://example.org/$1;\n  s.example/d https://example.org/d;\n}\n",
		[]string{"4 /a https://example.org/", "5 /b c https://example.org/b", "6 /old/* https://example.org/", "7 s.example/d https://example.org/d"},
	},
	{
		"Apache map", exchange.ApacheMap, "# comment\na https://example.org/ # more\nb\thttps://example.org/b|https://example.org/c\nc https://example.org/c\n",
		[]string{"2 /a https://example.org/ link_wins", "3 ! has several destinations, chosen at random; create it by hand, with a split", "4 /c https://example.org/c link_wins"},
	},
	{
		"Netlify", exchange.NetlifyRules, "/a https://example.org/ 302!\n/docs/* https://example.org/d/:splat\n/n/* https://example.org/n\n/b/:id https://example.org/:id\n/c https://example.org/c Country=cn\n/app/* /index.html 200\n/q id=:id https://example.org/\n/e https://example.org/e # end\n",
		[]string{
			"1 /a https://example.org/ link_wins 302", "2 /docs/* https://example.org/d/ link_wins 301",
			"3 /n/* https://example.org/n link_wins 301",
			"4 ! is a pattern; write a rule for each path that it should match", "5 ! is for some visitors only; create it by hand, with a route",
			"6 ! returns a page of the site (200), which links cannot do", "7 ! applies only to some queries, which links cannot do; create a link for each",
			"8 /e https://example.org/e link_wins 301",
		},
	},
}

func TestRead(t *testing.T) {
	for _, file := range files {
		t.Run(file.name, func(t *testing.T) {
			for name, from := range map[string]io.Reader{"at once": strings.NewReader(file.text), "byte by byte": iotest.OneByteReader(strings.NewReader(file.text))} {
				rows, format := read(t, from, exchange.Options{})
				if format != file.format {
					t.Errorf("%s: taken for %s; want %s", name, format, file.format)
				}
				var got []string
				for _, row := range rows {
					got = append(got, shown(row))
				}
				if !slices.Equal(got, file.want) {
					t.Errorf("%s: read\n%s\nwant\n%s", name, strings.Join(got, "\n"), strings.Join(file.want, "\n"))
				}
			}
		})
	}
}

// TestPieces checks that rows do not depend on how reads split the file, even within
// \r\n.
func TestPieces(t *testing.T) {
	file := strings.Builder{}
	file.WriteString("url,slug,title\r\n")
	for i := range 2000 {
		fmt.Fprintf(&file, "https://example.org/%d,s%d,\"title, %d\"\r\n", i, i, i)
	}
	rows, _ := read(t, iotest.OneByteReader(strings.NewReader(file.String())), exchange.Options{})
	for i, row := range rows {
		if want := fmt.Sprintf("%d /s%d https://example.org/%d title, %d", i+2, i, i, i); shown(row) != want {
			t.Fatalf("got %q, want %q", shown(row), want)
		}
	}
	if len(rows) != 2000 {
		t.Errorf("%d rows", len(rows))
	}
}

func TestEncodings(t *testing.T) {
	const text = "slug,url,title\na,https://example.org/,短链接\nb,https://example.org/b,缩地\n"
	gb, err := simplifiedchinese.GB18030.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	wide := func(mark bool, order func([]byte, uint16) []byte) (b []byte) {
		units := utf16.Encode([]rune(text))
		if mark {
			units = append([]uint16{0xfeff}, units...)
		}
		for _, u := range units {
			b = order(b, u)
		}
		return b
	}
	little := func(b []byte, u uint16) []byte { return append(b, byte(u), byte(u>>8)) }
	big := func(b []byte, u uint16) []byte { return append(b, byte(u>>8), byte(u)) }
	half := strings.Index(text, "\nb,") + 1
	gbHalf, err := simplifiedchinese.GB18030.NewEncoder().String(text[half:])
	if err != nil {
		t.Fatal(err)
	}
	const named = "短码,网址,标题\na,https://example.org/,短链接\nb,https://example.org/b,缩地\n"
	gbNamed, err := simplifiedchinese.GB18030.NewEncoder().String(named)
	if err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string]string{
		"Chinese names": named, "Chinese names in GB18030": gbNamed,
		"UTF-8": text, "with a mark": "\xef\xbb\xbf" + text, "GB18030": gb, "both": text[:half] + gbHalf,
		"UTF-16 LE": string(wide(true, little)), "UTF-16 BE": string(wide(true, big)),
	} {
		rows, _ := read(t, strings.NewReader(data), exchange.Options{})
		if len(rows) != 2 || rows[0].Link.Title != "短链接" || rows[1].Link.Title != "缩地" || rows[0].Link.Slug != "a" {
			t.Errorf("%s: %+v", name, rows)
		}
	}
	rows, _ := read(t, strings.NewReader("slug,url\n\xff\xff,https://example.org/\nb,https://example.org/\x00\nc,https://example.org/\n"), exchange.Options{})
	if len(rows) != 3 || rows[0].Err == nil || rows[1].Err == nil || rows[2].Err != nil {
		t.Errorf("rows with invalid text: %+v", rows)
	}
}

// TestLateEncoding checks that the encoding of a long file is detected at its first non-ASCII
// line, and that one invalid line is one invalid row.
func TestLateEncoding(t *testing.T) {
	t.Parallel()
	text := "slug,url,title\n" + strings.Repeat("a,https://example.org/,Tea\n", 5000)
	end, err := simplifiedchinese.GBK.NewEncoder().String("b,https://example.org/,春季展览开放日\nc,https://example.org/,学校周末活动报名\n")
	if err != nil {
		t.Fatal(err)
	}
	r, err := exchange.NewReader(strings.NewReader(text+end), exchange.Options{})
	if err != nil {
		t.Fatal(err)
	}
	titles := []string{}
	for {
		row, err := r.Read()
		if err != nil {
			break
		}
		if row.Link.Title != "Tea" {
			titles = append(titles, row.Link.Title)
		}
	}
	if notes := r.Understood(); !slices.Equal(titles, []string{"春季展览开放日", "学校周末活动报名"}) || !slices.Equal(notes, []string{`read as GB18030, as in "春季展览开放日"`}) {
		t.Errorf("%q, %q", titles, notes)
	}
	rows, _ := read(t, strings.NewReader(text+"b,https://example.org/,\xff\xfe\x81\nc,https://example.org/,茶会\n"), exchange.Options{})
	if bad, last := rows[5000], rows[5001]; bad.Err == nil || !strings.Contains(bad.Err.Error(), "encoding=GB18030") || last.Link.Title != "茶会" {
		t.Errorf("%+v, %+v", bad, last)
	}
}

func TestHostileRows(t *testing.T) {
	long := "b,https://example.org/" + strings.Repeat("x", exchange.MaxRecord) + "\n"
	rows, _ := read(t, strings.NewReader("slug,url\n"+long+"c,https://example.org/\n\"d,https://example.org/\ne,https://example.org/\n"), exchange.Options{})
	var got []string
	for _, row := range rows {
		got = append(got, shown(row))
	}
	want := []string{
		"2 ! is longer than 1024 KiB; shorten it", "3 /c https://example.org/",
		"4 ! has a quote that is never closed; write a quote inside a quoted field as two quotes", "5 /e https://example.org/",
	}
	if !slices.Equal(got, want) {
		t.Errorf("read\n%s", strings.Join(got, "\n"))
	}
}

func TestOptions(t *testing.T) {
	const text = "Target\tName it\tOld\nhttps://example.org/\ta\tx.example\n"
	rows, _ := read(t, strings.NewReader(text), exchange.Options{
		Columns: map[string]string{"name_it": "slug", "OLD": "domain"}, Domains: map[link.Domain]link.Domain{"x.example": "go.example.com"},
	})
	if got := shown(rows[0]); got != "2 go.example.com/a https://example.org/" {
		t.Error(got)
	}
	for _, bad := range []struct {
		text    string
		options exchange.Options
		want    string
	}{
		{"", exchange.Options{}, "the file is empty"},
		{"one", exchange.Options{}, "the format of the file is unknown"},
		{text, exchange.Options{Format: "xml"}, `format "xml" is unknown; choose from ndjson, csv`},
		{text, exchange.Options{Columns: map[string]string{"Target": "uri"}}, `column "Target" cannot be mapped to "uri"`},
		{"slug,keyword,url\n", exchange.Options{}, `columns "slug" and "keyword" are both slug`},
		{"slug,title\n", exchange.Options{Format: exchange.CSV}, "no column is the destination"},
	} {
		if _, err := exchange.NewReader(strings.NewReader(bad.text), bad.options); err == nil || !strings.Contains(err.Error(), bad.want) {
			t.Errorf("%.20q: %v; want %q", bad.text, err, bad.want)
		}
	}
}

// whole returns a link with a value in every field of the native formats.
func whole() *link.Link {
	at := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	return &link.Link{
		Domain: "go.example.com", Slug: "a/b,c", URL: "https://example.org/?a=1,2", Title: "'=cmd|' /C \"calc\"'!A0", Tags: []string{"x", "y z"},
		Campaign: "+spring", Status: 301, State: link.StateActive, NotAfter: &at, FallbackURL: "https://example.org/f",
		Allow: []string{"ios"}, Guard: []string{"qq", "wechat"}, CreatedAt: at.Add(-time.Hour), UpdatedAt: at, ImportedClicks: 42,
		Filters: []link.Binding{{Filter: "night", Params: json.RawMessage(`{"limit":3}`)}}, CreatedBy: "me",
	}
}

// TestWritten checks that every format that can be written reads back the same
// links.
func TestWritten(t *testing.T) {
	for _, format := range exchange.Written() {
		var file bytes.Buffer
		w, err := exchange.NewWriter(&file, format, func(d link.Domain) string { return "https://" + string(d) })
		if err != nil {
			t.Fatal(err)
		}
		plain := &link.Link{Domain: "go.example.com", Slug: "Ünï", URL: "https://example.org/b", Status: 302, State: link.StateActive}
		for _, l := range []*link.Link{whole(), plain} {
			if err := w.Write(l); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Flush(); err != nil {
			t.Fatal(err)
		}
		rows, got := read(t, bytes.NewReader(file.Bytes()), exchange.Options{Format: format})
		if got != format && format != exchange.XLSX || len(rows) == 0 {
			t.Fatalf("%s: read as %s, %d rows of\n%s", format, got, len(rows), &file)
		}
		last := rows[len(rows)-1]
		if last.Err != nil || last.Link.Slug != plain.Slug || last.Link.URL != plain.URL {
			t.Errorf("%s: %s of\n%s", format, shown(last), &file)
		}
		first, want := rows[0].Link, *whole()
		switch format {
		case exchange.NDJSON:
		case exchange.CSV:
			want.CreatedBy, want.UpdatedAt = "", time.Time{}
		default:
			continue
		}
		gotJSON, _ := json.Marshal(first)
		wantJSON, _ := json.Marshal(want)
		if !bytes.Equal(gotJSON, wantJSON) {
			t.Errorf("%s: read\n%s\nwrote\n%s", format, gotJSON, wantJSON)
		}
	}
}

// TestPlainLines checks that parsePlain gives the same results as the general
// parser.
func TestPlainLines(t *testing.T) {
	for _, line := range []string{
		`{"slug":"a","url":"https://example.org/"}`,
		` { "slug" : "a" , "url" : "https://example.org/" , "title" : "短链接", "campaign":"x", "domain":"go.example" } `,
		`{"slug":"a","slug":"b","url":""}`,
		`{"SLUG":"a","url":"https://example.org/"}`,
		`{"slug":"a","url":"https://example.org/\u0061"}`,
		`{"slug":"a","surprise":"b"}`,
		`{"slug":"a","title":7}`,
		`{"slug":"a",}`,
		`{"slug":"a"} x`,
		`{"slug":"a"`,
		"{\"slug\":\"a\tb\"}",
		"{\"slug\":\"\xff\"}",
	} {
		parse := func(line string) (out string) {
			rows, _ := read(t, strings.NewReader("{\"slug\":\"first\"}\n"+line+"\n"), exchange.Options{Format: exchange.NDJSON})
			return fmt.Sprintf("%s %v", shown(rows[1]), rows[1].Lost)
		}
		// A null field has no effect, but makes parsePlain give up.
		general := strings.Replace(line, "{", `{"title":null,`, 1)
		if got, want := parse(line), parse(general); got != want && !strings.Contains(want, "at byte") {
			t.Errorf("%s\n%s\nwant\n%s", line, got, want)
		}
	}
}

// FuzzRead checks that no file makes a reader panic or hang, that row numbers
// increase, and that links survive being written as NDJSON and read again.
func FuzzRead(f *testing.F) {
	for _, file := range files {
		f.Add(file.text, string(file.format))
		f.Add(file.text, "")
	}
	f.Fuzz(func(t *testing.T, text, format string) {
		r, err := exchange.NewReader(strings.NewReader(text), exchange.Options{Format: exchange.Format(format)})
		if err != nil {
			return
		}
		last := uint64(0)
		for {
			row, err := r.Read()
			if err != nil {
				return
			}
			if row.Number <= last {
				t.Fatalf("row %d comes after %d", row.Number, last)
			}
			last = row.Number
			if row.Err == nil {
				again(t, &row.Link)
			}
		}
	})
}

func again(t *testing.T, l *link.Link) {
	var file bytes.Buffer
	w, err := exchange.NewWriter(&file, exchange.NDJSON, nil)
	if err != nil {
		t.Fatal(err)
	}
	if w.Write(l) != nil {
		return // a year that RFC 3339 cannot express
	}
	_ = w.Flush()
	r, err := exchange.NewReader(&file, exchange.Options{Format: exchange.NDJSON})
	if err != nil {
		t.Fatal(err)
	}
	row, err := r.Read()
	if err != nil || row.Err != nil {
		t.Fatalf("%+v written and read: %v, %v", l, err, row.Err)
	}
}

// TestCutOff checks that an incomplete record is not read, as it might look
// like another valid one.
func TestCutOff(t *testing.T) {
	gone := errors.New("gone")
	const n = 20000 // more than is read when the file is opened
	for format, file := range map[exchange.Format]string{
		exchange.NDJSON: strings.Repeat(`{"slug":"a","url":"https://example.org/"}`+"\n", n) + `{"slug":"b","ur`,
		exchange.CSV:    "slug,url\n" + strings.Repeat("a,https://example.org/\n", n) + "b,https://exam",
	} {
		r, err := exchange.NewReader(io.MultiReader(strings.NewReader(file), iotest.ErrReader(gone)), exchange.Options{Format: format})
		if err != nil {
			t.Fatal(err)
		}
		for i := range n {
			if row, err := r.Read(); err != nil || row.Err != nil || row.Link.Slug != "a" {
				t.Fatalf("%s: row %d is %s, %v", format, i, shown(row), err)
			}
		}
		if row, err := r.Read(); !errors.Is(err, gone) {
			t.Errorf("%s: the last row is %s, %v", format, shown(row), err)
		}
	}
}

// Values within values must not exhaust the stack.
func TestNestedAnswers(t *testing.T) {
	t.Parallel()
	r, err := exchange.NewReader(strings.NewReader(strings.Repeat(`{"data":`, 1<<20)), exchange.Options{Format: exchange.DubJSON})
	if err == nil {
		_, err = r.Next()
	}
	if err == nil || !strings.Contains(err.Error(), "nested too deeply") {
		t.Error(err)
	}
}
