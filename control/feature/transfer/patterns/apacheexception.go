package patterns

import (
	"errors"
	"slices"
	"strings"
)

// errEnclosed is the doubt about a rewrite that depends on more than its conditions.
var errEnclosed = errors.New("depends on the section around it, or on the rule before it; write the rule by hand")

// Exceptions returns one exception for each way to meet the conditions, if the rewrite keeps visits from later ones
// without redirecting or refusing them. It does not keep them from Redirect and RedirectMatch.
func (w Rewrite) Exceptions() (exceptions []Exception) {
	if len(w.Arguments) < 2 {
		return nil
	}
	f, to := flagsOf(w.Arguments[2:]), w.Arguments[1]
	stops := f.has("L") || f.has("PT") || f.has("PASSTHROUGH")
	if !f.has("P") && (rewriteStatus(f, to) != 0 || to == "-" && !stops) {
		return nil
	}
	ways, tooMany := w.ways()
	if tooMany != nil {
		ways = [][][]string{nil}
	}
	for _, conditions := range ways {
		e := Exception{Rule: w.pattern(), Doubt: tooMany, IsIdle: to == "-", isForStage: true}
		if w.IsEnclosed {
			e.Doubt = errEnclosed
		}
		cannotHold := func(condition []string) bool { return !e.doubt(e.addCondition(condition)) }
		if !slices.ContainsFunc(conditions, cannotHold) {
			e.Remarks = w.fileRemarks()
			exceptions = append(exceptions, e)
		}
	}
	return exceptions
}

// fileVariables are the ways to write the file that a path stands for.
var fileVariables = []string{
	"%{REQUEST_FILENAME}", "%{SCRIPT_FILENAME}", "%{DOCUMENT_ROOT}%{REQUEST_URI}", "%{DOCUMENT_ROOT}/%{REQUEST_URI}",
}

// fileTestOf returns the letter by which a condition tests the file at the path, such as f; "" for other conditions.
func fileTestOf(condition []string) string {
	if len(condition) < 2 || !slices.Contains(fileVariables, strings.ToUpper(condition[0])) {
		return ""
	}
	switch comparison := strings.TrimPrefix(condition[1], "!"); comparison {
	case "-f", "-s", "-d", "-l":
		return comparison[1:]
	}
	return ""
}

// SparesAllPages is the remark on a rule that has asked for a folder, not for a file.
const SparesAllPages = "leaves alone every page that the origin has; the old server left alone only folders"

// fileRemarks says how the conditions on files differ from asking the origin.
func (w Rewrite) fileRemarks() []string {
	var letters string
	for _, condition := range w.Conditions {
		letters += fileTestOf(condition)
	}
	if letters == "" || strings.ContainsAny(letters, "fs") {
		return nil
	}
	return []string{SparesAllPages}
}
