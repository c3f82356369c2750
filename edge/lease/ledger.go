package lease

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"suodi/control/lib/durable"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/stall"
)

const (
	// maxLedgerEntries bounds the links in a ledger; the oldest are removed first.
	maxLedgerEntries = maxLinks
	// slackLines is how many lines the file may have in addition to two per link.
	slackLines = 1000
	// tornLines is the number of lines of a file whose last one may be incomplete.
	tornLines = math.MaxInt / 2
	// maxUnwritten bounds the lines that wait for a disk that hangs, in bytes. Beyond it, the file is replaced later.
	maxUnwritten = 1 << 20
)

// ledger records, across restarts, how many of each link's numbered visits have been handed out,
// as far as this edge knows: a control plane restored from a backup requests it. Each line of the
// file is a JSON entry, of which the last one for a link applies, or the epoch whose control
// plane has received the entries. It is not synced: what a power failure loses may be served once
// more after a restore. So may the visits of a line whose checksum is wrong, which is skipped.
type ledger struct {
	file string
	// replace is durable.WriteFileBy, except in tests.
	replace func(name string, data []byte, mode fs.FileMode, rename func(part string) error) error

	guard   *stall.Guard // visits wait for the leases that are being recorded
	writing sync.Mutex   // is held while the file is written, and taken before mu

	mu            sync.Mutex
	epoch         uint32 // whose control plane has the entries
	entries       map[string]ledgerEntry
	lines         int    // of the file
	compacting    bool   // the file is being replaced
	recent        []byte // lines recorded since that began
	unwritten     []byte // lines that the file lacks
	hasOverflowed bool   // lines did not fit unwritten since the file was last replaced
}

// ledgerEntry is what is known of one link.
type ledgerEntry struct {
	Key     []byte `json:"key,omitempty"`
	Created int64  `json:"created,omitempty"` // creation time of the link, Unix seconds
	Next    uint64 `json:"next,omitempty"`    // number after those handed out, from 0
	At      int64  `json:"at,omitempty"`      // Unix seconds, when that was received
	Epoch   uint32 `json:"epoch,omitempty"`   // alone on its line
	Sum     uint32 `json:"sum,omitempty"`     // see checksum; 0: written by a program without checksums
}

// checksum returns the CRC-32 of the entry's other fields as text. Changing this breaks compatibility.
func (e *ledgerEntry) checksum() uint32 {
	return crc32.ChecksumIEEE(fmt.Appendf(nil, "%x %d %d %d %d", e.Key, e.Created, e.Next, e.At, e.Epoch))
}

// decodeEntry reads a line of the file.
func decodeEntry(line []byte) (entry ledgerEntry, isWhole bool) {
	decoder := json.NewDecoder(bytes.NewReader(line))
	decoder.DisallowUnknownFields() // such as a damaged "sum"
	if decoder.Decode(&entry) != nil || decoder.More() {
		return entry, false
	}
	return entry, entry.Sum == 0 || entry.Sum == entry.checksum()
}

func newLedger(dir string, patience time.Duration) *ledger {
	return &ledger{
		file:    filepath.Join(dir, "visits.jsonl"),
		replace: durable.WriteFileBy,
		guard:   stall.NewGuard(patience),
		entries: map[string]ledgerEntry{},
	}
}

// load reads the file and compacts it. It returns how many lines were damaged.
func (l *ledger) load() (damaged int, err error) {
	damaged, err = l.read()
	if err != nil {
		return 0, err
	}
	return damaged, l.compact()
}

func (l *ledger) read() (damaged int, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	data, err := os.ReadFile(l.file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	for line := range bytes.Lines(data) {
		if entry, isWhole := decodeEntry(line); isWhole {
			l.merge(entry)
		} else if len(line) > 1 {
			damaged++
		}
	}
	l.lines = tornLines
	return damaged, nil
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
	l.compacting, l.hasOverflowed = true, false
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
		l.writing.Lock()
		defer l.writing.Unlock()
		l.mu.Lock()
		recent := l.recent // later lines are unwritten, and go to the new file
		l.mu.Unlock()
		if err := appendFile(part, 0, recent); err != nil {
			return err
		}
		if err := os.Rename(part, l.file); err != nil {
			return err
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		l.lines = kept + 1 + bytes.Count(l.recent, []byte{'\n'})
		if l.hasOverflowed {
			l.lines = tornLines
		}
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
		entries[i].Sum = entries[i].checksum()
		if err := out.Encode(&entries[i]); err != nil {
			return nil, err
		}
	}
	return data.Bytes(), nil
}

// record appends entries, or the epoch whose control plane has them all. If the disk hangs, they are written later.
func (l *ledger) record(entries ...ledgerEntry) error {
	hasUnwritten, err := l.note(entries)
	if err != nil || !hasUnwritten {
		return err
	}
	if err := l.guard.Do(l.write); !errors.Is(err, stall.ErrStalled) {
		return err
	}
	return nil
}

// note records entries in memory.
func (l *ledger) note(entries []ledgerEntry) (hasUnwritten bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var news []ledgerEntry
	for _, entry := range entries {
		if isNew := l.merge(entry); isNew {
			news = append(news, entry)
		}
	}
	data, err := encodeLedger(news)
	if err != nil || len(data) == 0 {
		return len(l.unwritten) > 0, err
	}
	if max(len(l.unwritten), len(l.recent)) > maxUnwritten {
		l.lines, l.hasOverflowed = tornLines, true
		return true, nil
	}
	if l.compacting {
		l.recent = append(l.recent, data...)
	}
	if l.lines >= tornLines { // begin a new line
		l.unwritten = append(l.unwritten, '\n')
	}
	l.unwritten = append(l.unwritten, data...)
	l.lines += len(news)
	return true, nil
}

// write appends the unwritten lines to the file.
func (l *ledger) write() error {
	l.writing.Lock()
	defer l.writing.Unlock()
	l.mu.Lock()
	data := l.unwritten
	l.unwritten = nil
	l.mu.Unlock()
	// The file is opened each time: a process that took over may have replaced it.
	err := appendFile(l.file, os.O_CREATE, data)
	if err != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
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
