// Package configfile reads and edits the configuration files of our programs: YAML with
// a line for each flag, as in "api: 127.0.0.1:7070". The program's flags define the
// keys, so that file and command line take the same values.
package configfile

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"suodi/control/protocol/link"
)

// File is a configuration file.
type File struct {
	Path string
	Keys []string // allowed keys
	// AnyKey allows other keys, too.
	AnyKey bool
	// AllowEmpty ignores keys without a value, which are otherwise errors.
	AllowEmpty bool
}

// Read calls set for every key of the file that has a value. Lists are joined with
// commas, as in flags. All mistakes are returned as one error, each with file and line.
func (f File) Read(set func(key, value string) error) error {
	data, err := os.ReadFile(f.Path)
	if err != nil {
		return fmt.Errorf("configuration: %w", err)
	}
	return f.parse(data, set)
}

// parse is Read for the file's text.
func (f File) parse(data []byte, set func(key, value string) error) error {
	path := f.Path
	root, err := parse(data)
	switch {
	case err != nil:
		return fmt.Errorf("%s is not valid YAML: %s", path, strings.TrimPrefix(err.Error(), "yaml: "))
	case root == nil:
		return nil // an empty file
	case root.Kind != yaml.MappingNode:
		return fmt.Errorf("%s:%d: expected a line like `KEY: VALUE`", path, root.Line)
	}
	var errs []error
	seen := map[string]bool{}
	for i := 0; i < len(root.Content); i += 2 {
		key, value := root.Content[i], root.Content[i+1]
		if err := f.entry(key.Value, value, seen, set); err != nil {
			errs = append(errs, fmt.Errorf("%s:%d: %w", path, value.Line, err))
		}
	}
	return errors.Join(errs...)
}

// parse returns the root node of a YAML text, nil if it is empty.
func parse(data []byte) (*yaml.Node, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(data, &document); err != nil || len(document.Content) == 0 {
		return nil, err
	}
	return document.Content[0], nil
}

// entry sets one key.
func (f File) entry(key string, value *yaml.Node, seen map[string]bool, set func(key, value string) error) error {
	text, ok := textOf(value)
	switch {
	case !f.AnyKey && !slices.Contains(f.Keys, key):
		return fmt.Errorf("unknown key %s; %s", key, hint(key, f.Keys))
	case seen[key]:
		return fmt.Errorf("%s is set twice; keep one", key)
	case !ok && f.AllowEmpty && value.Tag == "!!null":
		return nil
	case !ok:
		return fmt.Errorf("%s has no value; set one or remove the line", key)
	}
	seen[key] = true
	return set(key, text)
}

// textOf returns a value in the form of a flag; false if there is none.
func textOf(value *yaml.Node) (string, bool) {
	switch value.Kind {
	case yaml.ScalarNode:
		return value.Value, value.Tag != "!!null"
	case yaml.SequenceNode:
		var entries []string
		for _, one := range value.Content {
			text, ok := textOf(one)
			if !ok {
				return "", false
			}
			entries = append(entries, text)
		}
		return strings.Join(entries, ","), true
	case yaml.AliasNode:
		return textOf(value.Alias)
	}
	return "", false
}

func hint(key string, keys []string) string {
	if near := link.Nearest(key, keys); near != "" {
		return "did you mean " + near + "?"
	}
	return "choose from " + strings.Join(keys, ", ")
}
