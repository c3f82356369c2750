package state

import (
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxOperations is how many operations a command may have; link ids have room for no
// more.
const MaxOperations = 1 << idSequenceBits

// Machine applies commands. It is a stateless raftstore.StateMachine.
type Machine struct{}

// Apply turns one entry into writes. Its result is a *statepb.Result, or a []*statepb.Result for a
// batch of commands.
func (Machine) Apply(entry raftstore.Entry, _ raftstore.Reader, b raftstore.Batch) (any, error) {
	command, rows, err := decodeCommand(entry.Data)
	if err != nil {
		return nil, fmt.Errorf("entry %d is not a command: %w", entry.Index, err)
	}
	var plain [][]byte
	if rows != nil {
		defer rows.release() // results have none of an import's links
		plain = rows.plain
	}
	version, err := supportedClusterVersion(b)
	if err := errors.Join(err, checkKnown(command)); err != nil {
		return nil, err
	}
	summed := &summingBatch{Batch: b}
	if version >= DigestVersion {
		b = summed
	}
	a := &applier{batch: b, revision: link.Revision{Epoch: entry.Epoch, Index: entry.Index}, plain: plain}
	result, err := a.applyAll(command)
	if err != nil {
		return nil, err
	}
	return result, errors.Join(a.cache.write(b), a.writeDelta(), summed.storeSum())
}

// applier applies one Raft entry.
type applier struct {
	batch    raftstore.Batch
	revision link.Revision
	sequence uint64          // number of the next id in the entry; an operation may use several
	entries  []*feedpb.Entry // changes to publish to edges
	folding  map[string]bool // caches whether domains fold case
	indexing *indexing       // buffered index writes; nil: not buffered
	plain    [][]byte        // encoded links of an import: see simpleRows
	scratch  []byte          // reused by set and by fingerprintKey
	cache    entryCache

	chains    chainFinder // caches the domains that links lead to
	refolding bool        // the links of a domain that begins to fold case are being renamed

	// Of the command at hand:
	command *statepb.Command
	grant   auth.Grant // of the request's token, without its scopes; zero: the control plane's own command
	audit   auditing
	events  []event // for webhooks
}

func (a *applier) applyAll(command *statepb.Command) (any, error) {
	if len(command.GetBatch()) == 0 {
		return a.applyOne(command)
	}
	results := make([]*statepb.Result, 0, len(command.GetBatch()))
	for _, one := range command.GetBatch() {
		one.Time = command.GetTime()
		result, err := a.applyOne(one)
		if err != nil {
			return nil, err
		}
		results = append(results, result)
	}
	return results, nil
}

func (a *applier) applyOne(command *statepb.Command) (*statepb.Result, error) {
	a.command, a.grant, a.audit, a.events = command, auth.Grant{}, auditing{}, nil
	if refused, err := a.admit(); refused != nil || err != nil {
		return refused, err
	}
	if cached, err := a.cachedResult(); cached != nil || err != nil {
		return cached, err
	}
	result := &statepb.Result{}
	if a.sequence+creationsOf(a.command.GetOperations()...) > MaxOperations {
		for range a.command.GetOperations() {
			result.Outcomes = append(result.Outcomes, refuse(statepb.Refusal_REFUSAL_MALFORMED, "too many operations"))
		}
		return result, nil
	}
	filters := slices.ContainsFunc(a.command.GetOperations(), mayChangeChain)
	var before *feedpb.Chain
	if filters {
		var err error
		if before, err = feedChain(a.batch); err != nil {
			return nil, err
		}
	}
	for _, op := range a.command.GetOperations() {
		next := a.sequence + creationsOf(op)
		outcome, err := a.attempt(op)
		if err != nil {
			return nil, err
		}
		a.sequence = next
		outcome.Row = op.GetCreateLink().GetRow()
		result.Outcomes = append(result.Outcomes, outcome)
	}
	if filters {
		if err := a.publishChain(before); err != nil {
			return nil, err
		}
	}
	if err := a.cacheResult(result); err != nil {
		return nil, err
	}
	if err := a.writeEvents(); err != nil {
		return nil, err
	}
	return result, a.writeAudit()
}

// refuse returns the outcome of an operation that changes nothing. The detail is stored with the results of commands that may
// be retried, and their sizes say which results are kept: changing one breaks compatibility. The API words them anew.
func refuse(why statepb.Refusal, detail string) *statepb.Outcome {
	return &statepb.Outcome{Refusal: why, Detail: detail}
}

// done is the outcome of an operation that changed something.
func (a *applier) done() *statepb.Outcome {
	return &statepb.Outcome{Revision: feed.FromRevision(a.revision)}
}

// checkExpected refuses an operation unless the stored revision is the expected one; a nil outcome
// means that it is allowed. Expected is nil for any revision, and zero for a value that must not exist yet.
func checkExpected(expected *feedpb.Revision, found bool, at link.Revision) *statepb.Outcome {
	if expected == nil {
		return nil
	}
	want := feed.ToRevision(expected)
	if want == at && found != want.IsZero() {
		return nil
	}
	out := refuse(statepb.Refusal_REFUSAL_CHANGED, "")
	out.Revision = feed.FromRevision(at)
	return out
}

// set writes a message under a key at the command's revision.
func (a *applier) set(k []byte, m proto.Message) error {
	value, err := encode(a.scratch[:0], a.revision, m)
	if err != nil {
		return err
	}
	a.scratch = value
	a.batch.Set(k, value)
	return nil
}

// publish adds a key to this entry's delta for edges; a nil value removes the key there.
func (a *applier) publish(bucket uint16, k, value []byte) {
	a.entries = append(a.entries, &feedpb.Entry{Bucket: uint32(bucket), Key: k, Value: value})
}

// admit checks the command's token. The result is nil if the token is valid; if it was revoked or
// has expired since the request was accepted, all operations are refused.
func (a *applier) admit() (*statepb.Result, error) {
	hash := a.command.GetToken()
	if len(hash) == 0 {
		return nil, nil // the control plane's own command
	}
	token, err := a.tokenOf(hash)
	if err != nil {
		return nil, err
	}
	if token != nil && !Expired(token, a.command.GetTime()) {
		if admitted, err := a.admitHolder(token); admitted || err != nil {
			return nil, err
		}
	}
	refused := &statepb.Result{}
	for _, op := range a.command.GetOperations() {
		outcome := refuse(statepb.Refusal_REFUSAL_REVOKED, a.command.GetActor())
		outcome.Row = op.GetCreateLink().GetRow()
		refused.Outcomes = append(refused.Outcomes, outcome)
	}
	return refused, nil
}

// admitHolder sets what the holder of a valid token may do. It returns false if the token belongs to a
// user who has left.
func (a *applier) admitHolder(t *statepb.Token) (admitted bool, err error) {
	opener := t // whose rights count
	if by := t.GetSession().GetToken(); by != nil {
		if opener, err = GetToken(a.batch, by); err != nil {
			return false, err
		}
	}
	if opener.GetUser() == "" && opener.GetSession() == nil { // a service
		a.grant = auth.TokenGrant(nil, t.GetDomains(), opener.GetSpace()) // the API has checked its scopes
		return true, nil
	}
	holder, err := HolderOf(a.batch, t, a.command.GetTime())
	if err != nil || holder == nil {
		return false, err
	}
	a.grant = holder.Grant
	return true, nil
}

// attempt applies an operation, if it is permitted, and adds it to the audit log.
func (a *applier) attempt(op *statepb.Operation) (*statepb.Outcome, error) {
	row := operationOf(op)
	if row.unaudited {
		return a.applyPermitted(row, op)
	}
	if len(a.audit.Entities) >= maxEntities { // only counted
		outcome, err := a.applyPermitted(row, op)
		a.count(outcome)
		return outcome, err
	}
	touched := row.about(op)
	var c change
	var err error
	if !row.creates {
		if c.before, err = a.snapshot(touched); err != nil {
			return nil, err
		}
	}
	c.outcome, err = a.applyPermitted(row, op)
	if err != nil || c.outcome.GetFound() {
		return c.outcome, err
	}
	if row.creates {
		if touched, err = a.created(touched, row.about(op)); err != nil {
			return nil, err
		}
	}
	a.count(c.outcome)
	return c.outcome, a.note(op, touched, c)
}

// applyPermitted applies an operation if it is within the token's domains and touches nothing that
// belongs to another declaration.
func (a *applier) applyPermitted(row *operation, op *statepb.Operation) (*statepb.Outcome, error) {
	if outcome := a.checkDomains(row, op); outcome != nil {
		return outcome, nil
	}
	if outcome, err := a.checkReach(row, op); outcome != nil || err != nil {
		return outcome, err
	}
	if outcome, err := a.checkOwner(row, op); outcome != nil || err != nil {
		return outcome, err
	}
	outcome, err := row.apply(a, op)
	if err != nil {
		return nil, err
	}
	return outcome, a.recordOwner(row, op, outcome)
}

// checkDomains refuses an operation outside the domains that the token is limited to; nil is no
// refusal.
func (a *applier) checkDomains(row *operation, op *statepb.Operation) *statepb.Outcome {
	allowed := a.grant.Domains
	if len(allowed) == 0 || row.people && (a.grant.Person || a.grant.Manage != nil) {
		return nil
	}
	for _, domain := range row.domainsOf(op) {
		if !slices.Contains(allowed, domain) {
			return refuse(statepb.Refusal_REFUSAL_FORBIDDEN, domain)
		}
	}
	return nil
}

// setPlain writes a message without a revision.
func (a *applier) setPlain(k []byte, m proto.Message) error {
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	if err == nil {
		a.batch.Set(k, value)
	}
	return err
}

// getPlain reads what setPlain wrote.
func getPlain(r raftstore.Reader, k []byte, m proto.Message) (found bool, err error) {
	value, found, err := r.Get(k)
	if err != nil || !found {
		return false, err
	}
	if err := proto.Unmarshal(value, m); err != nil {
		return false, fmt.Errorf("state key %q: %w", k, err)
	}
	return true, nil
}
