package patterns

import (
	"slices"
	"strings"
)

// staysInServer reports whether a directive of nginx ends the search for a redirect, and has the server answer.
func staysInServer(words []string) bool {
	switch words[0] {
	case "break":
		return true
	case "return":
		return len(words) > 1 && len(words[1]) == len("200") && words[1][0] == '2'
	case "rewrite":
		return len(words) > 2 && !slices.Contains([]string{"permanent", "redirect"}, words[len(words)-1]) &&
			!origin.MatchString(words[2]) && !strings.HasPrefix(words[2], "$scheme")
	}
	return false
}

// NginxException returns the exception that a directive in some blocks within a server is, if it is one.
func NginxException(blocks [][]string, words []string) (e Exception, isException bool) {
	if len(blocks) > 0 && blocks[0][0] == "map" {
		return NginxEntryException(blocks[0][min(1, len(blocks[0])-1)], words)
	}
	if !staysInServer(words) {
		return e, false
	}
	var r nginxRule
	for _, block := range blocks {
		if !e.doubt(r.enter(block)) {
			return e, false
		}
	}
	if words[0] == "rewrite" {
		r.require(pathTest(words[1], false))
	}
	e.Rule, e.isForStage = r.Rule, words[0] == "break"
	return e, true
}

// NginxEntryException returns the exception that an entry of a map is, if its value is one that if takes for false.
func NginxEntryException(variable string, words []string) (e Exception, isException bool) {
	if len(words) != 2 || words[1] != "" && words[1] != "0" {
		return e, false
	}
	rule, err := NginxEntry(variable, []string{words[0], "/"})
	return Exception{Rule: rule, IsIdle: true}, err == nil
}
