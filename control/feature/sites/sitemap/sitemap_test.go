package sitemap_test

import (
	"bytes"
	"compress/gzip"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"suodi/control/feature/sites/sitemap"
	"suodi/control/protocol/sitepath"
)

func urlset(addresses ...string) string {
	return `<?xml version="1.0" encoding="UTF-8"?>` + "\n<urlset><url><loc>" +
		strings.Join(addresses, "</loc></url><url><loc>") + "</loc></url></urlset>\n"
}

func packed(text string) string {
	var file bytes.Buffer
	packer := gzip.NewWriter(&file)
	_, _ = packer.Write([]byte(text)) // A buffer takes all.
	_ = packer.Close()
	return file.String()
}

func read(t *testing.T, file string) (sitemap.Selection, sitemap.Contents, error) {
	t.Helper()
	var list sitemap.List
	contents, err := sitemap.Read(t.Context(), strings.NewReader(file), &list)
	if err != nil {
		return sitemap.Selection{}, contents, err
	}
	selection, err := list.Of("shop.example")
	return selection, contents, err
}

func TestFiles(t *testing.T) {
	t.Parallel()
	const a, b = "https://shop.example/a", "http://SHOP.example:80/b"
	const image = "</loc><image:image><image:loc>" + b + "</image:loc></image:image><loc>"
	for name, c := range map[string]struct{ file, want string }{
		"XML":           {urlset(a, b, a), "{[/a /b]  0}"},
		"gzip":          {packed(urlset(a)) + packed(urlset(b)), "{[/a /b]  0}"},
		"text":          {"\uFEFF" + a + "\r\n\r\n/b#top\n", "{[/a /b]  0}"},
		"escapes":       {urlset(" <![CDATA["+a+"]]> ", a+"?x=1&amp;y=2&z"), "{[/a /a?x=1&y=2&z]  0}"},
		"the root":      {urlset("https://shop.example", "https://shop.example?p=1"), "{[/ /?p=1]  0}"},
		"an image":      {urlset(a + image + a), "{[/a]  0}"},
		"other hosts":   {urlset(a, "https://cdn.example/c", "mailto:x"), "{[/a]  2}"},
		"a staging one": {urlset("https://new.example/a"), "{[/a] new.example 0}"},
	} {
		selection, _, err := read(t, c.file)
		if got := fmt.Sprint(selection); err != nil || got != c.want {
			t.Errorf("%s: %s, %v; want %s", name, got, err, c.want)
		}
	}
}

func TestIndex(t *testing.T) {
	t.Parallel()
	const index = "<sitemapindex><sitemap><loc>https://shop.example/1.xml.gz</loc></sitemap></sitemapindex>"
	selection, contents, err := read(t, index+urlset("/a"))
	if got := fmt.Sprint(selection.Targets, contents); err != nil || got != "[/a] {[https://shop.example/1.xml.gz] 2}" {
		t.Error(got, err)
	}
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	whole := urlset("/a", "/b")
	for _, c := range []struct{ file, want string }{
		{"<!doctype html><html></html>", "not a sitemap"},
		{`192.0.2.1 - - [01/Dec/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 1`, "not a sitemap"},
		{packed("<urlset>" + strings.Repeat(" ", 1<<20)), "not a sitemap"},
		{whole[:len(whole)-10], "cut off"},
		{packed(whole)[:60], "cut off"},
		{whole + "/c\n", "outside of its XML"},
		{"/a\nhello\n", "line 2"},
		{"", "no address"},
		{urlset("https://a.example/", "https://b.example/"), "no address on shop.example"},
	} {
		_, _, err := read(t, c.file)
		if !errors.As(err, new(*sitemap.Error)) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.40q: %v, want %q", c.file, err, c.want)
		}
	}
}

// Whatever characters addresses have, they come out of a sitemap and out of its packed form as they went in.
func TestRoundTrip(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	letters := []rune("abc/&<>'\"茶é-_.")
	var paths, escaped []string
	for i := range 30_000 {
		path := fmt.Sprint("/", i, "-")
		for range random.IntN(30) {
			path += string(letters[random.IntN(len(letters))])
		}
		var text strings.Builder
		_ = xml.EscapeText(&text, []byte("https://shop.example"+path)) // A builder takes all.
		paths, escaped = append(paths, path), append(escaped, text.String())
	}
	slices.Sort(paths)
	selection, _, err := read(t, urlset(escaped...))
	if err != nil {
		t.Fatal(err)
	}
	pages, _ := sitemap.Pages(selection.Targets)
	parts, err := sitemap.Pack(pages)
	if err != nil || len(parts) < 2 {
		t.Fatal(len(parts), err)
	}
	var got []string
	for _, part := range parts {
		some, err := sitemap.Unpack(part)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, some...)
	}
	if !slices.Equal(got, paths) {
		t.Errorf("got %d of %d paths, or others", len(got), len(paths))
	}
}

// Whatever a file has, it is refused in words, or its pages are valid paths.
func FuzzRead(f *testing.F) {
	f.Add(urlset("https://shop.example/%E8%8C%B6", "/a b?c"))
	f.Add(packed("/a\n/%zz%0a\n"))
	f.Fuzz(func(t *testing.T, file string) {
		selection, _, err := read(t, file)
		if err != nil && !errors.As(err, new(*sitemap.Error)) {
			t.Fatal(err)
		}
		pages, _ := sitemap.Pages(selection.Targets)
		for _, page := range pages {
			if !strings.HasPrefix(page, "/") || strings.Contains(page, "\n") || len(page) > sitepath.MaxLength {
				t.Errorf("%q", page)
			}
		}
	})
}

func TestLineEnds(t *testing.T) {
	t.Parallel()
	want, _, err := read(t, "/menu\n/tea\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"/menu\r\n/tea\r\n", "/menu\r/tea\r", "/menu\r\r/tea"} {
		if got, _, err := read(t, file); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v (%v), want %+v", file, got, err, want)
		}
	}
}

// endless repeats a text, and counts the bytes that are read of it.
type endless struct {
	text string
	read int
}

func (e *endless) Read(into []byte) (int, error) {
	for i := range into {
		into[i] = e.text[(e.read+i)%len(e.text)]
	}
	e.read += len(into)
	return len(into), nil
}

func TestBudgetFillingIsRefusedEarly(t *testing.T) {
	t.Parallel()
	files := [][2]string{{"", "\n"}, {"/a\n", " \r\n"}, {"", "/a\n"}, {"<urlset>", "<a/>"}, {"<urlset>", "<a>"}}
	for _, c := range files {
		filling := &endless{text: c[1]}
		_, err := sitemap.Read(t.Context(), io.MultiReader(strings.NewReader(c[0]), filling), &sitemap.List{})
		if !errors.As(err, new(*sitemap.Error)) || filling.read > 8<<20 {
			t.Errorf("%q: %v after %d bytes", c, err, filling.read)
		}
	}
}
