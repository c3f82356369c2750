package api_test

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"fmt"
	"image"
	"image/png"
	"io"
	"strconv"
	"strings"
	"testing"
)

// The cheapest inputs that fill a limit, for TestBudgetRequestMemory.

// fileSize is the size of the largest files, in bytes: just below the limit of orders and lists.
const fileSize = 31 << 20

// filled returns a text of about a size: a unit, repeated between a start and an end.
func filled(size int, start, unit, end string) string {
	return start + strings.Repeat(unit, (size-len(start)-len(end))/len(unit)) + end
}

// filledWithNumbers is filled with units that differ: # stands for their number.
func filledWithNumbers(size int, start, unit, end string) string {
	var text strings.Builder
	text.WriteString(start)
	for i := int64(0); text.Len()+len(unit)+8+len(end) < size; i++ {
		text.WriteString(strings.ReplaceAll(unit, "#", strconv.FormatInt(i, 36)))
	}
	return text.String() + end
}

// input makes a body when it is needed: together they would take gigabytes.
type input struct {
	name string
	make func() string
}

func repeating(name string, size int, start, unit, end string) input {
	return input{name, func() string { return filled(size, start, unit, end) }}
}

func counting(name string, size int, start, unit, end string) input {
	return input{name, func() string { return filledWithNumbers(size, start, unit, end) }}
}

// jsonInputs returns bodies of a size for an operation with these lists at the top.
func jsonInputs(size int, lists []string) []input {
	inputs := []input{
		counting("unknown keys", size, `{`, `"#":0,`, `"":0}`),
		counting("few unknown keys", 8<<10, `{`, `"#":0,`, `"":0}`),
		repeating("an endless key", size, `{"`, "<", `":0}`),
		repeating("deep nesting", size, `{"a":[`, strings.Repeat("[", 5000)+strings.Repeat("]", 5000)+",", `0]}`),
	}
	for _, list := range lists {
		start := `{"` + list + `":[`
		inputs = append(inputs,
			repeating("empty objects in "+list, size, start, "{},", "{}]}"),
			repeating("fewer objects in "+list, 5000, start, "{},", "{}]}"))
	}
	return inputs
}

// batchInputs stay within the limit of rows.
func batchInputs(size int) []input {
	rows := func(name, start, unit, end string, rowSize int) input {
		return repeating(name, size, `{"links":[`, filled(rowSize, start, unit, end)+",", "{}]}")
	}
	const link = `{"url":"https://example.org/",`
	return []input{
		rows("one row of objects", link+`"routes":[`, "{},", "{}]}", size-100),
		rows("rows of objects", link+`"x":[`, `{"":0},`, "0]}", 900),
		rows("rows of wrong tags", link+`"tags":[`, `"\t",`, `""]}`, 900),
	}
}

func textInputs() []input {
	return []input{
		repeating("commas", fileSize, "order\n", ",", "\n"),
		repeating("commas in the header", fileSize, "order", ",", "\n1\n"),
		repeating("an endless line", fileSize, "order\n", "a", ""),
		repeating("an open quote", fileSize, "order\n\"", "a\n", ""),
		repeating("empty lines", fileSize/4, "order\n", "\n", ""),
		repeating("text that grows in UTF-8", fileSize, "order\n", strings.Repeat("\x80", 5000)+"\n", ""),
		{"a workbook", func() string { return excel("xl/worksheets/sheet1.xml", "<row>", "<c/>", "") }},
	}
}

func listInputs() []input {
	return []input{
		counting("too many entries", fileSize, "", "#.cn\n", ""),
		repeating("a list that looks like JSON", fileSize, `{"a":[`, filled(200, "", "{},", "\n"), "0]}"),
	}
}

