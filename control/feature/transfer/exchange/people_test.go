package exchange_test

import (
	"bytes"
	"fmt"
	"io"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
)

func readAll(t *testing.T, text string, options exchange.Options) (got []string) {
	t.Helper()
	rows, _ := read(t, strings.NewReader(text), options)
	for _, row := range rows {
		got = append(got, shown(row))
	}
	return got
}

// TestTables checks tables as people and programs really save them.
func TestTables(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, text string
		want       []string
	}{
		{"a title above the header", ",,\r\nOur links,,\r\n,,\r\nslug,url,title\r\nkiln,https://example.org/k,Kiln\r\n,,\r\nloom,https://example.org/l,Loom\r\n", []string{"5 /kiln https://example.org/k Kiln", "7 /loom https://example.org/l Loom"}},
		{"a title above, tabs", "Autumn fair\t\t\nslug\turl\ttitle\nstage\thttps://example.org/s\tMain stage\n", []string{"3 /stage https://example.org/s Main stage"}},
		{"sep= for Excel", "sep=;\r\nslug;url\r\na;https://example.org/\r\n", []string{"3 /a https://example.org/"}},
		{"an index as pandas writes it", ",slug,url,expires\n0,a,https://example.org/,2031-05-31 18:30:00+00:00\n", []string{"2 /a https://example.org/ until 2031-05-31"}},
		{"from, to, code", "from,to,code\n/old-menu,https://example.org/menu,301\n/prices/,https://example.org/prices,302\n", []string{"2 /old-menu https://example.org/menu 301", "3 /prices https://example.org/prices 302"}},
		{"YOURLS' table as spreadsheets leave it", "barn, https://example.org/b, The barn, 2025-02-01 09:00:00, 192.0.2.1, 12.0,\n", []string{"1 /barn https://example.org/b The barn at 2025-02-01 ×12"}},
		{"an old Mac's dump", "-- a dump\r\rINSERT INTO `yourls_url` VALUES ('barn','https://example.org/b','The barn','2025-02-01 09:00:00','192.0.2.1',12);\r", []string{"1 /barn https://example.org/b The barn at 2025-02-01 ×12"}},
		{"truths as numbers with fractions", "source,target,regex,code,type,hits,title,status\n/n/(.*),https://example.org/$1,1.0,301,url,9,,active\n/b,https://example.org/b,0.0,301,url,14,,active\n", []string{"2 ! is a regular expression; write a rule for each path that it should match", "3 /b https://example.org/b 301 active ×14"}},
		{"slugs that could be numbers", "code,url\n3_01,https://example.org/\n3e2,https://example.org/e\n", []string{"2 /3_01 https://example.org/", "3 /3e2 https://example.org/e"}},
		{"passwords of zeros", "slug,url,password\na,https://example.org/,0000\n", []string{"2 /a https://example.org/ paused -password"}},
		{"states and dates as pandas leaves them", "slug,url,enabled,expires\na,https://example.org/,0.0,0.0\nb,https://example.org/b,1.0,2.0310531E+07\n", []string{"2 /a https://example.org/ paused", "3 /b https://example.org/b active until 2031-06-01"}},
		{"decimal commas", "slug;url;clicks\na;https://example.org/;12,0\nb;https://example.org/b;1,234\n", []string{"2 /a https://example.org/ ×12", "3 /b https://example.org/b ×1234"}},
		{"a code that is the slug", "code,url\nabc,https://example.org/\n", []string{"2 /abc https://example.org/"}},
		{
			"slugs that Excel has changed", "slug,url\n5-Mar,https://example.org/\n2.02705E+13,https://example.org/\n1E+05,https://example.org/\n5月3日,https://example.org/\nmay5,https://example.org/\n5-mar,https://example.org/\n",
			[]string{"2 /5-Mar https://example.org/ -slug", "3 /2.02705E+13 https://example.org/ -slug", "4 /1E+05 https://example.org/ -slug", "5 /5月3日 https://example.org/ -slug", "6 /may5 https://example.org/", "7 /5-mar https://example.org/"},
		},
		{"a slug that is one Excel would make, in a table of ours", "slug,url,more\n'5-Mar,https://example.org/,\n", []string{"2 /5-Mar https://example.org/"}},
		{
			"placeholders that nothing fills in", "slug,url\njira,https://example.org/%s\njira/*,https://example.org/%s\ndocs/%s,https://example.org/%s\n",
			[]string{"2 /jira https://example.org/%s -url", "3 /jira/* https://example.org/%s", "4 /docs/%s https://example.org/%s"},
		},
		{"slugs under short links", "短链,目标网址\nabc,https://example.org/\ngo.example.com/b,https://example.org/b\n", []string{"2 /abc https://example.org/", "3 go.example.com/b https://example.org/b"}},
		{"short links beside slugs", "slug,short link,url\nabc,Fair,https://example.org/\n", []string{"2 /abc https://example.org/"}},
		{
			"several addresses in a cell", "slug,url\na,https://example.org/a https://example.org/b\nb,https://example.org/?to=https://example.org/ b\n",
			[]string{`2 ! url "https://example.org/a https://example.org/b" has several addresses; keep one; if the space belongs to the address, write it as %20`, "3 /b https://example.org/?to=https://example.org/ b"},
		},
		{
			"links that are off", "slug,url,enabled\na,https://example.org/a,n\nb,https://example.org/b,Y\nc,https://example.org/c,否\nd,https://example.org/d,maybe\n",
			[]string{"2 /a https://example.org/a paused", "3 /b https://example.org/b active", "4 /c https://example.org/c paused", `5 ! enabled "maybe" is not a link state; use active, paused or archived`},
		},
		{
			"links that are off, as Polr has them", "short_url,long_url,is_disabled,state\na,https://example.org/a,1,active\nb,https://example.org/b,0,\nc,https://example.org/c,t,\n",
			[]string{"2 /a https://example.org/a paused", "3 /b https://example.org/b", "4 /c https://example.org/c paused"},
		},
		{"states that differ", "slug,url,status\na,https://example.org/a,active\nb,https://example.org/b,gone\n", []string{"2 /a https://example.org/a active", `3 ! status "gone" is not a link state; use active, paused or archived`}},
		{
			"German names", "Kurzlink;Ziel-URL;Titel;Schlagwörter;Ablaufdatum;Max. Klicks;Notiz\nhttps://go.example.com/a;https://example.org/a;Messe;x, y;31.05.2031;50;Für Li\n",
			[]string{"2 go.example.com/a https://example.org/a Messe x,y until 2031-06-01 ≤50 (Für Li)"},
		},
		{"German names without marks", "Kuerzel\tZiel\tBezeichnung\tGueltig bis\na\thttps://example.org/a\tMesse\t31.05.2031\n", []string{"2 /a https://example.org/a Messe until 2031-06-01"}},
		{"traditional Chinese", "短網址,目標網址,標題,到期日\na,https://example.org/a,茶會,2031-05-31\n", []string{"2 /a https://example.org/a 茶會 until 2031-06-01"}},
		{"a slug that is called another", "别名,网址\nsale,https://example.org/\n", []string{"2 /sale https://example.org/"}},
		{"other slugs beside the slug", "短码,别名,网址\na,sale,https://example.org/\n", []string{"2 /a https://example.org/ also sale"}},
		{
			"Cloudflare without the last column", "o.example/a,https://example.org/a,301,FALSE,FALSE,TRUE\no.example/b,https://example.org/b,301,FALSE,FALSE,TRUE,FALSE\n",
			[]string{"1 o.example/a https://example.org/a 301", "2 o.example/b https://example.org/b 301"},
		},
		{"URLs below a title", "Our links, spring 2027\n\nhttps://example.org/a\n# later\nhttps://example.org/b\n", []string{"3 /b2QwMm9m https://example.org/a", "5 /d8GYMib4 https://example.org/b"}},
		{
			"formulas that failed", "a,https://example.org/a,#N/A\nb,#REF!,\n#REF!,https://example.org/c,\nd,https://example.org/d,\n",
			[]string{"1 /a https://example.org/a", "2 ! url \"#REF!\" is a formula error; correct it in the spreadsheet, or write the value itself", "3 ! slug \"#REF!\" is a formula error; correct it in the spreadsheet, or write the value itself", "4 /d https://example.org/d"},
		},
		{"titles that failed", "slug,url,title\na,https://example.org/a,#NAME?\n", []string{"2 /a https://example.org/a -title"}},
		{"pages under a name for slugs", "address,name,tags\nhttps://example.org/s,Spring,sale\nhttps://example.org/m,Menu,\n", []string{"2 /pcWYP9Mz https://example.org/s Spring sale", "3 /WXdsHDhY https://example.org/m Menu"}},
		{"pictures beside slugs and links", "slug,link,thumbnail\na,https://example.org/x,https://img.example/1.png\n", []string{"2 /a https://example.org/x"}},
		{"pages beside slugs and short links", "slug,link,page\na,https://sho.rt/a,https://example.org/x\n", []string{"2 sho.rt/a https://example.org/x"}},
		{"pages under a name for short links, as old ones", "link,title\nhttps://example.org/s,Spring\n", []string{"2 /pcWYP9Mz https://example.org/s Spring"}},
		{"pages under a name in another language", "Pagina;Naam\nhttps://example.org/s;a\n", []string{"2 /pcWYP9Mz https://example.org/s"}},
		{"endings under a name for pages", "url,address\nspring,https://example.org/s\n", []string{"2 /spring https://example.org/s"}},
		{"a link beside a slug", "slug,link\nabc,https://example.org/\n", []string{"2 /abc https://example.org/"}},
		{"no header", "promo, https://example.org/p\nhelp, https://example.org/h\n", []string{"1 /promo https://example.org/p", "2 /help https://example.org/h"}},
		{"no header, destinations first", "https://example.org/p;promo;301\nhttps://example.org/h;help;302\n", []string{"1 /promo https://example.org/p 301", "2 /help https://example.org/h 302"}},
		{"no header, empty columns behind", "promo,https://example.org/p,,\nhelp,https://example.org/h,,\n", []string{"1 /promo https://example.org/p", "2 /help https://example.org/h"}},
		{"Cloudflare's codes through a spreadsheet", "o.example/a,https://example.org/a,301.0\no.example/b,https://example.org/b,3.02E+02\n", []string{"1 o.example/a https://example.org/a 301", "2 o.example/b https://example.org/b 302"}},
		{"YOURLS' table alone", "\"barn\",\"https://example.org/b\",\"The barn\",\"2025-02-01 09:00:00\",\"192.0.2.1\",\"12\"\n\"pond\",\"https://example.org/p\",NULL,\"2025-02-02 09:00:00\",\"::1\",\"3\"\n", []string{"1 /barn https://example.org/b The barn at 2025-02-01 ×12", "2 /pond https://example.org/p at 2025-02-02 ×3"}},
		{"Cloudflare with a header", "source_url,target_url,status_code,preserve_query_string,include_subdomains,subpath_matching,preserve_path_suffix\no.example/b,https://example.org/b,301,TRUE,FALSE,FALSE,FALSE\n", []string{"2 o.example/b https://example.org/b append 301"}},
		{"the bare domain", "o.example/,https://example.org/,301\no.example/b,https://example.org/b,301\n", []string{"1 ! is for the bare domain, which cannot be a link; make it the domain's root URL", "2 o.example/b https://example.org/b 301"}},
		{
			"WordPress Redirection", "source,target,regex,code,type,hits,title,status\n/b,https://example.org/b,0,301,url,14,,active\n/p/,https://example.org/p,0,302,url,3,Pond,disabled\n/n/(.*),https://example.org/$1,1,301,url,9,,active\n/g,,0,410,error,1,,active\n",
			[]string{"2 /b https://example.org/b 301 active ×14", "3 /p https://example.org/p Pond 302 paused ×3", "4 ! is a regular expression; write a rule for each path that it should match", "5 ! returns an error or nothing instead of redirecting"},
		},
		{"Short.io with limits", "original_url,path,title,expire_at,clicks_limit\nhttps://example.org/r,raffle,Raffle,2031-05-31T18:00:00Z,50\n", []string{"2 /raffle https://example.org/r Raffle until 2031-05-31 ≤50"}},
		{"states and numbers as they come", "slug,url,state,status,clicks\na,https://example.org/,Active,301.0,\"1,234\"\nb,https://example.org/,PAUSED,302,12.0\nc,https://example.org/,ａｃｔｉｖｅ,,1.2E+03\n", []string{"2 /a https://example.org/ 301 active ×1234", "3 /b https://example.org/ 302 paused ×12", "4 /c https://example.org/ active ×1200"}},
		{"Chinese lists", "短码,网址,标签\nc,https://example.org/,春季、线下\ns,https://example.org/,展览，周末；免费\n", []string{"2 /c https://example.org/ 春季,线下", "3 /s https://example.org/ 展览,周末,免费"}},
		{"full-width schemes", "slug,url\na,https：//example.org/\nb,ｈｔｔｐｓ：／／example.org/b\n", []string{"2 /a https://example.org/", "3 /b https://example.org/b"}},
		{"percent-encoding that is not UTF-8", "/b https://example.org/b 301\n/caf%E9 https://example.org/c 301\n/p https://example.org/p 301\n", []string{"1 /b https://example.org/b link_wins 301", `2 ! slug "caf%E9" has percent-encoding that is not UTF-8; write the letters themselves`, "3 /p https://example.org/p link_wins 301"}},
		{"colons behind paths", "promo: https://example.org/p\n", []string{`1 ! slug "promo:" ends with a character that separates it from the destination; separate the two with just a space`}},
		{"old and new", "old,new\n/a,https://example.org/a\n", []string{"2 /a https://example.org/a"}},
		{"titles from web pages", "slug,url,title,tags\na,https://example.org/,\"\u200eTwo\r\nlines\there\",\"x\ny\"\nb,https://example.org/b," + strings.Repeat("茶", 201) + ",\n", []string{"2 /a https://example.org/ \u200eTwo lines here x,y", "5 /b https://example.org/b " + strings.Repeat("茶", 200) + " -title"}},
		{"full-width digits", "slug,url,status,state\na,https://example.org/,３０１,０\n", []string{"2 /a https://example.org/ 301 paused"}},
		{"Cloudflare with empty columns behind", "sep=,\no.example/a,https://example.org/a,301,,,,,,\no.example/b,mailto:a@example.org,,,,,,,\n", []string{"2 o.example/a https://example.org/a 301", "3 o.example/b mailto:a@example.org 301"}},
		{"a map whose destinations have bars", "a https://example.org/?b=c|d\n", []string{"1 /a https://example.org/?b=c|d"}},
		{"a rule that leads to an app", "/a mailto:a@example.org?subject=b 302\n/b https://example.org/b\n", []string{"1 /a mailto:a@example.org?subject=b 302", "2 /b https://example.org/b link_wins 301"}},
		{"YOURLS' keyword NULL", "keyword,url,title\nNULL,https://example.org/,NULL\n", []string{"2 /NULL https://example.org/"}},
		{
			"NDJSON as other programs write it", `{"slug":"a","url":"https://example.org/","status":301.0,"state":" Paused ","imported_clicks":"1,234","quota":{"visits":2.5E+01},"title":"1.0"}` + "\n" + `{"slug":"b","url":"https://example.org/b","status":30.5}` + "\n",
			[]string{"1 /a https://example.org/ 1.0 301 paused ≤25 ×1234", `2 ! status "30.5" is too large or not a whole number; write a whole number up to 9223372036854775807`},
		},
		{"semicolons left behind rules", "/a https://example.org/a;   x\n/b https://example.org/b\n", []string{`1 ! url "https://example.org/a;" ends with a character that belongs to another format; separate path and destination with just a space, without quotes`, "2 /b https://example.org/b link_wins 301"}},
		{"quotes left around rules", "\"a https://example.org/a\nb https://example.org/b\n", []string{`1 ! slug "\"a" begins with a character that belongs to another format; separate path and destination with just a space, without quotes`, "2 /b https://example.org/b link_wins"}},
		{"a column of addresses with commas", "url\nhttps://example.org/?a=1,2\n# more\n\"https://example.org/?b=3,4\"\n", []string{"2 /7kYKviMK https://example.org/?a=1,2", "4 /s7QnuxR3 https://example.org/?b=3,4"}},
		{"remarks in a table without a header", "# from the shop\npromo,https://example.org/p\n", []string{"2 /promo https://example.org/p"}},
		{"decimal commas in truths", "source;target;regex;code;type;hits;title;status\n/n/(.*);https://example.org/$1;1,0;301;url;9;;active\n/b;https://example.org/b;0,0;301,0;url;14;;active\n/c;https://example.org/c;maybe;301;url;1;;\n", []string{
			"2 ! is a regular expression; write a rule for each path that it should match", "3 /b https://example.org/b 301 active ×14", `4 ! regex "maybe" is neither 1 nor 0; write 1 for a regular expression and 0 for a path`,
		}},
		{"switched off as a spreadsheet writes it", "slug,url,enabled\na,https://example.org/,0E-01\nb,https://example.org/b,perhaps\n", []string{"2 /a https://example.org/ paused", `3 ! enabled "perhaps" is not a link state; use active, paused or archived`}},
		{"an empty column that another fills in for", "from,to,code\n/a,https://example.org/a,\n", []string{"2 /a https://example.org/a"}},
		{
			"a file that was cut off", "slug,url,title\na,https://example.org/a,A\nb,https://example.org/b,B\nc,https://exam",
			[]string{"2 /a https://example.org/a A", "3 /b https://example.org/b B", "4 ! is the last row and has fewer columns than the others; fetch the file again, or end the row with a line break if it is complete"},
		},
		{"a short row at the end", "slug,url,title\na,https://example.org/a,A\nb,https://example.org/b,B\nc,https://example.org/c\n", []string{"2 /a https://example.org/a A", "3 /b https://example.org/b B", "4 /c https://example.org/c"}},
		{"zeros", "slug,url\n007,https://example.org/\n", []string{"2 /007 https://example.org/"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			if got := readAll(t, test.text, exchange.Options{}); !slices.Equal(got, test.want) {
				t.Errorf("read\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(test.want, "\n"))
			}
		})
	}
}

