package state

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/protocol/feed"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// maxEntities is how many entities a record names at most: a batch of thousands of
	// links costs its command one record of a kilobyte. Changing it makes nodes of two
	// versions apply a command differently.
	maxEntities = 16
	// maxRefused is the same for requests that were refused.
	maxRefused = 64
	// trimAudit is how many records a command removes at most.
	trimAudit = 64
)

// How much of the audit log is kept by default. Changing it breaks compatibility as
// above.
const (
	KeepAuditRecords = 1_000_000
	KeepAuditBytes   = 256 << 20
	// The lowest limits that may be set.
	LeastAuditRecords = 1_000
	LeastAuditBytes   = 1 << 20
)

func auditKey(number uint64) []byte {
	return key(prefixAudit, binary.BigEndian.AppendUint64(nil, number))
}

// GetAuditLog returns the bounds of the audit log.
func GetAuditLog(r raftstore.Reader) (*statepb.AuditLog, error) {
	log := &statepb.AuditLog{}
	value, found, err := r.Get([]byte{prefixAuditLog})
	if err != nil {
		return nil, err
	}
	if err := proto.Unmarshal(value, log); err != nil {
		return nil, fmt.Errorf("audit log: %w", err)
	}
	if !found {
		log.First, log.Next = 1, 1
	}
	for _, hash := range []*[]byte{&log.Anchor, &log.Head} {
		if len(*hash) == 0 {
			*hash = make([]byte, 32)
		}
	}
	return log, nil
}

// auditLimits returns the limits of a log.
func auditLimits(log *statepb.AuditLog) (records, size uint64) {
	records, size = log.GetKeepRecords(), log.GetKeepBytes()
	if records == 0 {
		records = KeepAuditRecords
	}
	if size == 0 {
		size = KeepAuditBytes
	}
	return records, size
}

// AuditKeeps returns the limits of the audit log.
func AuditKeeps(r raftstore.Reader) (records, size uint64, err error) {
	log, err := GetAuditLog(r)
	if err != nil {
		return 0, 0, err
	}
	records, size = auditLimits(log)
	return records, size, nil
}

// auditing is the audit record of the command at hand, while it is built.
type auditing struct {
	statepb.AuditRecord
	keep *statepb.KeepAudit // new limits of the log; nil: unchanged
}

// noteRefused records refused requests.
func (a *applier) noteRefused(op *statepb.NoteRefused) (*statepb.Outcome, error) {
	if len(op.GetRefused()) > maxRefused {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "refused"), nil
	}
	for _, e := range op.GetRefused() {
		a.audit.Refused += e.GetCount()
		a.audit.Entities = append(a.audit.Entities, e)
	}
	a.audit.Refused += op.GetMore()
	a.audit.More += op.GetMore()
	return a.done(), nil
}

// keepAudit sets the limits of the log.
func (a *applier) keepAudit(op *statepb.KeepAudit) (*statepb.Outcome, error) {
	if op.GetRecords() < LeastAuditRecords || op.GetBytes() < LeastAuditBytes {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "records or bytes"), nil
	}
	a.audit.keep = op
	return a.done(), nil
}

// created returns the entity that an operation created: a link whose slug was taken got one of the
// candidates. Clusters below version 4 still record the taken slug, as their nodes must write equal
// records.
func (a *applier) created(asked, made entity) (entity, error) {
	if made.name == asked.name {
		return asked, nil
	}
	version, err := ClusterVersion(a.batch)
	if version < 4 {
		return asked, err
	}
	return made, err
}

// note adds an operation to the command's record: its entity and its outcome.
func (a *applier) note(op *statepb.Operation, e entity, c change) error {
	row := operationOf(op)
	noted := &statepb.AuditEntity{Action: actionOf(op), Name: clip(e.name), Before: c.before.revision()}
	a.audit.Entities = append(a.audit.Entities, noted)
	if refusal := c.outcome.GetRefusal(); refusal != statepb.Refusal_REFUSAL_UNSPECIFIED {
		noted.Refusal = refusalName(refusal)
		return nil
	}
	c.after = snapshot{at: a.revision}
	if !row.creates {
		var err error
		if c.after, err = a.snapshot(e); err != nil {
			return err
		}
	}
	noted.After = c.after.revision()
	if row.summary != nil {
		noted.Summary = clip(row.summary(op, c))
	}
	return nil
}

