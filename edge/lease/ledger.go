package lease

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"suodi/control/lib/durable"
	"suodi/control/protocol/feed/feedpb"
)

const (
	// maxLedgerEntries bounds the links in a ledger; the oldest are removed first.
	maxLedgerEntries = maxLinks
	// slackLines is how many lines the file may have in addition to two per link.
	slackLines = 1000
	// tornLines is the number of lines of a file whose last one may be incomplete.
	tornLines = math.MaxInt / 2
)

// ledger records, across restarts, how many of each link's numbered visits have been handed out,
// as far as this edge knows: a control plane restored from a backup requests it. Each line of the
// file is a JSON entry, of which the last one for a link applies, or the epoch whose control
// plane has received the entries. It is not synced: what a power failure loses may be served once
// more after a restore.
type ledger struct {
	file string
	// replace is durable.WriteFileBy, except in tests.
	replace func(name string, data []byte, mode fs.FileMode, rename func(part string) error) error

	mu         sync.Mutex
	epoch      uint32 // whose control plane has the entries
	entries    map[string]ledgerEntry
	lines      int    // of the file
	compacting bool   // the file is being replaced
	recent     []byte // lines recorded since that began
}

// ledgerEntry is what is known of one link.
type ledgerEntry struct {
	Key     []byte `json:"key,omitempty"`
	Created int64  `json:"created,omitempty"` // creation time of the link, Unix seconds
	Next    uint64 `json:"next,omitempty"`    // number after those handed out, from 0
	At      int64  `json:"at,omitempty"`      // Unix seconds, when that was received
	Epoch   uint32 `json:"epoch,omitempty"`   // alone on its line
}

func newLedger(dir string) *ledger {
	return &ledger{
		file:    filepath.Join(dir, "visits.jsonl"),
		replace: durable.WriteFileBy,
		entries: map[string]ledgerEntry{},
	}
}

// load reads the file and compacts it.
func (l *ledger) load() error {
	if err := l.read(); err != nil {
		return err
	}
	return l.compact()
}

func (l *ledger) read() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	data, err := os.ReadFile(l.file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for line := range bytes.Lines(data) {
		var entry ledgerEntry
		if json.Unmarshal(line, &entry) != nil {
			continue // torn when the edge was killed
		}
		l.merge(entry)
	}
	l.lines = tornLines
	return nil
}

// merge applies an entry and reports whether it was new.
func (l *ledger) merge(entry ledgerEntry) bool {
	if entry.Epoch != 0 {
		isNew := entry.Epoch > l.epoch
		l.epoch = max(l.epoch, entry.Epoch)
		return isNew
	}
	if old := l.entries[string(entry.Key)]; old.Created == entry.Created && old.Next >= entry.Next {
		return false
	}
	l.entries[string(entry.Key)] = entry
	return true
}

// compact replaces the file if it has become long or is damaged. Meanwhile entries can be recorded:
// a lease that waited for the disk would come too late for its visits.
func (l *ledger) compact() error {
	l.mu.Lock()
	isShort := l.lines <= 2*len(l.entries)+slackLines && len(l.entries) <= maxLedgerEntries+slackLines
	if l.compacting || isShort {
		l.mu.Unlock()
		return nil
	}
	l.compacting = true
	entries, epoch := slices.Collect(maps.Values(l.entries)), l.epoch
	l.mu.Unlock()
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.compacting, l.recent = false, nil
	}()
	slices.SortFunc(entries, newestFirst)
	kept := min(len(entries), maxLedgerEntries)
	data, err := encodeLedger(slices.Concat(entries[:kept], []ledgerEntry{{Epoch: epoch}}))
	if err != nil {
		return err
	}
	return l.replace(l.file, data, 0o600, func(part string) error {
		l.mu.Lock()
		defer l.mu.Unlock()
		if err := appendFile(part, 0, l.recent); err != nil {
			return err
		}
		if err := os.Rename(part, l.file); err != nil {
			return err
		}
		l.lines = kept + 1 + bytes.Count(l.recent, []byte{'\n'})
		for _, old := range entries[kept:] {
			if l.entries[string(old.Key)].At == old.At {
				delete(l.entries, string(old.Key))
			}
		}
		return nil
	})
}

func newestFirst(a, b ledgerEntry) int { return cmp.Compare(b.At, a.At) }

func encodeLedger(entries []ledgerEntry) ([]byte, error) {
	var data bytes.Buffer
	out := json.NewEncoder(&data)
	for i := range entries {
		if err := out.Encode(&entries[i]); err != nil {
			return nil, err
		}
	}
	return data.Bytes(), nil
}

// record appends entries, or the epoch whose control plane has them all.
func (l *ledger) record(entries ...ledgerEntry) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	var news []ledgerEntry
	for _, entry := range entries {
		if isNew := l.merge(entry); isNew {
			news = append(news, entry)
		}
	}
	if len(news) == 0 {
		return nil
	}
	data, err := encodeLedger(news)
	if err != nil {
		return err
	}
	if l.compacting {
		l.recent = append(l.recent, data...)
	}
	if l.lines >= tornLines { // begin a new line
		data = append([]byte{'\n'}, data...)
	}
	l.lines += len(news)
	// The file is opened each time: a process that took over may have replaced it.
	err = appendFile(l.file, os.O_CREATE, data)
	if err != nil {
		l.lines = tornLines
	}
	return err
}

func appendFile(name string, flag int, data []byte) error {
	file, err := os.OpenFile(name, flag|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return errors.Join(err, file.Close())
}

// newest returns the keys of the most recently updated links, at most count.
func (l *ledger) newest(count int) (keys [][]byte) {
	l.mu.Lock()
	entries := slices.Collect(maps.Values(l.entries))
	l.mu.Unlock()
	slices.SortFunc(entries, newestFirst)
	for _, entry := range entries[:min(count, len(entries))] {
		keys = append(keys, entry.Key)
	}
	return keys
}

// unreported returns the entries in the form that is reported to a control plane; needed is false
// if the control plane of that epoch has them.
func (l *ledger) unreported(epoch uint32) (rests []*feedpb.LeaseRest, needed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if epoch <= l.epoch {
		return nil, false
	}
	for _, entry := range l.entries {
		rests = append(rests, &feedpb.LeaseRest{Key: entry.Key, Next: entry.Next, CreatedAt: entry.Created})
	}
	return rests, true
}
