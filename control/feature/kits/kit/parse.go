package kit

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"gopkg.in/yaml.v3"

	"suodi/control/lib/shape"
	"suodi/control/protocol/link"
)

// Limits of a file, checked before it is decoded.
const (
	// maxMarks is the number of signs that can begin a value. Parsing takes 400 bytes for each.
	maxMarks = 200_000
	// maxNodes is the number of names and values, with every alias written out.
	maxNodes = 200_000
	// maxFields is the number of fields of one thing. Package yaml compares each with every other.
	maxFields = 200
	// maxMistakes is how many mistakes an error lists.
	maxMistakes = 20
)

var unknownField = regexp.MustCompile(`field (\S+) not found in type \S+`)

// parse parses a file, unless decoding it would take too much memory or time.
func parse(file []byte) (*yaml.Node, error) {
	marks := 0
	for _, mark := range []string{",", ":", "[", "{", "?", "- ", "-\t", "-\n", "-\r", "\u0085", "\u2028", "\u2029", "-\x00"} {
		marks += bytes.Count(file, []byte(mark))
	}
	if marks > maxMarks {
		return nil, tooMuch()
	}
	root := &yaml.Node{}
	if err := yaml.Unmarshal(file, root); err != nil {
		return nil, unreadable(err)
	}
	nodes := 0
	return root, measure(root, 0, &nodes)
}

// measure adds a node and those within it to nodes, and checks the limits.
func measure(node *yaml.Node, depth int, nodes *int) error {
	*nodes++
	if *nodes > maxNodes || depth > shape.MaxDepth {
		return tooMuch()
	}
	if node.Kind == yaml.AliasNode {
		return measure(node.Alias, depth+1, nodes)
	}
	if node.Kind == yaml.MappingNode {
		if err := checkFields(node); err != nil {
			return err
		}
	}
	for _, inner := range node.Content {
		if err := measure(inner, depth+1, nodes); err != nil {
			return err
		}
	}
	return nil
}

// checkFields refuses too many fields, and one that is there twice: package yaml would report every
// pair of them.
func checkFields(mapping *yaml.Node) error {
	if len(mapping.Content) > 2*maxFields {
		return tooMuch()
	}
	lines := map[string]int{}
	for i := 0; i < len(mapping.Content); i += 2 {
		key := mapping.Content[i]
		if line, twice := lines[key.Value]; twice {
			return unreadable(fmt.Errorf("line %d: mapping key %.80q already defined at line %d", key.Line, key.Value, line))
		}
		lines[key.Value] = key.Line
	}
	return nil
}

func tooMuch() error {
	return link.Refuse("file", "", "cannot be read: it has too many values or fields, or is nested too deeply",
		"split it into several templates")
}

// unreadable returns the error for a file that package yaml cannot decode.
func unreadable(err error) error {
	var wrong *yaml.TypeError
	if errors.As(err, &wrong) {
		wrong.Errors = wrong.Errors[:min(len(wrong.Errors), maxMistakes)]
	}
	why := unknownField.ReplaceAllString(strings.TrimPrefix(err.Error(), "yaml: "), "templates have no field $1")
	why = strings.Join(strings.Fields(why), " ")
	return link.Refuse("file", "", "cannot be read: "+why, "export the template again, or correct that line")
}
