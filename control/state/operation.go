package state

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// operation describes one kind of operation to the control plane.
//
// To add one:
//
//  1. write its message in control/state/statepb/state.proto, and a line in the oneof
//     "operation" there; run `make generate`;
//  2. write the method of applier that applies it, and add a row to its subject's table, such as linkOperations.
//     Its version is the next cluster version, or the latest one if that has not been released, with a line in
//     clusterversion.go: proposed any earlier, it halts nodes that do not know it;
//  3. propose it: from a handler in control/feature, or from the leader's work in control/leader;
//  4. name it in Chinese in control/console/web/src/pages/fleet/operations.ts; without that the
//     audit page shows it in English.
//
// For an object that is stored and deleted as a whole under a name, kind has the methods and the rows:
// linktemplate.go is an example.
//
// Nodes of two versions must apply an entry alike: a change to apply, to the audit columns or to
// what an operation touches changes what is stored.
type operation struct {
	// apply writes the operation's changes. Build it with call, or with callOn if one part of the
	// operation is required.
	apply func(a *applier, op *statepb.Operation) (*statepb.Outcome, error)

	// touches returns the one entity that the operation changes; nil: none.
	touches func(op *statepb.Operation) entity
	creates bool // the entity does not exist before
	removes bool // the entity does not exist afterwards, and no longer belongs to a declaration
	// domains are those an operation is limited to; nil: the domain of the link it touches. A token
	// limited to some domains may change nothing outside them. "" is all domains.
	domains func(op *statepb.Operation) []string
	// people may do it in person whatever domains their roles are for: with their own account and tokens, or with the
	// people of a domain that they own. The API checks whose it is.
	people bool
	// creations returns how many links the operation may create; nil: one at most.
	creations func(op *statepb.Operation) int

	// version is the cluster version that must be in force before the operation is proposed; 0:
	// any, as for those of version 1. versionOf returns the version that the operation's fields
	// require; nil: any.
	version   uint32
	versionOf func(op *statepb.Operation) uint32

	unaudited bool                                         // not a user's action, or it writes the record itself
	summary   func(op *statepb.Operation, c change) string // for the audit log, without secrets; nil: none

	forming      bool // allowed while the cluster still waits for its voters
	sharesEntry  bool // its command may share a Raft entry with others that touch other links
	changesChain bool // it may change which filters edges run
	// background: its commands have an entry of their own, one at a time, and do not delay others.
	background bool
}

// operationTable has rows for operations of state.proto, by their names there.
type operationTable = map[protoreflect.Name]*operation

// operationTables are the tables of all subjects. A test holds that each operation is in exactly one.
var operationTables = []operationTable{
	linkOperations, groupOperations, clickOperations, importOperations, domainOperations, campaignOperations,
	saleOperations, filterOperations, webhookOperations, peopleOperations, clusterOperations, siteOperations,
	workerOperations,
}

// operations has a row for every operation.
var operations = joinTables(operationTables)

func joinTables(tables []operationTable) operationTable {
	all := operationTable{}
	for _, table := range tables {
		maps.Copy(all, table)
	}
	return all
}

// call returns an apply function, given the getter of an operation's message and the method that
// applies it.
func call[M any](message func(*statepb.Operation) M, method func(*applier, M) (*statepb.Outcome, error)) func(*applier, *statepb.Operation) (*statepb.Outcome, error) {
	return func(a *applier, op *statepb.Operation) (*statepb.Outcome, error) { return method(a, message(op)) }
}

// callOn is call for an operation with a required part, such as the domain to store. Without it the
// operation is refused before anything is written.
func callOn[M, P any](
	message func(*statepb.Operation) M, part func(M) *P, method func(*applier, M) (*statepb.Outcome, error),
) func(*applier, *statepb.Operation) (*statepb.Outcome, error) {
	return func(a *applier, op *statepb.Operation) (*statepb.Outcome, error) {
		m := message(op)
		if part(m) == nil {
			return refuse(statepb.Refusal_REFUSAL_MALFORMED, ""), nil
		}
		return method(a, m)
	}
}

// silent returns the row of an operation that is not a user's action.
func silent[M any](message func(*statepb.Operation) M, method func(*applier, M) (*statepb.Outcome, error), version uint32) *operation {
	return &operation{apply: call(message, method), unaudited: true, version: version}
}

// unknownOperation is the row of an empty or retired operation.
var unknownOperation = &operation{
	apply: func(*applier, *statepb.Operation) (*statepb.Outcome, error) {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, ""), nil
	},
}

var operationField = (&statepb.Operation{}).ProtoReflect().Descriptor().Oneofs().ByName("operation")

// operationOf returns an operation's row.
func operationOf(op *statepb.Operation) *operation {
	if field := op.ProtoReflect().WhichOneof(operationField); field != nil {
		return operations[field.Name()]
	}
	return unknownOperation
}

// actionOf returns an operation's name as the audit log shows it.
func actionOf(op *statepb.Operation) string {
	field := op.ProtoReflect().WhichOneof(operationField)
	switch {
	case field == nil:
		return "unknown"
	case namedListVersion(op) > 0:
		return strings.ReplaceAll(strings.Replace(string(field.Name()), "blocklist", "list", 1), "_", "-")
	}
	return strings.ReplaceAll(string(field.Name()), "_", "-")
}

// about returns the entity that an operation touches.
func (o *operation) about(op *statepb.Operation) entity {
	if o.touches == nil {
		return entity{}
	}
	return o.touches(op)
}

// allDomains marks an operation that is not limited to some domains.
var allDomains = []string{""}

func noDomain(*statepb.Operation) []string { return nil }

// within sets the domains that an operation is limited to.
func (o *operation) within(domains func(*statepb.Operation) []string) *operation {
	o.domains = domains
	return o
}

// needing sets the function that returns the cluster version that an operation's fields require.
func (o *operation) needing(versionOf func(*statepb.Operation) uint32) *operation {
	o.versionOf = versionOf
	return o
}

// domainsOf returns the domains that an operation is limited to.
func (o *operation) domainsOf(op *statepb.Operation) []string {
	if o.domains != nil {
		return o.domains(op)
	}
	return []string{string(o.about(op).link.Domain)}
}

// creationsOf returns how many ids operations may use: each at least one.
func creationsOf(operations ...*statepb.Operation) (n uint64) {
	for _, op := range operations {
		created := 1
		if row := operationOf(op); row.creations != nil {
			created = max(1, row.creations(op))
		}
		n += uint64(created)
	}
	return n
}

func mayChangeChain(op *statepb.Operation) bool { return operationOf(op).changesChain }

// WaitsForVoters reports whether a command must wait until all voters of a new cluster have joined:
// data that only some of them store could be lost with them.
func WaitsForVoters(command *statepb.Command) bool {
	return slices.ContainsFunc(command.GetOperations(), func(op *statepb.Operation) bool {
		return !operationOf(op).forming
	})
}

// InBackground reports whether a command must not delay others.
func InBackground(command *statepb.Command) bool {
	return len(command.GetOperations()) > 0 && operationOf(command.GetOperations()[0]).background
}

// Touches returns the links that a command changes. Commands that touch different links may share a
// Raft entry; a command that is alone must have an entry of its own.
func Touches(command *statepb.Command) (links []link.Key, alone bool) {
	for _, op := range command.GetOperations() {
		row := operationOf(op)
		if !row.sharesEntry {
			return nil, true
		}
		if e := row.about(op); e.kind == "link" {
			links = append(links, e.link)
		}
	}
	return links, false
}
