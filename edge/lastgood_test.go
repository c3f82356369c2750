package edge_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/protocol/feed/feedpb"
)

// Filters that could not be saved are saved when the same chain is received
// again.
func TestLastGoodSaveIsRetried(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	file := filepath.Join(server.Dir(), "filters.json")
	obstacle := file + ".part"
	check(t, os.Mkdir(obstacle, 0o700))
	check(t, os.WriteFile(filepath.Join(obstacle, "x"), nil, 0o600))
	module := compile(t, "let", passAll)
	chain := &feedpb.Chain{Bindings: []*feedpb.Binding{binding("let", 1, module)}}
	putChain(t, server, chain, module)
	if _, err := os.Stat(file); err == nil {
		t.Fatal("saved through an obstacle")
	}
	check(t, os.RemoveAll(obstacle))
	putChain(t, server, chain)
	kept, err := os.ReadFile(file)
	check(t, err)
	if !strings.Contains(string(kept), `"let"`) {
		t.Errorf("kept %s", kept)
	}
}