// TestRefusedTables checks that ambiguous tables are rejected with the way out.
func TestRefusedTables(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"Woher;Wohin\nhttps://example.org/a;https://example.org/b\n":          `choose one with map, for example Wohin=url`,
		"a,https://example.org/,Title\nb,https://example.org/b,Other title\n": "the columns have no names",
		"slug,title\na,b\n": "name its columns",
		"Dear all,\nplease find the links below.\nBest\n": "the format of the file is unknown",
		"// links\n[{\"slug\":\"a\",\"url\":\"u\"}]":      "JSON with a comment",
		"PK\x03\x04":                       "damaged",
		"\xd0\xcf\x11\xe0 old":             ".xls",
		"slug,title\na,\xb8\xde\xb4\xba\n": "could be EUC-KR",
	} {
		if _, err := exchange.NewReader(strings.NewReader(text), exchange.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.30q: %v; want %q", text, err, want)
		}
	}
}

// TestEmptyColumns checks that a column without values at first is listed as ignored,
// so that later values are not lost silently.
func TestEmptyColumns(t *testing.T) {
	t.Parallel()
	r, err := exchange.NewReader(strings.NewReader("a,https://example.org/,\nb,https://example.org/b,\n"), exchange.Options{})
	if err != nil || !slices.Equal(r.Ignored(), []string{"column 3"}) {
		t.Errorf("%v, ignored %q", err, r.Ignored())
	}
}

