package configfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
)

// Dir is the folder with the configuration of a machine's daemons.
const Dir = "/etc/suodi/"

// Rule explains the precedence of settings in the programs' help.
const Rule = "The command line takes precedence over the environment, the environment over the file, and the file over the defaults."

// Settings has all sources of a daemon's settings. [Settings.Read] applies them
// with the precedence of Rule.
type Settings struct {
	// Path is the file named on the command line, if Named. Otherwise the file is the
	// one named in the environment, or Usual, if it exists. An empty Path means no
	// file.
	Path  string
	Named bool
	Usual string
	// Keys are the keys of the file. Their environment variables begin with
	// Prefix, as SUODI_LOG_LEVEL for log-level.
	Keys   []string
	Prefix string
	Getenv func(string) string
	// OwnVariable are keys whose environment variables the caller handles.
	OwnVariable []string
	// AllowEmpty ignores keys without a value, which are otherwise errors.
	AllowEmpty bool
	// Given reports whether a key is set on the command line.
	Given func(key string) bool
}

// Variable returns the name of a key's environment variable.
func (s Settings) Variable(key string) string {
	return s.Prefix + strings.ToUpper(strings.ReplaceAll(key, "-", "_"))
}

// File returns the path of the file to read; empty: none.
func (s Settings) File() string {
	if s.Named {
		return s.Path
	}
	if named := s.Getenv(s.Variable("config")); named != "" {
		return named
	}
	if _, err := os.Stat(s.Usual); errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	return s.Usual
}

// Read calls set with every value that is not given on the command line: first those of
// the file, then those of the environment. All mistakes are returned as one error, each
// with its line or variable.
func (s Settings) Read(set func(key, value string) error) error {
	var errs []error
	if path := s.File(); path != "" {
		err := File{Path: path, Keys: s.Keys, AllowEmpty: s.AllowEmpty}.Read(func(key, value string) error {
			if s.Given(key) {
				return nil
			}
			return set(key, value)
		})
		if errors.Is(err, fs.ErrPermission) && !s.Named {
			err = fmt.Errorf("%w; run this as a user who can read it, or set --config '' to use no file", err)
		}
		errs = append(errs, err)
	}
	for _, key := range s.Keys {
		value := s.Getenv(s.Variable(key))
		if value == "" || s.Given(key) || slices.Contains(s.OwnVariable, key) {
			continue
		}
		if err := set(key, value); err != nil {
			errs = append(errs, fmt.Errorf("environment variable %s: %w", s.Variable(key), err))
		}
	}
	return errors.Join(errs...)
}
