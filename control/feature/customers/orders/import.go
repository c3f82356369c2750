package orders

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxBatchBytes is about how many bytes of a table's orders share an entry.
const maxBatchBytes = 256 << 10

// ErrNoImport is returned for an import that has expired, or that somebody may not see.
var ErrNoImport = errors.New("there is no such import; imports can be undone for 30 days")

// NewerImportError refuses to undo an import before a newer one. Its text is for users.
type NewerImportError struct{ error }

// Change applies an operation, and returns an error if the state refuses it.
type Change func(*statepb.Operation) (*statepb.Outcome, error)

// Import carries out a plan, and returns the id of the import. That is 0 if there is nothing to store, and until the
// cluster's version has imports. If it fails, the import is listed with the part that was stored.
func (c *Checker) Import(plan *Plan, file string, change Change) (id uint64, err error) {
	// An older cluster refuses to begin, in words, rather than store only the part of a plan that it can.
	isNew := func(sale *feedpb.Sale) bool { return sale.GetNamed() || sale.GetCancels() }
	if len(plan.Sales) > 0 && (c.version >= state.OrderImportVersion || slices.ContainsFunc(plan.Sales, isNew)) {
		begin := &statepb.ImportOrders{Record: plan.record(file, c.grant.Space)}
		out, err := change(&statepb.Operation{Operation: &statepb.Operation_ImportOrders{ImportOrders: begin}})
		if err != nil {
			return 0, err
		}
		id = out.GetOrderImport().GetId()
	}
	for rest := plan.Sales; len(rest) > 0; {
		count := 0
		for size := 0; count < len(rest) && size < maxBatchBytes; count++ {
			size += proto.Size(rest[count])
		}
		op := c.Operation(rest[:count]...)
		op.GetAddSales().ImportId = id
		if _, err := change(op); err != nil {
			return id, err
		}
		rest = rest[count:]
	}
	return id, nil
}

// Listed is an import as somebody sees it.
type Listed struct {
	*statepb.OrderImport
	// UndoFirst is the id of a newer import that must be undone before; 0: none.
	UndoFirst uint64
}

// Imports returns the newest imports whose orders a grant could have reported, at most limit.
func Imports(r raftstore.Reader, grant auth.Grant, now time.Time, limit int) ([]Listed, error) {
	all, err := state.OrderImports(r, now)
	var listed []Listed
	for _, record := range all {
		if len(listed) < limit && mayUndo(grant, record) {
			listed = append(listed, Listed{record, state.UndoFirst(all, record).GetId()})
		}
	}
	return listed, err
}

func mayUndo(grant auth.Grant, record *statepb.OrderImport) bool {
	return !slices.ContainsFunc(record.GetDomains(), func(domain string) bool {
		if grant.Space == "" {
			return grant.OfEditedDomains().Permit(domain) != nil
		}
		mayChange := grant.Permit(domain) == nil && grant.Changeable().Has(domain, grant.Space, "")
		return !mayChange || record.GetSpace() != grant.Space
	})
}

// FindUndoable returns an import that a grant may undo now. Its errors are ErrNoImport and NewerImportError.
func FindUndoable(r raftstore.Reader, grant auth.Grant, id uint64, now time.Time) (*statepb.OrderImport, error) {
	all, err := state.OrderImports(r, now)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(all, func(record *statepb.OrderImport) bool { return record.GetId() == id })
	if i < 0 || !mayUndo(grant, all[i]) {
		return nil, ErrNoImport
	}
	newer := state.UndoFirst(all, all[i])
	if newer != nil && all[i].GetStatus() == statepb.OrderImport_STATUS_UNSPECIFIED {
		return nil, &NewerImportError{fmt.Errorf("import %d is newer; undo it first", newer.GetId())}
	}
	return all[i], nil
}

// Undo undoes an import, or the rest of it if that was interrupted, and returns it as it is then.
func Undo(ctx context.Context, record *statepb.OrderImport, change Change) (*statepb.OrderImport, error) {
	begin := &statepb.UndoOrderImport{Id: record.GetId(), Domains: record.GetDomains()}
	op := &statepb.Operation{Operation: &statepb.Operation_UndoOrderImport{UndoOrderImport: begin}}
	for record.GetStatus() != statepb.OrderImport_STATUS_UNDONE {
		out, err := change(op)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return nil, err
		}
		record = out.GetOrderImport()
		revert := &statepb.RevertOrders{Id: record.GetId(), Domains: record.GetDomains()}
		op = &statepb.Operation{Operation: &statepb.Operation_RevertOrders{RevertOrders: revert}}
	}
	return record, nil
}
