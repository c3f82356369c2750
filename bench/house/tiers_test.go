package house_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// starts are the calls that start a node or a process, or open a port. The name of a test that
// reaches one must begin with TestCluster, so that it runs in the tier where it has the machine
// to itself. Package control/lib/pipe has a network without ports.
var starts = append([]string{
	"exec.Command", "exec.CommandContext",
	"net.Listen", "net.ListenUnixgram", "tls.Listen", "httptest.NewServer", "httptest.NewTLSServer", "httptest.NewUnstartedServer",
}, ownStarts...)

// ownStarts are those of starts that belong to the project.
var ownStarts = []string{"control.Open", "raftstore.Open", "edge.Open"}

// exempt are the folders whose unit tests start only git and the go command, to list files and
// packages.
var exempt = []string{"bench/house"}

func TestTiers(t *testing.T) {
	t.Parallel()
	folders := map[string][]*ast.File{}
	root := filepath.Join("..", "..")
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != root && (d.Name()[0] == '.' || d.Name() == "testdata" || d.Name() == "node_modules"):
			return filepath.SkipDir
		case !strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		folder := strings.TrimPrefix(filepath.ToSlash(filepath.Dir(path)), "../../")
		folders[folder] = append(folders[folder], file)
		return err
	})
	if err != nil || len(folders) < 100 {
		t.Fatalf("%d folders with tests: %v", len(folders), err)
	}
	for _, folder := range slices.Sorted(maps.Keys(folders)) {
		if slices.Contains(exempt, folder) {
			continue
		}
		for test, way := range misplaced(folders[folder]) {
			t.Errorf("%s: %s starts nodes or processes or opens a port, through %s: call it TestCluster…", folder, test, way)
		}
	}

	// Calls are recognized by name, so a function that was renamed would go unnoticed.
	called := map[string]bool{}
	for _, files := range folders {
		for _, file := range files {
			for _, name := range callsIn(file) {
				called[name] = true
			}
		}
	}
	for _, start := range ownStarts {
		if !called[start] {
			t.Errorf("no test calls %s: correct its name in ownStarts", start)
		}
	}
}

// misplaced returns the unit tests of a folder that reach one of starts, each with its chain of
// calls. Functions and methods with the same name are not distinguished.
func misplaced(files []*ast.File) map[string]string {
	calls := map[string][]string{}
	for _, file := range files {
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Body != nil {
				calls[f.Name.Name] = append(calls[f.Name.Name], callsIn(f.Body)...)
			}
		}
	}
	found := map[string]string{}
	for name := range calls {
		unit := strings.HasPrefix(name, "Test") && name != "TestMain" &&
			!slices.ContainsFunc([]string{"TestCluster", "TestBudget", "TestBrowser"}, func(tier string) bool { return strings.HasPrefix(name, tier) })
		if way := wayToStart(calls, name, map[string]bool{}); unit && way != "" {
			found[name] = way
		}
	}
	return found
}

// callsIn returns the names of the functions that a body calls; those of packages and methods
// also with their qualifier.
func callsIn(body ast.Node) (names []string) {
	ast.Inspect(body, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		switch f := call.Fun.(type) {
		case *ast.Ident:
			names = append(names, f.Name)
		case *ast.SelectorExpr:
			names = append(names, f.Sel.Name)
			if of, ok := f.X.(*ast.Ident); ok {
				names = append(names, of.Name+"."+f.Sel.Name)
			}
		}
		return true
	})
	return names
}

func wayToStart(calls map[string][]string, from string, seen map[string]bool) string {
	seen[from] = true
	for _, to := range calls[from] {
		if slices.Contains(starts, to) {
			return to
		}
		if _, ours := calls[to]; ours && !seen[to] {
			if way := wayToStart(calls, to, seen); way != "" {
				return to + ", " + way
			}
		}
	}
	return ""
}
