package house_test

import (
	"bufio"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// thirdParty matches names of third-party, built or minified files.
var thirdParty = regexp.MustCompile(`(^|/)(vendor|node_modules|third_party|bower_components)/|\.min\.(js|css)$|\.bundle\.js$`)

// maxSourceLine is longer than any hand-written line, in bytes.
const maxSourceLine = 1000

// TestNoThirdPartyFiles checks that no third-party, built or minified code is committed, which
// nobody can review: dependencies are pinned and downloaded.
func TestNoThirdPartyFiles(t *testing.T) {
	t.Parallel()
	list := exec.Command("git", "ls-files", "-z")
	list.Dir = "../.."
	out, err := list.Output()
	if err != nil {
		t.Skip("this is not a Git clone, so committed files are unknown")
	}
	checked := 0
	for name := range strings.SplitSeq(strings.TrimRight(string(out), "\x00"), "\x00") {
		if thirdParty.MatchString(name) {
			t.Errorf("%s is third-party code: download it when building", name)
		}
		if !slices.Contains([]string{".js", ".mjs", ".css", ".svelte", ".html"}, filepath.Ext(name)) {
			continue
		}
		data, err := os.ReadFile(filepath.Join("../..", name))
		if err != nil {
			continue // deleted and not committed yet
		}
		checked++
		lines := bufio.NewScanner(bytes.NewReader(data))
		for lines.Scan() {
			if len(lines.Bytes()) > maxSourceLine {
				t.Errorf("%s has lines that were not written by hand: commit its source", name)
				break
			}
		}
		if lines.Err() != nil {
			t.Errorf("%s: %v", name, lines.Err())
		}
	}
	if checked < 100 {
		t.Errorf("only %d scripts, styles and pages were checked", checked)
	}
}
