package table

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"suodi/control/protocol/link"
)

// loaded is the table as read from its directory.
type loaded struct {
	contents *contents
	log      *logFile // the one to append to; nil without a segment
	next     uint64   // the first unused generation
	damaged  []error  // segments that were quarantined
	gaps     gapsNote // whether the table once held more
}

// load reads the newest intact segment and the changes since. Damaged
// segments are quarantined.
func load(d *directory, config Config) (*loaded, error) {
	segments, logs, err := d.list()
	if err != nil {
		return nil, err
	}
	gaps, isWhole := d.readGaps()
	if !isWhole {
		config.Logger.Warn("cannot tell which changes are missing, waiting for all of them", "file", d.file(gapsName))
	}
	l := &loaded{next: 1, gaps: gaps}
	for _, g := range append(slices.Clone(segments), logs...) {
		l.next = max(l.next, g+1)
	}
	for _, g := range slices.Backward(segments) {
		b, err := openSegment(d.segmentPath(g))
		if err == nil && b.generation != g {
			err = errors.Join(damage("unexpected generation %d", b.generation), b.close())
		}
		if err == nil {
			l.contents = newContents(b, config.Logger)
			break
		}
		err = fmt.Errorf("table segment %s: %w", d.segmentPath(g), err)
		if !errors.Is(err, errDamaged) {
			return nil, fmt.Errorf("%w; move it away to start without it", err)
		}
		l.damaged = append(l.damaged, err)
		if err := d.quarantine(g); err != nil {
			return nil, fmt.Errorf("quarantine a damaged segment: %w", err)
		}
	}
	if l.contents == nil {
		l.contents = &contents{state: emptyState()}
		if len(l.damaged) > 0 {
			l.notComplete(link.Revision{})
		}
		return l, nil
	}
	l.replay(d, logs, config)
	return l, nil
}

// replay applies the changes since the segment, log by log as long as each
// continues the one before, and finds the log to append to.
func (l *loaded) replay(d *directory, logs []uint64, config Config) {
	c := l.contents
	generation := c.state.segment.generation
	for _, g := range logs {
		if g < generation {
			continue
		}
		next, start, err := openLog(d.logPath(g), config.Step)
		if err == nil && (start.generation != g || start.cluster != c.cluster || start.revision != c.revision) {
			err = errors.Join(fmt.Errorf("generation %d at %s does not follow %s", start.generation, start.revision, c.revision), next.close())
		}
		if err != nil { // the feed resends what it held
			config.Logger.Warn("cannot read changes", "file", d.logPath(g), "error", err)
			break
		}
		if l.log != nil {
			_ = l.log.close() // it was read only
		}
		l.log = next
		reason := next.replay(c.replay)
		if reason == nil {
			continue
		}
		config.Logger.Warn("changes end early, fetching the rest from the feed", "file", d.logPath(g), "reason", reason)
		if !errors.Is(reason, errTorn) { // a torn change was never applied, so the table is merely stale
			l.notComplete(next.lastSkipped())
		}
		break
	}
	last := generation
	if l.log != nil {
		last = l.log.generation
	}
	if l.log == nil || last+1 < l.next && !l.endedBeforeSegment(d, logs, last) { // every segment is created with a log
		l.notComplete(link.Revision{})
	}
	for _, g := range logs {
		if g > last { // after a gap: they must not seem to continue what is written next
			_ = os.Remove(d.logPath(g))
		}
	}
	l.resume(d, config)
}

// endedBeforeSegment reports whether the only log after the last one read was never used, because
// the process ended before it wrote the log's header, or before it installed the snapshot that the log
// belongs to. Then nothing is lost.
func (l *loaded) endedBeforeSegment(d *directory, logs []uint64, last uint64) bool {
	later := logs[slices.Index(logs, last)+1:]
	if len(l.damaged) > 0 || len(later) != 1 {
		return false
	}
	path := d.logPath(later[0])
	if checkSize(path, 0) == nil {
		return true
	}
	_, err := os.Stat(d.file(snapshotName))
	return err == nil && checkSize(path, logHeader) == nil
}

// notComplete records that the table once held more, up to a revision; zero:
// not known.
func (l *loaded) notComplete(completeAt link.Revision) {
	if l.gaps.missing {
		completeAt = laterRevision(l.gaps.completeAt, completeAt)
	}
	l.gaps = gapsNote{missing: true, completeAt: completeAt}
}

// replay applies a change read from a log.
func (c *contents) replay(ch *change) error {
	if ch.previous != c.revision {
		return fmt.Errorf("change follows revision %s, but the table is at %s", ch.previous, c.revision)
	}
	if err := ch.check(); err != nil {
		return err
	}
	return c.apply(ch)
}

// resume prepares the log for appending. A failing disk stops saving, not
// serving.
func (l *loaded) resume(d *directory, config Config) {
	if l.log != nil {
		l.log.broken = l.log.cut()
		return
	}
	c := l.contents
	start := logStart{generation: c.state.segment.generation, cluster: c.cluster, revision: c.revision}
	log, err := createLog(d.logPath(start.generation), start, config.Step)
	if err != nil {
		log = &logFile{generation: start.generation, broken: err}
	}
	l.log = log
}