// importInputs returns files by their format.
func importInputs() map[string][]input {
	const (
		size   = fileSize
		record = 1<<20 - 100
		link   = `{"url":"https://example.org/",`
		insert = "INSERT INTO yourls_url VALUES "
	)
	lines := func(name, head, start, unit, end string) input {
		return repeating(name, size/4, head, filled(record, start, unit, end)+"\n", "")
	}
	sheet := func(name, part, start, unit, end string) input {
		return input{name, func() string { return excel(part, start, unit, end) }}
	}
	const sheet1, shared = "xl/worksheets/sheet1.xml", "xl/sharedStrings.xml"
	return map[string][]input{
		"ndjson": {
			lines("empty objects", "", link+`"routes":[`, "{},", "{}]}"),
			repeating("deep nesting", size, "[", "[", ""),
			repeating("an endless line", size, `{"url":"`, "a", ""),
		},
		"shlink-json": {
			repeating("commas", size, "{", ",", "}"),
			lines("empty objects", "", `{"shortCode":"a","tags":[`, "{},", "{}]}"),
		},
		"csv": {
			lines("commas", "slug,url\n", "a", ",", "b"),
			lines("tags", "slug,url,tags\n", "a,https://example.org/,", "\x01|", "a"),
			lines("empty objects", "slug,url,more\n", `a,https://example.org/,"{""routes"":[`, "{},", `{}]}"`),
			repeating("commas in the header", size, "slug,url", ",", "\na,b\n"),
			repeating("an open quote", size/4, "slug,url\n\"", "a", ""),
		},
		"yourls-sql": {
			repeating("commas", size, insert+"(", ",", ");"),
			repeating("columns", size/32, "", filled(4000, "INSERT INTO yourls_url (url", ",", ") VALUES ('');"), ""),
		},
		"nginx": {
			repeating("open blocks", size, "", "a {\n", ""),
			repeating("an endless directive", size/4, "return ", "a\n", ";"),
			lines("blocks in one word", "", "", "a{}", ""),
			lines("slashes", "", "rewrite ^", "/a", "$ https://example.org/ permanent;"),
		},
		"htaccess": {
			repeating("open blocks", size, "", "<a>\n", ""),
			repeating("an endless directive", size, "Redirect ", "a\\\n", "a\n"),
			repeating("conditions", size/4, "", "RewriteCond a b\n", "RewriteRule a b\n"),
			lines("an endless pattern", "", "RedirectMatch ^/", "(a|b)", "$ https://example.org/"),
		},
		"caddyfile": {repeating("open blocks", size, "", "a {\n", "")},
		"xlsx": {
			sheet("an endless row", sheet1, "<worksheet><sheetData><row>", "<c><v>1</v></c>", ""),
			sheet("an endless cell", sheet1, "<worksheet><sheetData><row><c><v>", "1", ""),
			sheet("deep nesting", sheet1, "<worksheet>", "<a>", ""),
			sheet("empty texts", shared, "<sst>", "<si/>", "</sst>"),
			sheet("styles", "xl/styles.xml", "<styleSheet><cellXfs>", "<xf/>", "</cellXfs></styleSheet>"),
			{"one text in every cell", func() string {
				return archive(workbookParts(map[string]string{
					shared: filled(500<<10, "<sst><si><t>", "a", "</t></si></sst>"),
					sheet1: filled(200<<10, "<worksheet><sheetData><row>", `<c t="s"><v>0</v></c>`, "</row></sheetData></worksheet>"),
				}))
			}},
			{"an endless cell of OpenDocument", func() string {
				content := filled(size, "<table><table-row><table-cell><p>", `<s c="100"/>`, "")
				return archive(map[string]string{"mimetype": "", "content.xml": content})
			}},
		},
	}
}

// yamlInputs returns files of a size that begin with a head, which ends in the name of a list.
func yamlInputs(size int, head string) []input {
	aliases := head + "\n- &a0 [x, x, x, x, x, x, x, x, x]\n"
	for i := range 12 {
		aliases += fmt.Sprintf("- &a%d [%sx]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d, ", i), 9))
	}
	return []input{
		repeating("commas", size, head+" [", "a,", "a]"),
		repeating("one key", size/8, head+" [{", "a,", "a}]"),
		counting("unknown keys", size/2, head+" []\n", "k#: 0\n", ""),
		repeating("deep nesting", size, head+" ", "[", ""),
		{"aliases", func() string { return aliases }},
	}
}

func kitInputs() (inputs []input) {
	const head = "template: 1\nname: a\ntitle: a\nlinks:"
	slug := strings.Repeat("s", 20_000)
	references := filled(300<<10, head+"\n- slug: "+slug+"\n  title: a", "{{link:a}}", "\n")
	files := append(yamlInputs(900<<10, head), input{"references", func() string { return references }})
	for _, file := range files {
		inputs = append(inputs, input{file.name, func() string { return `{"file":` + quote(file.make()) + `}` }})
	}
	return inputs
}

func pictureInputs(t *testing.T) []input {
	blank := func(side int) func() string {
		return func() string {
			var file strings.Builder
			encoder := png.Encoder{CompressionLevel: png.BestSpeed}
			if err := encoder.Encode(&file, image.NewGray(image.Rect(0, 0, side, side))); err != nil {
				t.Fatal(err)
			}
			return file.String()
		}
	}
	return []input{{"too many pixels", blank(6400)}, repeating("not a picture", 15<<20, "\x89PNG\r\n\x1a\n", "a", "")}
}

// excel returns a workbook with one part of 30 MiB, which is packed into a few KiB.
func excel(part, start, unit, end string) string {
	return archive(workbookParts(map[string]string{part: filled(30<<20, start, unit, end)}))
}

// workbookParts returns the parts of a workbook with one sheet, some of which are replaced.
func workbookParts(parts map[string]string) map[string]string {
	const relationships = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	for name, content := range map[string]string{
		"_rels/.rels":                `<Relationships><Relationship Type="` + relationships + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`,
		"xl/workbook.xml":            `<workbook xmlns:r="` + relationships + `"><sheets><sheet name="a" sheetId="1" r:id="s"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels": `<Relationships><Relationship Id="s" Target="worksheets/sheet1.xml"/></Relationships>`,
		"xl/worksheets/sheet1.xml":   `<worksheet><sheetData><row><c t="s"><v>0</v></c></row></sheetData></worksheet>`,
	} {
		if parts[name] == "" {
			parts[name] = content
		}
	}
	for name, content := range parts {
		space := "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
		if strings.HasSuffix(name, ".rels") {
			space = "http://schemas.openxmlformats.org/package/2006/relationships"
		}
		parts[name] = strings.Replace(content, ">", ` xmlns="`+space+`">`, 1)
	}
	return parts
}

func archive(parts map[string]string) string {
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	w.RegisterCompressor(zip.Deflate, func(to io.Writer) (io.WriteCloser, error) { return flate.NewWriter(to, flate.BestSpeed) })
	for name, content := range parts {
		part, _ := w.Create(name) // writing to memory does not fail
		_, _ = io.WriteString(part, content)
	}
	_ = w.Close()
	return file.String()
}
