package blocklist

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// FileSource is the prefix of the source of lists that are managed by a file.
const FileSource = "file "

const (
	defaultInterval = 5 * time.Second
	// fileActor is the actor of changes that come from files.
	fileActor = "blocklist-files"
	// maxReason bounds a reason in a file, in bytes.
	maxReason = 200
)

var fileName = regexp.MustCompile(`^([a-z][a-z0-9_-]{0,62})\.txt$`)

// Files keeps block lists in sync with the files of a directory: list NAME with NAME.txt. Removing
// a file leaves its list unchanged: a directory that is not mounted must not unblock anything.
type Files struct {
	Dir    string
	Every  time.Duration   // how often the directory is scanned; default 5 s
	Reload <-chan struct{} // triggers an immediate scan; nil: never
	Store  Store
	Logger *slog.Logger

	seen map[string]seenFile // by the file's name
}

// seenFile is a file as of the last scan.
type seenFile struct {
	modified time.Time
	size     int64
	sum      [sha256.Size]byte // of the text that was applied last
	failure  string            // already logged
}

// Run applies the files and their changes until ctx ends.
func (f *Files) Run(ctx context.Context) {
	f.seen = map[string]seenFile{}
	ticker := time.NewTicker(cmp.Or(f.Every, defaultInterval))
	defer ticker.Stop()
	for {
		f.scan(ctx)
		select {
		case <-ticker.C:
		case <-f.Reload:
		case <-ctx.Done():
			return
		}
	}
}

// scan applies the files that have changed.
func (f *Files) scan(ctx context.Context) {
	entries, err := os.ReadDir(f.Dir)
	if err != nil {
		f.report(".", err)
		return
	}
	for _, entry := range entries {
		name := fileName.FindStringSubmatch(entry.Name())
		if name == nil {
			continue
		}
		f.report(entry.Name(), f.applyChanged(ctx, entry, name[1]))
	}
}

// report logs a failure, but not again while it stays the same.
func (f *Files) report(file string, err error) {
	seen, text := f.seen[file], ""
	if err != nil {
		text = err.Error()
	}
	if text != "" && text != seen.failure {
		f.Logger.Warn("cannot apply block list file, retrying", "file", file, "error", err)
	}
	seen.failure = text
	f.seen[file] = seen
}

// applyChanged applies a file if it has changed.
func (f *Files) applyChanged(ctx context.Context, entry fs.DirEntry, name string) error {
	info, err := entry.Info()
	if errors.Is(err, fs.ErrNotExist) {
		return nil // removed since the directory was read
	}
	if err != nil {
		return err
	}
	seen := f.seen[entry.Name()]
	if seen.failure == "" && info.ModTime().Equal(seen.modified) && info.Size() == seen.size {
		return nil
	}
	text, err := readFile(filepath.Join(f.Dir, entry.Name()))
	if err != nil {
		return err
	}
	sum := sha256.Sum256(text)
	if seen.failure != "" || sum != seen.sum {
		if err := f.apply(ctx, entry.Name(), name, text); err != nil {
			return err
		}
	}
	f.seen[entry.Name()] = seenFile{modified: info.ModTime(), size: info.Size(), sum: sum}
	return nil
}

func readFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(io.LimitReader(file, safety.MaxText+1))
	if err = errors.Join(err, file.Close()); err != nil {
		return nil, err
	}
	if len(text) > safety.MaxText {
		return nil, fmt.Errorf("it is larger than %d bytes; split it", safety.MaxText)
	}
	return text, nil
}

// apply replaces a list by the text of its file.
func (f *Files) apply(ctx context.Context, file, name string, text []byte) error {
	decoded, err := exchange.Text(bytes.NewReader(text))
	if err != nil {
		return err
	}
	list, bad, more, err := safety.ParseList(decoded)
	if err != nil {
		return err
	}
	wanted := &statepb.Blocklist{Name: name, Source: FileSource + file}
	if err := readDirectives(text, wanted); err != nil {
		return err
	}
	var existing *state.Blocklist
	if err := f.Store.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		existing, err = state.GetBlocklist(r, name)
		return err
	}); err != nil {
		return err
	}
	if existing != nil && !strings.HasPrefix(existing.GetSource(), FileSource) {
		return fmt.Errorf("the list %s was created with the API; delete it there, or rename the file", name)
	}
	if _, err := Replace(ctx, f.Store, Replacement{Put: &statepb.PutBlocklist{List: wanted}, Entries: list, Actor: fileActor}); err != nil {
		return err
	}
	f.Logger.Info("block list file applied", "file", file, "hosts", len(list.Hosts), "urls", len(list.URLs), "bad_lines", len(bad)+more)
	for _, line := range bad {
		f.Logger.Warn("block list line ignored", "file", file, "line", line.Line, "text", line.Text, "reason", line.Reason)
	}
	return nil
}

// readDirectives reads the lines "#! action: ban" and "#! reason: …" at the beginning of
// a file.
func readDirectives(text []byte, list *statepb.Blocklist) error {
	for line := range safety.Lines(string(text)) {
		directive, ok := strings.CutPrefix(strings.TrimRight(line, "\r\n"), "#!")
		if !ok {
			break
		}
		key, value, _ := strings.Cut(directive, ":")
		value = strings.TrimSpace(value)
		switch key = strings.TrimSpace(key); {
		case key == "action" && (value == "ban" || value == "refuse"):
			list.Ban = value == "ban"
		case key == "reason":
			list.Reason = strings.ToValidUTF8(value[:min(len(value), maxReason)], "")
		default:
			return fmt.Errorf("%q is not a directive; write #! action: ban, #! action: refuse or #! reason: followed by text", directive)
		}
	}
	return nil
}
