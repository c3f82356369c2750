package exchange

import (
	"cmp"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"suodi/control/feature/transfer/patterns"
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

// readRedirection returns a row of Redirection that is in use, and what kind of action it has.
func (r *Reader) readRedirection(text string) (row patterns.Redirection, action string, isUsed bool) {
	values := appendFields(nil, text, r.options.Delimiter)
	cells := map[string]string{}
	for i, c := range r.columns[:min(len(r.columns), len(values))] {
		cells[normalName(c.name)] = strings.TrimSpace(values[i])
	}
	row = patterns.Redirection{Source: cells["source"], Target: cells["target"]}
	row.IsRegex, _ = truth(strings.ToLower(cells["regex"]))
	row.Status, _ = strconv.Atoi(cmp.Or(cells["code"], "301")) // What is not a number is not a status either.
	state, isKnown := stateOf(cells["status"])
	isActive := cells["status"] == "" || isKnown && state == link.StateActive
	return row, strings.ToLower(cells["type"]), isActive && (row.IsRegex || isPath(row.Source))
}

// translateRedirection translates the rows that are no links: patterns, and errors such as 410.
func (r *Reader) translateRedirection(text string) (patterns.Rule, error) {
	row, action, isUsed := r.readRedirection(text)
	isError := row.Status >= http.StatusBadRequest && (action == "error" || action == "url" || action == "")
	isPattern := row.IsRegex && (action == "url" || action == "") && row.Target != "/unknown"
	if !isUsed || !isError && !isPattern {
		return patterns.Rule{}, patterns.ErrNotRedirect
	}
	return row.Rule()
}
