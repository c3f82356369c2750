package guard

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/feature/filters/blocklist"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Change is something that may decide visits.
type Change struct {
	// Kind and Name say what is changed, such as the list badnets. The name confirms the change.
	Kind, Name string
	// Domain is the only one whose visits it decides; empty: any.
	Domain link.Domain
	// IsUrgent says that it may be a repair, so that what cannot be forecast is not held against it.
	IsUrgent bool
	// Make makes it, in a store that only rehearses.
	Make func(ctx context.Context, store blocklist.Store) error
	// Links has what it does to links, if it has no Make. Only those that were visited lately are changed.
	Links map[link.Key]LinkChange
}

// CanBeRehearsed reports whether the change says what it does.
func (c Change) CanBeRehearsed() bool { return c.Make != nil || len(c.Links) > 0 }

// Subject names what is changed.
func (c Change) Subject() string {
	if c.Kind == c.Name {
		return c.Kind
	}
	return c.Kind + " " + c.Name
}

// Note returns the operation that raises the event about a change that was made in spite of findings, which are
// given in both languages.
func (c Change) Note(english, chinese string) *statepb.Operation {
	note := &statepb.NoteRisk{
		Subject: c.Subject(),
		Domain:  string(c.Domain),
		Text:    c.Subject() + ": " + english,
		Chinese: c.Name + "：" + chinese,
	}
	return &statepb.Operation{Operation: &statepb.Operation_NoteRisk{NoteRisk: note}}
}

// By returns the Make of a change that is one operation.
func By(operation *statepb.Operation) func(context.Context, blocklist.Store) error {
	return func(ctx context.Context, store blocklist.Store) error {
		result, err := store.Propose(ctx, &statepb.Command{Operations: []*statepb.Operation{operation}})
		if err != nil {
			return err
		}
		return state.Refused(result.GetOutcomes()[0])
	}
}

// Replacing returns the Make of a change that replaces a list.
func Replacing(put *statepb.PutBlocklist, entries *safety.List) func(context.Context, blocklist.Store) error {
	return func(ctx context.Context, store blocklist.Store) error {
		_, err := blocklist.Replace(ctx, store, blocklist.Replacement{Put: proto.CloneOf(put), Entries: entries})
		return err
	}
}

// Sending returns the Make of a change that is operations for blocklist.Send.
func Sending(operations []*statepb.Operation) func(context.Context, blocklist.Store) error {
	return func(ctx context.Context, store blocklist.Store) error {
		copied := proto.CloneOf(&statepb.Command{Operations: operations}) // Sending writes revisions into them.
		_, err := blocklist.Send(ctx, store, copied.GetOperations(), blocklist.Replacement{})
		return err
	}
}

// rehearsal is a store whose changes nobody else sees.
type rehearsal struct {
	*state.Rehearsal
	now time.Time
}

func (r rehearsal) Propose(_ context.Context, command *statepb.Command) (*statepb.Result, error) {
	command = proto.CloneOf(command) // Its operations are proposed afterwards, and applying changes them.
	command.Time = r.now.UnixNano()
	return r.Apply(command)
}

func (r rehearsal) ReadLatest(_ context.Context, read func(raftstore.Reader) error) error {
	return read(r.Rehearsal)
}