// count counts the outcome of an operation, which the record also names while there is room. A
// find-or-create that found an existing link changed nothing and is not counted.
func (a *applier) count(outcome *statepb.Outcome) {
	switch {
	case outcome.GetFound():
		return
	case outcome.GetRefusal() != statepb.Refusal_REFUSAL_UNSPECIFIED:
		a.audit.Refused++
	default:
		a.audit.Done++
	}
	if len(a.audit.Entities) >= maxEntities {
		a.audit.More++
	}
}

func refusalName(r statepb.Refusal) string {
	return strings.ReplaceAll(strings.ToLower(strings.TrimPrefix(r.String(), "REFUSAL_")), "_", "-")
}

// maxText bounds a record's texts, in bytes: the longest link name fits.
const maxText = 400

// clip shortens a text that is too long, at a character.
func clip(s string) string {
	s = strings.ToValidUTF8(s, "\ufffd")
	if len(s) <= maxText {
		return s
	}
	return strings.ToValidUTF8(s[:maxText-len("…")], "") + "…"
}

// writeAudit completes the command's record, chains it to the previous one and removes
// the oldest ones.
func (a *applier) writeAudit() error {
	record := &a.audit.AuditRecord
	if record.GetDone() == 0 && record.GetRefused() == 0 {
		return nil // nothing happened
	}
	if a.cache.audit == nil {
		log, err := GetAuditLog(a.batch)
		if err != nil {
			return err
		}
		a.cache.audit = log
	}
	log := a.cache.audit
	record.Number, record.Previous = log.GetNext(), log.GetHead()
	record.Time, record.Actor, record.Revision = a.command.GetTime(), clip(a.command.GetActor()), feed.FromRevision(a.revision)
	if o := a.command.GetOrigin(); o != nil {
		record.Origin = &statepb.Origin{Token: clip(o.GetToken()), Address: clip(o.GetAddress()), Request: clip(o.GetRequest()), Operation: clip(o.GetOperation())}
	}
	var err error
	if record.Hash, err = hex.DecodeString(ToRecord(record).Sum()); err != nil {
		return err
	}
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(record)
	if err != nil {
		return err
	}
	a.batch.Set(auditKey(record.GetNumber()), value)
	log.Next, log.Head = record.GetNumber()+1, record.GetHash()
	log.Bytes += uint64(len(value))
	if keep := a.audit.keep; keep != nil {
		log.KeepRecords, log.KeepBytes = keep.GetRecords(), keep.GetBytes()
	}
	return a.trimAudit(log)
}

// trimAudit removes some of the oldest records while there are too many. The
// hash of the last of them stays as the anchor of those that are left.
func (a *applier) trimAudit(log *statepb.AuditLog) error {
	records, size := auditLimits(log)
	for range trimAudit {
		if kept := log.GetNext() - log.GetFirst(); kept <= 1 || kept <= records && log.GetBytes() <= size {
			return nil
		}
		k := auditKey(log.GetFirst())
		value, found, err := a.batch.Get(k)
		if err != nil {
			return err
		}
		if !found { // a gap, which VerifyAudit reports
			log.First++
			continue
		}
		oldest := &statepb.AuditRecord{}
		if err := proto.Unmarshal(value, oldest); err != nil {
			return fmt.Errorf("audit record %d: %w", log.GetFirst(), err)
		}
		a.batch.Delete(k)
		log.First++
		log.Anchor = oldest.GetHash()
		log.Bytes -= min(log.GetBytes(), uint64(len(value)))
	}
	return nil
}

// ToRecord converts a stored record to that of package auth.
func ToRecord(stored *statepb.AuditRecord) *auth.Record {
	o := stored.GetOrigin()
	r := &auth.Record{
		Number: stored.GetNumber(), Previous: hex.EncodeToString(stored.GetPrevious()), Time: time.Unix(0, stored.GetTime()).UTC(),
		Actor: stored.GetActor(), Token: o.GetToken(), Address: o.GetAddress(), Request: o.GetRequest(), Operation: o.GetOperation(),
		Revision: feed.ToRevision(stored.GetRevision()), Done: stored.GetDone(), Refused: stored.GetRefused(), More: stored.GetMore(),
		Entities: make([]auth.Entity, 0, len(stored.GetEntities())), Hash: hex.EncodeToString(stored.GetHash()),
	}
	for _, e := range stored.GetEntities() {
		r.Entities = append(r.Entities, auth.Entity{
			Action: e.GetAction(), Name: e.GetName(), Before: feed.ToRevision(e.GetBefore()), After: feed.ToRevision(e.GetAfter()),
			Refusal: e.GetRefusal(), Summary: e.GetSummary(), Count: e.GetCount(),
		})
	}
	return r
}

