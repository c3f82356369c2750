package configfile

import (
	"fmt"
	"io"
	"strings"

	"gopkg.in/yaml.v3"
)

// Key is a key of a configuration file with its value and help.
type Key struct {
	Name, Help string
	Value      string
	Given      bool // Value is set; otherwise it is the default, written as a comment
}

// exampleWidth is the greatest length of comment lines in an example, in bytes.
const exampleWidth = 96

// WriteExample writes a configuration file that explains every key. title names the
// program.
func WriteExample(w io.Writer, title string, keys []Key) error {
	var b strings.Builder
	comment(&b, title+" "+Rule+" Lines that begin with # and a key show the key's default.")
	for _, k := range keys {
		b.WriteByte('\n')
		comment(&b, strings.ReplaceAll(k.Help, "`", ""))
		if !k.Given {
			b.WriteByte('#')
		}
		b.WriteString(line(k.Name, k.Value))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// line returns a key and its value as YAML, quoted if YAML would change the value.
func line(key, value string) string {
	plain := key + ": " + value + "\n"
	var read yaml.Node
	if yaml.Unmarshal([]byte(plain), &read) == nil && len(read.Content) == 1 && len(read.Content[0].Content) == 2 {
		if text, ok := textOf(read.Content[0].Content[1]); ok && text == value {
			return plain
		}
	}
	return fmt.Sprintf("%s: %q\n", key, value)
}

// comment writes a text as comment lines.
func comment(b *strings.Builder, text string) {
	width := 0
	for _, word := range strings.Fields(text) {
		switch {
		case width == 0:
			b.WriteString("# ")
		case width+1+len(word) > exampleWidth:
			b.WriteString("\n# ")
			width = 0
		default:
			b.WriteByte(' ')
		}
		b.WriteString(word)
		width += 1 + len(word)
	}
	b.WriteByte('\n')
}
