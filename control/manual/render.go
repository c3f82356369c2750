package manual

import (
	"bytes"
	_ "embed" // for the layout
	"fmt"
	"html/template"
	"path"
	"strings"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
)

// folder is where the pages are in the repository; their links to other files are relative to it.
const folder = "control/manual"

//go:embed layout.html
var layoutText string

var layout = template.Must(template.New("layout").Parse(layoutText))

// page is what the layout shows.
type page struct {
	Chinese  bool
	Title    string
	Sections []section
	Body     template.HTML
}

// section is an entry in a page's table of contents.
type section struct{ Title, Anchor string }

// render returns the HTML document for a page's Markdown. Raw HTML and links that run scripts are left out.
func render(name string, source []byte) ([]byte, error) {
	shown := page{Chinese: strings.HasSuffix(name, ".zh")}
	markdown := newMarkdown(shown.Chinese)
	tree := markdown.Parser().Parse(text.NewReader(source))

	shown.Title, shown.Sections = anchorHeadings(tree, source)
	for _, link := range descendants[*ast.Link](tree) {
		relink(link, source)
	}

	var body, document bytes.Buffer
	if err := markdown.Renderer().Render(&body, source, tree); err != nil {
		return nil, fmt.Errorf("render %s: %w", name, err)
	}
	shown.Body = template.HTML(body.String())
	if err := layout.Execute(&document, shown); err != nil {
		return nil, fmt.Errorf("lay out %s: %w", name, err)
	}
	return document.Bytes(), nil
}

func newMarkdown(chinese bool) goldmark.Markdown {
	// The console's content security policy forbids the attribute style.
	tables := extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))
	if !chinese {
		return goldmark.New(goldmark.WithExtensions(tables))
	}
	// In Chinese a line break is not a space. In English this rule would take away the space after a comma.
	breaks := extension.NewCJK(extension.WithEastAsianLineBreaks(extension.EastAsianLineBreaksCSS3Draft))
	return goldmark.New(goldmark.WithExtensions(tables, breaks))
}

// anchorHeadings gives each heading its anchor, and returns the page's title and its main sections.
func anchorHeadings(tree ast.Node, source []byte) (title string, sections []section) {
	uses := map[string]int{}
	for _, heading := range descendants[*ast.Heading](tree) {
		words := textOf(heading, source)
		anchor := anchorOf(words)
		earlier := uses[anchor]
		uses[anchor]++
		if earlier > 0 {
			anchor = fmt.Sprintf("%s-%d", anchor, earlier)
		}
		heading.SetAttributeString("id", []byte(anchor))

		switch heading.Level {
		case 1:
			title = words
		case 2:
			sections = append(sections, section{Title: words, Anchor: anchor})
		}
	}
	return title, sections
}

// anchorOf returns the anchor that GitHub gives the first heading with these words.
func anchorOf(words string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case unicode.IsLetter(r) || unicode.IsDigit(r) || r == '-' || r == '_':
			return unicode.ToLower(r)
		}
		return -1
	}, words)
}

// relink makes a link that was written for the repository work in the program.
func relink(link *ast.Link, source []byte) {
	file, anchor, hasAnchor := strings.Cut(string(link.Destination), "#")
	if file == "" || strings.Contains(file, ":") { // on this page, or on another site
		return
	}
	name, isMarkdown := strings.CutSuffix(file, ".md")
	if !isMarkdown || strings.Contains(name, "/") {
		replaceByPath(link, path.Join(folder, file), source)
		return
	}
	address := root + "/" + name
	if hasAnchor {
		address += "#" + anchor
	}
	link.Destination = []byte(address)
}

// replaceByPath replaces a link to a file of the source, which a node does not have, by its words and the file's path.
func replaceByPath(link *ast.Link, file string, source []byte) {
	parent := link.Parent()
	if textOf(link, source) != file {
		link.AppendChild(link, ast.NewString([]byte(" ("+file+")")))
	}
	for link.HasChildren() {
		parent.InsertBefore(parent, link, link.FirstChild())
	}
	parent.RemoveChild(parent, link)
}

// textOf returns the words in a node, without their markup.
func textOf(node ast.Node, source []byte) string {
	var words strings.Builder
	for _, part := range descendants[*ast.Text](node) {
		words.Write(part.Value(source))
	}
	return words.String()
}

// descendants returns the nodes of one type below a node, in the order of the text.
func descendants[T ast.Node](node ast.Node) []T {
	var found []T
	for child := node.FirstChild(); child != nil; child = child.NextSibling() {
		if match, ok := child.(T); ok {
			found = append(found, match)
		}
		found = append(found, descendants[T](child)...)
	}
	return found
}