// AuditQuery says which records to list; zero fields: any.
type AuditQuery struct {
	Actors []string // ids of users and tokens; none: all
	Entity string   // a name, or a prefix followed by *
	From   int64    // Unix nanoseconds, inclusive
	To     int64    // exclusive
	Before uint64   // records before this number; 0: from the newest
	Limit  int      // maximum number of records
}

func (q AuditQuery) matches(r *statepb.AuditRecord) bool {
	if len(q.Actors) > 0 && !slices.Contains(q.Actors, r.GetActor()) || q.To != 0 && r.GetTime() >= q.To {
		return false
	}
	if q.Entity == "" {
		return true
	}
	prefix, begins := strings.CutSuffix(q.Entity, "*")
	for _, e := range r.GetEntities() {
		if e.GetName() == q.Entity || begins && strings.HasPrefix(e.GetName(), prefix) {
			return true
		}
	}
	return false
}

// ListAudit returns records, newest first, and the number to go on before; 0
// when there are no more. A page may be short, or empty, and not the last.
func ListAudit(r raftstore.Reader, q AuditQuery) (records []*auth.Record, next uint64, err error) {
	from, to := []byte{prefixAudit}, end([]byte{prefixAudit})
	if q.Before != 0 {
		to = auditKey(q.Before)
	}
	scanned := 0
	last := uint64(0)
	for item, err := range r.ScanReverse(from, to) {
		if err != nil {
			return nil, 0, err
		}
		if len(records) == q.Limit || scanned == maxScan {
			return records, last, nil
		}
		stored, err := decodeAudit(item)
		if err != nil {
			return nil, 0, err
		}
		// Cluster time follows the leaders' clocks, which may step back a little: the
		// scan ends at a record that is older by more than that, not at the first older
		// one.
		if q.From != 0 && stored.GetTime() < q.From-int64(clockSlack) {
			return records, 0, nil
		}
		last = stored.GetNumber()
		scanned++
		if stored.GetTime() >= q.From && q.matches(stored) {
			records = append(records, ToRecord(stored))
		}
	}
	return records, 0, nil
}

// clockSlack is how much leaders' clocks may differ.
const clockSlack = time.Hour

func decodeAudit(item raftstore.Item) (*statepb.AuditRecord, error) {
	stored := &statepb.AuditRecord{}
	if err := proto.Unmarshal(item.Value, stored); err != nil {
		return nil, fmt.Errorf("audit record %q: %w", item.Key, err)
	}
	return stored, nil
}

// EachAudit calls yield with every record kept, oldest first, until it fails.
func EachAudit(r raftstore.Reader, yield func(*auth.Record) error) error {
	for item, err := range r.Scan([]byte{prefixAudit}, end([]byte{prefixAudit})) {
		if err != nil {
			return err
		}
		stored, err := decodeAudit(item)
		if err != nil {
			return err
		}
		if err := yield(ToRecord(stored)); err != nil {
			return err
		}
	}
	return nil
}

// VerifyAudit checks that the audit log is as it was written. Its error is an
// auth.ErrBroken when it is not.
func VerifyAudit(r raftstore.Reader) (*statepb.AuditLog, error) {
	log, err := GetAuditLog(r)
	if err != nil {
		return nil, err
	}
	chain, n := auth.NewChain(log.GetFirst(), hex.EncodeToString(log.GetAnchor())), uint64(0)
	err = EachAudit(r, func(record *auth.Record) error {
		n++
		return chain.Add(record)
	})
	switch {
	case err != nil:
		return log, err
	case n != log.GetNext()-log.GetFirst() || chain.Head() != hex.EncodeToString(log.GetHead()):
		return log, fmt.Errorf("%w: it ends after %d records, not after %d", auth.ErrBroken, n, log.GetNext()-log.GetFirst())
	}
	return log, nil
}