func TestMapWithoutFormat(t *testing.T) {
	t.Parallel()
	got := readAll(t, "Kurz;Wohin;Notiz\nofen;https://example.org/;Ofen\n", exchange.Options{Columns: map[string]string{"Kurz": "slug", "Wohin": "url", "Notiz": "title"}})
	if !slices.Equal(got, []string{"2 /ofen https://example.org/ Ofen"}) {
		t.Error(got)
	}
}

// TestURLs checks that a list of destinations always gets the same slugs.
func TestURLs(t *testing.T) {
	t.Parallel()
	const text = "https://example.org/first\n# more\nhttps://example.org/second?from=a,b\n"
	first, format := read(t, strings.NewReader(text), exchange.Options{})
	again, _ := read(t, strings.NewReader("url\n"+text), exchange.Options{})
	if format != exchange.URLList || len(first) != 2 || len(first[0].Link.Slug) != 8 || first[0].Link.Slug == first[1].Link.Slug {
		t.Fatalf("%s: %+v", format, first)
	}
	if again[0].Link.Slug != first[0].Link.Slug {
		t.Errorf("%s is %s with a header", first[0].Link.Slug, again[0].Link.Slug)
	}
}

// TestTimes checks that dates are in the time zone of the domain.
func TestTimes(t *testing.T) {
	t.Parallel()
	shanghai, err := time.LoadLocation("Asia/Shanghai")
	if err != nil {
		t.Fatal(err)
	}
	options := exchange.Options{Zone: func(d link.Domain) *time.Location {
		if d == "cn.example" {
			return shanghai
		}
		return nil
	}}
	const text = "slug,url,expires,starts at,domain,created\n" +
		"a,https://example.org/,2031-05-31,2031/5/1,cn.example,2021-01-01\n" +
		"b,https://example.org/,47999,,,\nc,https://example.org/,20310531,,,\nd,https://example.org/,NULL,,,\n" +
		"e,https://example.org/,soon,,,\nf,https://example.org/,2031年5月31日 18:30,,cn.example,whenever\n"
	r, err := exchange.NewReader(strings.NewReader(text), options)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for {
		row, err := r.Read()
		if err != nil {
			break
		}
		line := string(row.Link.Slug)
		if at := row.Link.NotBefore; at != nil {
			line += " from " + at.Format(time.RFC3339)
		}
		if at := row.Link.NotAfter; at != nil {
			line += " until " + at.Format(time.RFC3339)
		}
		if row.Err != nil {
			line += " ! " + row.Err.Error()
		}
		for _, loss := range row.Lost {
			line += " - " + loss.Field + " " + loss.Text
		}
		got = append(got, line)
	}
	want := []string{
		"a from 2031-04-30T16:00:00Z until 2031-05-31T16:00:00Z", "b until 2031-06-01T00:00:00Z", "c until 2031-06-01T00:00:00Z", "d",
		`e ! expires "soon" cannot be read as a date or time; write it like 2027-05-31 or 2027-05-31T18:00:00+08:00`,
		`f until 2031-05-31T10:30:00Z - created "whenever" cannot be read as a date or time`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("read\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if notes := r.Understood(); !slices.Equal(notes, []string{`expires "2031-05-31" is 2031-05-31T16:00:00Z`, `starts at "2031/5/1" is 2031-04-30T16:00:00Z`}) {
		t.Errorf("understood %q", notes)
	}
}

// TestDomainsAsWritten checks that time zones and renaming work for any spelling of a
// domain.
func TestDomainsAsWritten(t *testing.T) {
	t.Parallel()
	shanghai := time.FixedZone("", 8*60*60)
	for _, domain := range []string{"短链.中国", "xn--s7y033d.xn--fiqs8s", "XN--S7Y033D.XN--FIQS8S"} {
		text := "domain,slug,url,expires\n" + domain + ",a,https://example.org/,2031-05-31\n"
		rows, _ := read(t, strings.NewReader(text), exchange.Options{Zone: func(d link.Domain) *time.Location {
			if d == "xn--s7y033d.xn--fiqs8s" {
				return shanghai
			}
			return nil
		}})
		if got := rows[0].Link.NotAfter; got == nil || got.Format(time.RFC3339) != "2031-05-31T16:00:00Z" {
			t.Errorf("%s expires at %v", domain, got)
		}
		for _, old := range []string{"短链.中国", "xn--s7y033d.xn--fiqs8s"} {
			options, err := exchange.Arguments{Domain: []string{old + "=go.example.com"}}.Options()
			if err != nil {
				t.Fatal(err)
			}
			if rows, _ := read(t, strings.NewReader(text), options); rows[0].Link.Domain != "go.example.com" {
				t.Errorf("%s is not renamed by %s: %s", domain, old, rows[0].Link.Domain)
			}
		}
	}
}

// TestKeptFields checks that an empty column more removes its fields, and a missing one
// does not.
func TestKeptFields(t *testing.T) {
	t.Parallel()
	old := link.Link{Note: "Ask Li", Split: &link.Split{}, Routes: []link.Route{{}}}
	for text, kept := range map[string]bool{"slug,url,more\na,https://example.org/,\n": false, "slug,url\na,https://example.org/\n": true} {
		r, err := exchange.NewReader(strings.NewReader(text), exchange.Options{})
		if err != nil {
			t.Fatal(err)
		}
		row, err := r.Read()
		if err != nil {
			t.Fatal(err)
		}
		r.Keep(&row.Link, &old)
		if l := row.Link; l.Note != "Ask Li" || (l.Split != nil) != kept || (l.Routes != nil) != kept {
			t.Errorf("%q: %+v", text, l)
		}
	}
}

// TestColumnsInUse checks that columns which a format uses are not listed as
// ignored.
func TestColumnsInUse(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"source_url,target_url,status_code,preserve_query_string,include_subdomains,subpath_matching,preserve_path_suffix\no.example/b,https://example.org/b,301,TRUE,FALSE,FALSE,FALSE\n",
		"source,target,regex,code,type,hits,title,status\n/b,https://example.org/b,0,301,url,14,,active\n",
	} {
		r, err := exchange.NewReader(strings.NewReader(text), exchange.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if ignored := r.Ignored(); len(ignored) > 0 {
			t.Errorf("%s: %q", text, ignored)
		}
	}
}

// TestDayOrMonth checks that ambiguous dates are resolved by other dates of the column,
// or rejected.
func TestDayOrMonth(t *testing.T) {
	t.Parallel()
	got := readAll(t, "slug,url,expires\na,https://example.org/,05/06/2031\nb,https://example.org/,13/06/2031\n", exchange.Options{})
	if !slices.Equal(got, []string{"2 /a https://example.org/ until 2031-06-06", "3 /b https://example.org/ until 2031-06-14"}) {
		t.Error(got)
	}
	got = readAll(t, "slug,url,expires\na,https://example.org/,05/06/2031\n", exchange.Options{})
	if !slices.Equal(got, []string{`2 ! expires "05/06/2031" could be 5 June 2031 or 6 May 2031; write 2031-06-05 or 2031-05-06`}) {
		t.Error(got)
	}
}

// TestMixedDates checks that dates in mixed notations do not resolve each other, and that
// unambiguous ones are accepted.
func TestMixedDates(t *testing.T) {
	t.Parallel()
	for _, column := range [][][2]string{
		{{"2027-05-30", "2027-05-30"}, {"05/06/27", "could be"}, {"31.5.27", "could be 27 May 2031 or 31 May 2027"}},
		{{"2027/5/30", "2027-05-30"}, {"31.05.2027", "2027-05-31"}, {"12/12/2027", "2027-12-12"}},
		{{"05/06/2027", "could be 5 June 2027 or 6 May 2027"}, {"25/06/2027", "2027-06-25"}, {"06/25/2027", "2027-06-25"}},
	} {
		text := "slug,url,starts at\n"
		for _, date := range column {
			text += "a,https://example.org/," + date[0] + "\n"
		}
		for i, got := range readAll(t, text, exchange.Options{}) {
			if !strings.Contains(got, column[i][1]) {
				t.Errorf("%s of %q: %s; want %s", column[i][0], column, got, column[i][1])
			}
		}
	}
}

// TestLateExpiry checks that expiries in a second column are not lost, even if its
// first value is after the sampled rows.
func TestLateExpiry(t *testing.T) {
	t.Parallel()
	text := "slug,url,expires,valid until,expires at\n" + strings.Repeat("a,https://example.org/,2031-05-31,,\n", 2500) +
		"b,https://example.org/,,2031-06-30,\nc,https://example.org/,2031-05-31,2031-06-30,\nd,https://example.org/,2031-05-31,2031-05-31,\n" +
		"e,https://example.org/,,2031-05-31,2031-06-30\n"
	got := readAll(t, text, exchange.Options{})
	want := []string{
		"2502 /b https://example.org/ until 2031-07-01",
		`2503 ! valid until "2031-06-30" is for the same field as column "expires", which contains "2031-05-31"; keep one of the two, or leave a column out with map, for example valid until=-`,
		"2504 /d https://example.org/ until 2031-06-01",
		`2505 ! expires at "2031-06-30" is for the same field as column "valid until", which contains "2031-05-31"; keep one of the two, or leave a column out with map, for example expires at=-`,
	}
	if len(got) != 2504 || !slices.Equal(got[2500:], want) {
		t.Errorf("read\n%s\nwant\n%s", strings.Join(got[max(0, len(got)-4):], "\n"), strings.Join(want, "\n"))
	}
}

// TestWorkbookDates checks that date cells do not resolve ambiguous texts, and that
// numbers are dates from the workbook's day zero.
func TestWorkbookDates(t *testing.T) {
	t.Parallel()
	book := excelize.NewFile()
	since1904 := true
	if err := book.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &since1904}); err != nil {
		t.Fatal(err)
	}
	day := time.Date(2027, 5, 31, 0, 0, 0, 0, time.UTC)
	for i, row := range [][]any{{"slug", "url", "starts at"}, {"a", "https://example.org/", day}, {"b", "https://example.org/", 45076}, {"c", "https://example.org/", "31.5.27"}} {
		if err := book.SetSheetRow("Sheet1", fmt.Sprintf("A%d", i+1), &row); err != nil {
			t.Fatal(err)
		}
	}
	file, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"2 /a https://example.org/ from 2027-05-31", "3 /b https://example.org/ from 2027-05-31",
		`4 ! starts at "31.5.27" could be 27 May 2031 or 31 May 2027; write 2031-05-27 or 2027-05-31`,
	}
	if got := readAll(t, file.String(), exchange.Options{}); !slices.Equal(got, want) {
		t.Errorf("read\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestDestinationsWithoutScheme(t *testing.T) {
	t.Parallel()
	for cell, want := range map[string]string{
		"shop.example/tea": "https://shop.example/tea", "www.example.de": "https://www.example.de",
		"example.com": "https://example.com", "menu.pdf": "menu.pdf", "tel:12345": "tel:12345",
	} {
		rows, _ := read(t, strings.NewReader("slug,url\ntea,"+cell+"\n"), exchange.Options{})
		if len(rows) != 1 || rows[0].Link.URL != want {
			t.Errorf("%s: got %+v, want %s", cell, rows, want)
		}
	}
}

// TestSite checks that relative destinations need a site, except in our own formats, which keep them as paths.
func TestSite(t *testing.T) {
	t.Parallel()
	site := &url.URL{Scheme: "https", Host: "www.example.com"}
	for _, text := range []string{"/barn /places/barn\n/shop https://example.org/shop 302\n", "map $uri $new {\n  default \"\";\n  /barn /places/barn;\n  /shop https://example.org/shop;\n}\n", "slug,url\nbarn,/places/barn\nshop,https://example.org/shop\n"} {
		with := readAll(t, text, exchange.Options{Site: site})
		without := readAll(t, text, exchange.Options{})
		if len(with) != 2 || !strings.Contains(with[0], "/barn https://www.example.com/places/barn") || !strings.Contains(with[1], "/shop https://example.org/shop") {
			t.Errorf("%q", with)
		}
		want := "is relative; specify the site"
		if strings.HasPrefix(text, "slug,url") {
			want = "/barn /places/barn"
		}
		if len(without) != 2 || !strings.Contains(without[0], want) {
			t.Errorf("%q", without)
		}
	}
}

func TestHtaccess(t *testing.T) {
	t.Parallel()
	got := readAll(t, `# moved
RewriteEngine On
RewriteCond %{HTTP_HOST} ^old\.example\.org$ [NC]
RewriteRule ^barn$ https://example.com/barn [R=301,L]
RewriteCond %{QUERY_STRING} id=7
RewriteRule ^pond$ https://example.com/pond? [R=302,L]
RewriteRule ^hay/?$ https://example.com/hay? [R,L]
RewriteRule ^news/(.*)$ https://example.com/$1 [R=301]
RewriteRule ^app$ index.php [L]
<IfModule mod_alias.c>
  Redirect 301 /fair https://example.com/fair
  Redirect gone /past
  Redirect seeother /see https://example.com/see
  Redirect 303 /other https://example.com/other
  RedirectPermanent "/two words" https://example.com/two
  RedirectMatch 302 ^/mill\.html$ https://example.com/mill
  Redirect /x \
    https://example.com/x
</IfModule>
ProxyPass /a http://127.0.0.1/
`, exchange.Options{})
	want := []string{
		"4 old.example.org/barn https://example.com/barn link_wins 301",
		"6 ! has a condition (RewriteCond %{QUERY_STRING}), which links do not support; create it by hand, with a route",
		"7 /hay https://example.com/hay 302",
		"8 /news/* https://example.com/ link_wins 301",
		"9 ! rewrites to a file on the site instead of redirecting",
		"11 /fair https://example.com/fair append 301",
		"12 ! returns an error or nothing instead of redirecting",
		"13 /see https://example.com/see append 302 -status",
		"14 /other https://example.com/other append 302 -status",
		"15 /two words https://example.com/two append 301",
		"16 /mill.html https://example.com/mill append 302",
		"18 /x https://example.com/x append 302",
		"20 ! has the directive ProxyPass, which is not carried over",
	}
	if !slices.Equal(got, want) {
		t.Errorf("read\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// TestHtaccessLimits checks that redirects for some visitors only are never imported for
// all, wherever comments and other directives are.
func TestHtaccessLimits(t *testing.T) {
	t.Parallel()
	got := readAll(t, `<IfModule mod_rewrite.c>
  RewriteCond %{QUERY_STRING} ^id=7$
  # the barn
  RewriteRule ^page$ https://example.com/barn? [R=301,L]
</IfModule>
RewriteCond %{HTTP_HOST} ^go\.example\.com$ [NC]
# the old shop, moved in spring 2024
RewriteRule ^a$ https://example.com/a [R=301]
RewriteCond %{QUERY_STRING} ^id=8$
Redirect 301 /b https://example.com/b
RewriteEngine On
RewriteRule ^c$ https://example.com/c [R=301]
RewriteRule ^d$ https://example.com/d [R=301]
<If "%{HTTP_HOST} == 'old.example.com'">
  Redirect 301 /x https://example.com/x
  Options +Indexes
</If>
<Files x.html>
<IfModule mod_alias.c>
Redirect 301 /y https://example.com/y
</IfModule>
</Files>
Redirect 301 /z https://example.com/z
RewriteRule ^f - [S=2]
RewriteRule ^g$ https://example.com/g [R=301,L]
RewriteRule ^h$ https://example.com/h [R=301,L]
RewriteRule ^i$ https://example.com/i [R=301,L]
Redirect 301 /j \`, exchange.Options{})
	const condition = "! has a condition (RewriteCond %{QUERY_STRING}), which links do not support; create it by hand, with a route"
	want := []string{
		"4 /page?id=7 https://example.com/barn 301",
		"8 go.example.com/a https://example.com/a link_wins 301",
		"10 /b https://example.com/b append 301",
		"12 " + condition,
		"13 /d https://example.com/d link_wins 301",
		"15 ! is inside <If \"%{HTTP_HOST} == 'old.example.com'\">, so it may not apply to all visitors; move it outside if it does, or create the link by hand",
		"20 ! is inside <Files x.html>, so it may not apply to all visitors; move it outside if it does, or create the link by hand",
		"23 /z https://example.com/z append 301",
		"24 ! rewrites to a file on the site instead of redirecting",
		"25 ! depends on the rule before it, which has the C or S flag; create it by hand",
		"26 ! depends on the rule before it, which has the C or S flag; create it by hand",
		"27 /i https://example.com/i link_wins 301",
		"28 ! is not a rule; write a path and a destination",
	}
	if !slices.Equal(got, want) {
		t.Errorf("read\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// TestWholeSites checks that rules for all paths of a domain, or below one, become one
// link.
func TestWholeSites(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"/* https://new.example/:splat 301\n":                         "1 /* https://new.example/ link_wins 301 -pattern",
		"https://old.example/* https://new.example/:splat 301!\n":     "1 old.example/* https://new.example/ link_wins 301 -pattern",
		"old.example/* https://new.example/:splat\n":                  "1 old.example/* https://new.example/ link_wins 301 -pattern",
		"https://old.example/b/* https://new.example/c/:splat\n":      "1 old.example/b/* https://new.example/c/ link_wins 301",
		"/ https://new.example/ 301\n":                                "1 ! is for the bare domain, which cannot be a link; make it the domain's root URL",
		"Redirect 301 / https://new.example/\n":                       "1 /* https://new.example/ append 301 -pattern",
		"RewriteRule ^(.*)$ https://new.example/$1 [R=301,L]\n":       "1 /* https://new.example/ link_wins 301 -pattern",
		"RewriteRule ^ https://new.example%{REQUEST_URI} [R=301,L]\n": "1 /* https://new.example/ link_wins 301 -pattern",
		"RewriteRule ^b\\.c/(.*)$ https://new.example/d/$1 [R=301]\n": "1 /b.c/* https://new.example/d/ link_wins 301",
		"RewriteRule ^b(.*)$ https://new.example/d$1 [R=301]\n":       "1 /b https://new.example/d link_wins 301 -pattern",
		"RewriteRule ^(.*)$ https://new.example/?from=$1 [R=301]\n":   "1 /* https://new.example/?from=%s 301 -url -pattern",
		"RewriteRule ^ https://%{HTTP_HOST}%{REQUEST_URI} [R=301]\n":  "1 ! is a regular expression; write a rule for each path that it should match",
		"map $uri $to {\n~^/b/(.*)$ https://new.example/$1;\n}\n":     "2 /b/* https://new.example/",
		"map $uri $to {\n~.* https://new.example$request_uri;\n}\n":   "2 /* https://new.example/ -pattern",
	} {
		if got := readAll(t, text, exchange.Options{}); !slices.Equal(got, []string{want}) {
			t.Errorf("%s: %q; want %q", text, got, want)
		}
	}
}

// TestQueriesOfAddresses checks that an old address with a query does not become a link
// for every query.
func TestQueriesOfAddresses(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"from,to\nhttps://old.example/index.php?id=5,https://example.com/a\n", "from,to\n/index.php?id=5,https://example.com/a\n",
		"from,to\nhttps://old.example/index.php#id=5,https://example.com/a\n", "short url,to\nhttps://old.example/index.php?id=5,https://example.com/a\n",
		"https://old.example/index.php?id=5 https://example.com/a\n",
	} {
		rows, _ := read(t, strings.NewReader(text), exchange.Options{})
		l := rows[0].Link
		l.Domain = "go.example.com"
		if problems := l.Normalize(
			link.DestinationPolicy{},
		); rows[0].Err == nil && len(problems) == 0 &&
			l.Slug != "index.php?id=5" {
			t.Errorf("%s: %+v, %v", text, l, problems)
		}
	}
}

func TestNginxComments(t *testing.T) {
	t.Parallel()
	if got := readAll(t, "# Paths\r/lecture https://example.com/lecture;\r", exchange.Options{}); !slices.Equal(got, []string{"2 /lecture https://example.com/lecture"}) {
		t.Errorf("with lines that end in \\r: %q", got)
	}
	got := readAll(t, "# Paths\n# events\n/lecture   https://example.com/lecture;   # every Tuesday\n# rooms\n/a https://example.com/$1;\n", exchange.Options{})
	if !slices.Equal(got, []string{"3 /lecture https://example.com/lecture", "5 ! has a variable in its destination; write a rule for each path that it should match"}) {
		t.Error(got)
	}
}

// TestNginxLines checks that several entries on one line are not lost silently.
func TestNginxLines(t *testing.T) {
	t.Parallel()
	const several = "! has several entries, or an invalid one; write each entry on a line of its own"
	for text, want := range map[string][]string{
		"map $uri $to {\n/a https://example.org/a;\n/nx https://example.org/x; /ny https://example.org/y;\n/b https://example.org/b; } # end\n": {"2 /a https://example.org/a", "3 " + several, "4 /b https://example.org/b"},
		"map $uri $to { /a https://example.org/a; }\n": {"1 " + several},
	} {
		if got := readAll(t, text, exchange.Options{Format: exchange.NginxMap}); !slices.Equal(got, want) {
			t.Errorf("%s: %q", text, got)
		}
	}
}

// TestDump checks that only the table of links of a whole dump is read.
func TestDump(t *testing.T) {
	t.Parallel()
	got := readAll(t, "INSERT INTO `yourls_log` VALUES (1,'2025-03-01 10:00:00','barn','direct','x','192.0.2.7','');\nINSERT INTO `yourls_options` VALUES (1,'version','1.9.2');\n"+
		"INSERT INTO `db`.`yourls_url` VALUES ('barn','https://example.com/barn','The barn','2025-02-01 09:00:00','192.0.2.1',1);\n", exchange.Options{})
	if !slices.Equal(got, []string{"1 /barn https://example.com/barn The barn at 2025-02-01 ×1"}) {
		t.Error(got)
	}
}

func TestWorkbook(t *testing.T) {
	t.Parallel()
	book := excelize.NewFile()
	for i, row := range [][]any{{"Our links"}, {"slug", "url", "title"}, {"oven", "https://example.org/", "two\nlines"}, {"", "not a url", ""}} {
		if err := book.SetSheetRow("Sheet1", fmt.Sprintf("A%d", i+1), &row); err != nil {
			t.Fatal(err)
		}
	}
	file, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	rows, _ := read(t, file, exchange.Options{Name: "links.csv"})
	if len(rows) != 2 || shown(rows[0]) != "3 /oven https://example.org/ two lines" || rows[1].Number != 4 {
		t.Errorf("%+v", rows)
	}
}

// TestOutAndBack checks that every format preserves links, and omits those that
// would be open to everybody.
func TestOutAndBack(t *testing.T) {
	t.Parallel()
	at := time.Date(2031, 1, 2, 3, 4, 5, 0, time.UTC)
	plain := func(slug, title string, tags ...string) *link.Link {
		return &link.Link{Domain: "go.example.com", Slug: link.Slug(slug), URL: "https://example.org/?a=$1&b=%E8%8C%B6", Title: title, Tags: tags, Status: 302, State: link.StateActive, CreatedAt: at}
	}
	links := []*link.Link{
		plain("@team", "=1+1"), plain("=x", "a;=cmd"), plain("007", "'007"), plain("茶会", "two, lines", "春季"), plain("a b", `say "hi"`, "x", "y"), plain("1e3", "may 5"), plain("a.b/c", "'quoted'"),
	}
	guarded := plain("guarded", "")
	guarded.HasPassword = true
	limited := plain("limited", "")
	limited.Quota = &link.Quota{Visits: 25}
	limited.Quota.WhenUnsure = "serve"
	paused := plain("paused", "")
	paused.State = link.StatePaused
	split := plain("split", "", "a|b", "c、d")
	split.Split = &link.Split{Targets: []link.Share{{URL: "https://example.org/2", Weight: 1}}}
	for _, format := range exchange.Written() {
		for _, spreadsheet := range []bool{false, true} {
			var file bytes.Buffer
			w, err := exchange.NewWriter(&file, format, func(d link.Domain) string { return "https://" + string(d) })
			if err != nil {
				t.Fatal(err)
			}
			if spreadsheet {
				w.ForSpreadsheets()
			}
			for _, l := range append(slices.Clone(links), guarded, limited, paused, split) {
				if err := w.Write(l); err != nil {
					t.Fatal(err)
				}
			}
			if err := w.Flush(); err != nil {
				t.Fatal(err)
			}
			rows, _ := read(t, bytes.NewReader(file.Bytes()), exchange.Options{})
			backs := map[link.Slug]link.Link{}
			for _, row := range rows {
				if row.Err != nil {
					t.Errorf("%s: row %d: %v of\n%s", format, row.Number, row.Err, &file)
				}
				backs[row.Link.Slug] = row.Link
			}
			for _, l := range links {
				back, there := backs[l.Slug]
				if format == exchange.ApacheMap && l.Slug == "a b" {
					continue // such a map cannot represent it
				}
				// Other services keep the apostrophe that stops a spreadsheet from running a title.
				title := back.Title == "" || back.Title == l.Title || back.Title == "'"+l.Title
				if !there || back.URL != l.URL || !title || back.Tags != nil && !slices.Equal(back.Tags, l.Tags) {
					t.Errorf("%s: %s came back as %+v of\n%s", format, l.Slug, back, &file)
				}
			}
			all := format == exchange.NDJSON || format == exchange.CSV || format == exchange.XLSX
			if left := w.Omitted(); all != (left.Count == 0) || !all && left.Count < 4 {
				t.Errorf("%s leaves out %+v", format, left)
			}
			if !all {
				continue
			}
			if g, l, p, s := backs["guarded"], backs["limited"], backs["paused"], backs["split"]; g.State != link.StatePaused || l.Quota == nil || l.Quota.Visits != 25 || l.Quota.WhenUnsure != "serve" || p.State != link.StatePaused ||
				s.Split == nil || !slices.Equal(s.Tags, split.Tags) {
				t.Errorf("%s: %+v %+v %+v %+v of\n%s", format, g, l, p, s, &file)
			}
		}
	}
}

// TestFormulas checks that no cell begins with a formula, whatever separator a
// spreadsheet assumes, and that numbers stay texts.
func TestFormulas(t *testing.T) {
	t.Parallel()
	var file bytes.Buffer
	w, err := exchange.NewWriter(&file, exchange.CSV, func(d link.Domain) string { return "https://" + string(d) })
	if err != nil {
		t.Fatal(err)
	}
	w.ForSpreadsheets()
	for _, title := range []string{"=1", "a;=1", "a\t+1", "a\n=1", "a\"=1", "a|@x", "a;\"=1", "a,-1"} {
		if err := w.Write(&link.Link{Domain: "d.example", Slug: "007", URL: "https://example.org/", Title: title, State: link.StateActive}); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	text, marked := strings.CutPrefix(file.String(), "\ufeff")
	if !marked || strings.Count(text, ",'007,") != 8 {
		t.Errorf("%q", text)
	}
	for _, separator := range ";\t|" {
		for cell := range strings.FieldsFuncSeq(text, func(c rune) bool { return c == separator || c == '\n' || c == '\r' }) {
			if cell = strings.TrimLeft(cell, `"`); strings.ContainsRune("=+-@", rune((cell + " ")[0])) {
				t.Errorf("with %q, the cell %q is a formula", separator, cell)
			}
		}
	}
}

// TestPasswordStays checks that an existing link keeps its password if the file does
// not have it.
func TestPasswordStays(t *testing.T) {
	t.Parallel()
	for _, text := range []string{`{"slug":"a","url":"https://example.org/","has_password":true,"state":"active"}`, "slug,url,state,password\na,https://example.org/,active,yes\n"} {
		rows, _ := read(t, strings.NewReader(text), exchange.Options{})
		row := rows[0]
		if !row.NeedsPassword() || row.Link.State != link.StatePaused || len(row.Lost) != 1 {
			t.Errorf("without an existing link: %+v", row)
		}
		row.KeepPassword(&link.Link{PasswordHash: "hash"})
		if row.Link.State != link.StateActive || row.Link.PasswordHash != "hash" || !row.Link.HasPassword || len(row.Lost) != 0 {
			t.Errorf("with an existing link: %+v", row)
		}
	}
}

// TestRemarks checks that invalid remarks never reject a link.
func TestRemarks(t *testing.T) {
	t.Parallel()
	rows, _ := read(t, strings.NewReader("slug,url,notes,comment\na,https://example.org/a,for the shop,ask Li\nb,https://example.org/b,"+strings.Repeat("茶", 2001)+",\n"), exchange.Options{})
	if len(rows) != 2 || rows[0].Err != nil || rows[0].Link.Note != "for the shop" || rows[1].Err != nil || rows[1].Link.Note != "" || len(rows[1].Lost) != 1 {
		t.Errorf("%+v", rows)
	}
}

// TestMisfits checks that an export in the format of another service loses no field silently: it
// has the field, lists it as omitted, or omits the link.
func TestMisfits(t *testing.T) {
	t.Parallel()
	held := []string{"domain", "slug", "url", "title", "aliases"} // by YOURLS; aliases as links of their own
	var omitted []string
	for _, f := range link.Fields {
		if f.Set == link.SetNever && !f.Edges {
			continue
		}
		l := &link.Link{Domain: "go.example.com", Slug: "a", URL: "https://example.org/", Status: 302, State: link.StateActive}
		setSomething(reflect.ValueOf(f.In(l)).Elem())
		w, err := exchange.NewWriter(io.Discard, exchange.YOURLSCSV, func(d link.Domain) string { return "https://" + string(d) })
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Write(l); err != nil {
			t.Fatal(err)
		}
		isListed := slices.Contains(w.Omitted().Fields, exchange.OmittedField{Name: f.Name, Links: 1})
		if w.Omitted().Count == 0 && !isListed && f.Set != link.SetNever && !slices.Contains(held, f.Name) {
			t.Errorf("%s is lost silently", f.Name)
		}
		if w.Omitted().Count > 0 {
			omitted = append(omitted, f.Name)
		}
	}
	// Without these, visitors would be redirected to the wrong place, or too
	// many would be.
	if want := []string{
		"state",
		"not_before",
		"not_after",
		"allow",
		"guard",
		"quota",
		"routes",
		"split",
		"filters",
		"live",
		"week",
		"page",
		"if_missing",
	}; !slices.Equal(
		omitted,
		want,
	) {
		t.Errorf("links with these fields are omitted: %q; want %q", omitted, want)
	}
}

func setSomething(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
	case reflect.Struct:
		setSomething(v.Field(0))
	case reflect.String:
		v.SetString("x")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Uint8:
		if v.Kind() == reflect.Int {
			v.SetInt(307)
		} else {
			v.SetUint(uint64(link.StatePaused))
		}
	}
}

// TestPassedQueries checks the note about services that pass on queries, but do not
// export for which links.
func TestPassedQueries(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{
		"createdAt,domain,shortCode,shortUrl,longUrl,title,tags,visits\n2026-01-02T03:04:05+00:00,,a,https://s.example/a,https://example.org/,,,0\n": "Shlink passes",
		"Short link,Destination URL,Clicks,Created at\nhttps://dub.sh/a,https://example.org/,5,2021-01-01T00:00:00.000Z\n":                           "Dub passes",
		"keyword,url,title,timestamp,ip,clicks\na,https://example.org/,,2026-01-02 03:04:05,,0\n":                                                    "",
	} {
		r, err := exchange.NewReader(strings.NewReader(file), exchange.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if notes := strings.Join(r.Understood(), "; "); !strings.HasPrefix(notes, want) || want == "" && notes != "" {
			t.Errorf("%s: %q", r.Format(), notes)
		}
	}
}
