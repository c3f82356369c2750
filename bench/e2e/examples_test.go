package e2e_test

import (
	"context"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"suodi/control/feature/transfer/exchange"
)

// example matches a line of a block of code that runs suodi, and has its command.
var example = regexp.MustCompile(`^\s*(?:\$ )?(?:bin/)?(suodi [a-z].*?)(?:\s+#\s.*)?$`)

// examplesIn returns the commands in a page's blocks of code that begin with suodi, each on one line.
func examplesIn(page string) (commands []string) {
	joined := regexp.MustCompile(`\s*\\\n\s*`).ReplaceAllString(page, " ")
	isCode := false
	for line := range strings.SplitSeq(joined, "\n") {
		if strings.HasPrefix(strings.TrimSpace(line), "```") {
			isCode = !isCode
		}
		if found := example.FindStringSubmatch(line); isCode && found != nil {
			commands = append(commands, found[1])
		}
	}
	return commands
}

// examplesByPage returns the examples of the READMEs and of all pages of the manual that have any.
func examplesByPage(t *testing.T) map[string][]string {
	t.Helper()
	top := os.DirFS("../..")
	pages, err := fs.Glob(top, "README*.md")
	must(t, err)
	must(t, fs.WalkDir(top, "control/manual", func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".md") {
			pages = append(pages, path)
		}
		return err
	}))
	all := map[string][]string{}
	for _, page := range pages {
		text, err := fs.ReadFile(top, page)
		must(t, err)
		if commands := examplesIn(string(text)); len(commands) > 0 {
			all[strings.TrimPrefix(page, "control/manual/")] = commands
		}
	}
	return all
}

// entriesFor returns the entries of a table whose keys a command begins with, in the order of these.
func entriesFor(table map[string]string, command string) (entries []string) {
	for _, beginning := range slices.Sorted(maps.Keys(table)) {
		if strings.HasPrefix(command, beginning) {
			entries = append(entries, table[beginning])
		}
	}
	return entries
}

// The tables about examples must not outlive them.
func TestTablesOfExamplesAreUsed(t *testing.T) {
	t.Parallel()
	commands := slices.Concat(slices.Collect(maps.Values(examplesByPage(t)))...)
	if len(commands) < 100 {
		t.Errorf("only %d examples were found", len(commands))
	}
	for _, table := range []map[string]string{notRun, preparations, failures} {
		for beginning := range table {
			begins := func(command string) bool { return strings.HasPrefix(command, beginning) }
			if !slices.ContainsFunc(commands, begins) {
				t.Errorf("no example begins with %q any more; take it out of examplesetting_test.go", beginning)
			}
		}
	}
}

// TestClusterExamples runs each page's examples on a cluster of its own. Afterwards every list and export must work.
func TestClusterExamples(t *testing.T) {
	t.Parallel()
	for page, commands := range examplesByPage(t) {
		cannotRun := func(command string) bool { return len(entriesFor(notRun, command)) > 0 }
		commands = slices.DeleteFunc(commands, cannotRun)
		if len(commands) == 0 {
			continue
		}
		t.Run(page, func(t *testing.T) {
			t.Parallel()
			s := newSetting(t)
			for _, command := range commands {
				s.runExample(command)
			}
			s.listWithCommands(commands)
			s.listAndExport()
		})
	}
}

// shell runs a script in the reader's folder, and returns what it has printed.
func (s *setting) shell(script string) (string, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", s.here.Replace(script))
	cmd.Dir = s.folder
	cmd.Env = slices.Concat(os.Environ(), s.env, []string{
		"SUODI_ADDR=" + s.api, "SUODI_TOKEN=" + token,
		"PATH=" + filepath.Dir(plainProgram(s.t, "suodi")) + ":" + os.Getenv("PATH"),
	})
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (s *setting) runExample(command string) {
	s.t.Helper()
	var prepared string
	for _, script := range entriesFor(preparations, command) {
		if !s.prepared[script] {
			s.prepared[script] = true
			out, _ := s.shell(script) // An earlier example may have made the same things.
			prepared += "$ " + script + "\n" + out
		}
	}
	out, err := s.shell(command)
	failure := strings.Join(entriesFor(failures, command), "")
	if (err != nil) != (failure != "") || !strings.Contains(out, failure) {
		s.t.Errorf("%s$ %s\n%s%v\nIf it needs something or cannot run here, say so in examplesetting_test.go.",
			prepared, command, out, err)
	}
}

// listWithCommands runs the list of links, the export, and the lists of what some commands are about.
func (s *setting) listWithCommands(commands []string) {
	s.t.Helper()
	groups := map[string]bool{"link": true}
	for _, command := range commands {
		groups[strings.Fields(command)[1]] = true
	}
	script := "set -e; suodi export"
	for group := range groups {
		script += "\nif suodi " + group + " --help | grep -q '^  list '; then suodi " + group + " list; fi"
	}
	if out, err := s.shell(script); err != nil {
		s.t.Errorf("$ %s\n%s%v", script, out, err)
	}
}

// listAndExport calls every operation that lists or exports something and needs no parameters.
func (s *setting) listAndExport() {
	s.t.Helper()
	var description struct {
		Paths map[string]struct {
			Get struct {
				OperationID string
				Parameters  []struct{ Required bool }
			}
		}
	}
	s.want(http.StatusOK, s.call(http.MethodGet, "/openapi.json", nil, &description))
	paths := []string{"/v1/links?chained=true", "/v1/links?sort=clicks"}
	for _, format := range exchange.Written() {
		paths = append(paths, "/v1/exports?format="+string(format))
	}
	for path, item := range description.Paths {
		verb, _, _ := strings.Cut(item.Get.OperationID, "-")
		isRequired := func(p struct{ Required bool }) bool { return p.Required }
		needsMore := slices.ContainsFunc(item.Get.Parameters, isRequired)
		if (verb == "list" || verb == "export") && !needsMore {
			paths = append(paths, path)
		}
	}
	for _, path := range paths {
		if r := s.call(http.MethodGet, path, nil, nil); r.status != http.StatusOK || r.err != nil {
			s.t.Errorf("afterwards GET %s: %d %.300s %v", path, r.status, r.body, r.err)
		}
	}
}
