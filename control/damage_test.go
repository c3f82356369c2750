package control_test

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control"
	"suodi/control/lib/await"
	"suodi/control/lib/damagetest"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/sealing"
)

// nodeFiles are the kinds of files that a control node writes, each with how often it gets each kind of damage.
// Package raftstore tries its own files much more often.
var nodeFiles = map[string]uint64{
	"node.json": 3, "upgrade.json": 1, "admin-token": 1, "sealing-key": 2,
	"identity/ca.pem": 3, "identity/cert.pem": 3, "identity/key.pem": 3,
	"search/index": 1, "details/*": 1,
	"raft/raft.db": 3, "raft/state/CURRENT": 1, "raft/state/db-*/*.sst": 2, "raft/state/db-*/MANIFEST-*": 1,
	"raft/state/db-*/OPTIONS-*": 1,
}

// questions are asked of a node before and after the damage.
var questions = []string{"/v1/links?limit=100", "/v1/links?q=tea-1", "/v1/links/go.example.com/tea-39", "/v1/domains"}

// soundNode is the data folder of a node that was killed, and what the node knew.
type soundNode struct {
	config  control.Config
	answers []string
	key     sealing.ID
}

// Whatever happens to one of a node's files, its answers are right, or it refuses to run and names the file.
func TestClusterDamagedFiles(t *testing.T) {
	t.Parallel()
	sound := newSoundNode(t)
	checkAllFilesAreListed(t, sound.config.Dir)
	for pattern, times := range nodeFiles {
		t.Run(strings.ReplaceAll(pattern, "/", " "), func(t *testing.T) {
			t.Parallel()
			for _, kind := range damagetest.Kinds() {
				for seed := range times {
					sound.tryDamage(t, pattern, kind, rand.New(rand.NewPCG(seed, uint64(len(pattern)))))
				}
			}
		})
	}
}

// newSoundNode runs a node until it has half of its links in its state, and the others only in its log.
func newSoundNode(t *testing.T) *soundNode {
	t.Helper()
	c := newCluster(t, 1, true)
	dir, key := c.configs[0].Dir, sealing.NewKey()
	for i := range 40 {
		c.create(0, fmt.Sprintf("tea-%d", i))
		if i != 20 {
			continue
		}
		c.ask(0, "GET", "/v1/links?q=tea", "", http.StatusOK)
		c.stop(0)
		today, _ := clicks.DayOf(time.Now().UTC())
		keepClick(t, dir, today-5)
		if err := key.WriteFile(filepath.Join(dir, "sealing-key")); err != nil {
			t.Fatal(err)
		}
		c.configs[0].Token = "" // From now on it is in its file.
		c.start(0)
	}
	sound := &soundNode{config: c.configs[0], key: key.ID()}
	for _, question := range questions {
		_, answer := askWhenPrepared(t, c.nodes[0], question)
		sound.answers = append(sound.answers, substanceOf(answer))
	}
	if listed := strings.Count(sound.answers[0], `"slug"`); listed != 40 {
		t.Fatalf("%d links are listed", listed)
	}
	await.Until(t, "the index is saved", func() bool {
		_, err := os.Stat(filepath.Join(dir, "search", "index"))
		return err == nil
	})
	sound.config.Dir = copyOf(t, dir)
	return sound
}

func copyOf(t *testing.T, dir string) string {
	t.Helper()
	to := t.TempDir()
	if err := os.CopyFS(to, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(filepath.Join(to, "identity", "key.pem"), 0o600); err != nil {
		t.Fatal(err)
	}
	return to
}

// checkAllFilesAreListed fails when a node has begun to write a kind of file that this test does not damage.
func checkAllFilesAreListed(t *testing.T, dir string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err != nil || info.Size() == 0 || strings.HasPrefix(entry.Name(), ".doctor-") {
			return err
		}
		for pattern := range nodeFiles {
			if matches, _ := filepath.Match(pattern, name); matches {
				return nil
			}
		}
		return errors.New(name + " is not in nodeFiles")
	})
	if err != nil {
		t.Fatal(err)
	}
}

func (s *soundNode) tryDamage(t *testing.T, pattern string, kind damagetest.Kind, random *rand.Rand) {
	t.Helper()
	config := s.config
	config.Dir = copyOf(t, s.config.Dir)
	config.API, config.Feed, config.Raft = address(), address(), address()
	files, _ := filepath.Glob(filepath.Join(config.Dir, pattern))
	files = slices.DeleteFunc(files, isEmptyFile)
	if len(files) == 0 {
		t.Fatalf("there is no %s", pattern)
	}
	file := files[random.IntN(len(files))]
	damage, err := damagetest.Apply(file, kind, random)
	if err != nil {
		t.Fatal(err)
	}
	refusal := s.askAgain(t, config, damage)
	if refusal == nil {
		return
	}
	name := filepath.Base(file)
	if strings.Contains(file, "db-") && !strings.HasSuffix(file, ".sst") {
		name = "state/" // Pebble does not say which of its own records it cannot read.
	}
	said := refusal.Error()
	if !strings.Contains(said, config.Dir) || !strings.Contains(said, name) || !wayOut.MatchString(said) {
		t.Errorf("%s: the refusal does not name the file and the way out: %v", damage, refusal)
	}
}

var wayOut = regexp.MustCompile(`suodi cluster|delete it`)

func isEmptyFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Size() == 0
}

// askAgain starts a node and compares its answers. It returns why the node did not start, or has stopped.
func (s *soundNode) askAgain(t *testing.T, config control.Config, damage string) (refusal error) {
	t.Helper()
	node, err := control.Open(t.Context(), config)
	if err != nil {
		return err
	}
	defer func() { _ = node.Close() }() // What it saves now is not looked at.
	if key, _ := sealing.ReadFile(filepath.Join(config.Dir, "sealing-key")); key.ID() != s.key {
		t.Errorf("%s: the node has another key for secrets", damage)
	}
	for i, question := range questions {
		status, answer := askWhenPrepared(t, node, question)
		if status >= http.StatusInternalServerError {
			select {
			case refusal = <-node.Failed():
			case <-time.After(testTimeout):
			}
			return cmp.Or(refusal, errors.New(answer))
		}
		if got := substanceOf(answer); got != s.answers[i] {
			t.Errorf("%s: %s is answered with %d %s, want %s", damage, question, status, got, s.answers[i])
		}
	}
	return nil
}

// askWhenPrepared returns the first answer that does not say that the index of links is still being built.
func askWhenPrepared(t *testing.T, node *control.Server, question string) (status int, answer string) {
	t.Helper()
	await.Until(t, "the index is prepared", func() bool {
		var err error
		if status, answer, err = request(node.APIURL(), node.Token(), "GET", question, ""); err != nil {
			t.Fatal(err)
		}
		return !strings.Contains(answer, `"preparing":true`)
	})
	return status, answer
}

// substance matches what visitors depend on. A new admin token changes who is shown as the links' author.
var substance = regexp.MustCompile(`"(id|domain|slug|url|state|revision|base_url)":"[^"]*"`)

func substanceOf(answer string) string { return strings.Join(substance.FindAllString(answer, -1), ",") }
