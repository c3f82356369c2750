package house_test

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// manualAddress matches the address of a page of the manual, or the path of its file, with the page and the anchor.
var manualAddress = regexp.MustCompile(`/manual\b(?:/([a-z][a-z-]*(?:\.zh)?)(?:\.md)?(?:#([\pL\d_-]+))?)?`)

// TestManualAddresses checks that the pages and headings exist to which the console, messages, alerts, comments and
// packages point.
func TestManualAddresses(t *testing.T) {
	t.Parallel()
	const top = "../.."
	found := map[string]int{} // by the extension of the file that points
	for _, file := range pointingFiles(t, top) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, address := range manualAddress.FindAllStringSubmatch(string(text), -1) {
			found[filepath.Ext(file)]++
			page := filepath.Join(top, "control/manual", cmp.Or(address[1], "index")+".md")
			anchor := address[2]
			if _, err := os.Stat(page); err != nil {
				t.Errorf("%s points to %s, but there is no such page", file, address[0])
			} else if anchor != "" && !slices.Contains(anchors(t, page), anchor) {
				t.Errorf("%s points to %s, but there is no such heading", file, address[0])
			}
		}
	}
	if found[".go"] < 6 || found[".svelte"]+found[".ts"] < 3 {
		t.Errorf("too few addresses of the manual were found: %v", found)
	}
}

// pointingFiles returns the sources that may point to the manual. Tests are left out, because they ask for pages that do
// not exist, and Markdown, which TestDocumentLinks checks.
func pointingFiles(t *testing.T, top string) []string {
	t.Helper()
	extensions := []string{".go", ".svelte", ".ts", ".tsv", ".yaml", ".service", ".html"}
	var files []string
	err := filepath.WalkDir(top, func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := entry.Name()
		if entry.IsDir() && (isHidden(name) || name == "node_modules" || strings.HasSuffix(file, "control/manual")) {
			return filepath.SkipDir
		}
		if slices.Contains(extensions, filepath.Ext(name)) && !strings.HasSuffix(name, "_test.go") {
			files = append(files, file)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}
