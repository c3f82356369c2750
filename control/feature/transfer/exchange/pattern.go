package exchange

import (
	"regexp"
	"strings"
)

// literal matches a regular expression for a single path.
var literal = regexp.MustCompile(`^\^/?((?:[^\\.*+?()\[\]{}|^$]|\\[^a-zA-Z0-9])+)(?:/\?)?\$$`)

// Regular expressions for all paths below one, or all paths, for those that begin with some letters or
// have them, and for destinations that end in the requested path.
var (
	below    = regexp.MustCompile(`^\^/?((?:[^\\.*+?()\[\]{}|^$]|\\[^a-zA-Z0-9])*/)?(?:\(\.[*+]\)|\.[*+])\$?$`)
	all      = regexp.MustCompile(`^(?:\^|\^?/?\(?\.[*?+]?\)?\$?)$`)
	opened   = regexp.MustCompile(`^(\^?)((?:[^\\.*+?()\[\]{}|^$]|\\[^a-zA-Z0-9])+)(\(/\.\*\)\?\$|\(\.\*\)\$?|\.\*\$?|)$`)
	pathLast = regexp.MustCompile(`^(\w+://[^/$%]+)/?(?:%\{REQUEST_URI\}|\$request_uri|\$uri)$`)
)

// setPattern sets the slug from a regular expression for a single path, or for all paths
// below one if the destination ends in the rest of the path.
func setPattern(row *Row, pattern string) error {
	to := row.Link.URL
	if root := pathLast.FindStringSubmatch(to); root != nil && all.MatchString(pattern) {
		row.Link.URL, row.Link.Slug = root[1]+"/", "*"
		return nil
	}
	if path := below.FindStringSubmatch(pattern); path != nil && !strings.ContainsAny(strings.ReplaceAll(to, "$1", ""), "$") && !strings.Contains(to, "%{") {
		return setBelow(row, "/"+plainPattern(path[1]), "$1")
	}
	if path := opened.FindStringSubmatch(pattern); path != nil {
		return setOpened(row, path)
	}
	found := literal.FindStringSubmatch(pattern)
	switch {
	case pattern == "^$" || pattern == "^/?$" || pattern == "^/$":
		return errRoot
	case found == nil:
		return errRegex
	case strings.Contains(to, "$") || strings.Contains(to, "%{"):
		return errVariable
	}
	return setRulePath(row, plainPattern(found[1]))
}

const sameLetters = "also matches longer paths that begin with the same letters, which is not carried over"

// setOpened makes the link one for a path and all below it, from what opened has found in a pattern.
func setOpened(row *Row, found []string) error {
	to, follows := strings.CutSuffix(row.Link.URL, "$1")
	path := plainPattern(found[2])
	if found[1] == "" || !strings.HasPrefix(found[3], "(/") && !strings.HasSuffix(path, "/") {
		row.lose("pattern", sameLetters)
	}
	switch {
	case strings.Contains(to, "$") || strings.Contains(to, "%{"):
		return errVariable
	case follows && (!strings.HasPrefix(found[3], "(") || strings.ContainsAny(to, "?#")):
		return errRegex
	case strings.HasSuffix(path, "/"):
		return setBelow(row, path, "$1")
	case follows && strings.HasSuffix(to, "/"):
		row.lose("url", "gets a second slash from what follows the path (/new//page); links add none")
	}
	row.Link.URL, row.Link.Forward.Path, row.Link.Forward.Fixed = to, true, !follows
	return setRulePath(row, path)
}

var escapedMark = regexp.MustCompile(`\\(.)`)

// plainPattern returns the only text that a regular expression matches.
func plainPattern(pattern string) string { return escapedMark.ReplaceAllString(pattern, "$1") }
