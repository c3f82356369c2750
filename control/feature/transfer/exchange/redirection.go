package exchange

import (
	"errors"
	"strings"

	"suodi/control/protocol/link"
)

var errNoRedirect = errors.New("returns an error or nothing instead of redirecting")

// checkRedirection rejects rows of the WordPress plug-in Redirection that links cannot
// represent. Its columns are source, target, regex, code, type, hits, title, status.
func checkRedirection(columns []column, values []string) error {
	for i, c := range columns[:min(len(columns), len(values))] {
		value := strings.ToLower(strings.TrimSpace(values[i]))
		switch normalName(c.name) {
		case "regex":
			switch yes, known := truth(value); {
			case yes:
				return errRegex
			case !known && value != "":
				return link.Refuse(c.name, values[i], "is neither 1 nor 0", "write 1 for a regular expression and 0 for a path")
			}
		case "type":
			if value == "error" || value == "nothing" || value == "pass" || value == "random" {
				return errNoRedirect
			}
		case "target":
			if value == "" || value == "/unknown" {
				return errNoRedirect
			}
		}
	}
	return nil
}
