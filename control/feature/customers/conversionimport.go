package customers

import (
	"context"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/customers/orders"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type orderImportBody struct {
	ID            uint64           `json:"id"`
	File          string           `json:"file" doc:"Name of the file; empty: none was given."`
	Domains       []string         `json:"domains"`
	Space         string           `json:"space,omitempty" doc:"Space that the token of the import was limited to."`
	CreatedAt     time.Time        `json:"created_at"`
	CreatedBy     string           `json:"created_by"`
	CreatedByName string           `json:"created_by_name"`
	Orders        int              `json:"orders" doc:"Number of the table's orders that count."`
	Sums          []campaign.Value `json:"sums" doc:"Their value after refunds, by currency."`
	FirstDay      string           `json:"first_day,omitempty"`
	LastDay       string           `json:"last_day,omitempty"`
	Status        string           `json:"status" enum:"imported,incomplete,undoing,undone" doc:"incomplete: it is still running, or was interrupted; send the file again, or undo it. undoing: undoing is still running, or was interrupted; undo it again."`
	Reports       int              `json:"reports" doc:"Number of its orders, refunds and cancellations."`
	Stored        int              `json:"stored" doc:"How many of these have been stored."`
	UndoUntil     time.Time        `json:"undo_until"`
	UndoFirst     uint64           `json:"undo_first,omitempty" doc:"Id of a newer import that must be undone before this one."`
	Removed       int              `json:"removed" doc:"Number of orders that undoing has deleted."`
	Restored      int              `json:"restored" doc:"Number of orders that undoing has put back as they were."`
	Kept          int              `json:"kept" doc:"Number of orders that undoing has left, because they had been reported again."`
}

type listOrderImportsInput struct {
	Limit int `query:"limit" minimum:"1" maximum:"10000" default:"100"`
}

type orderImportsOutput struct {
	Body struct {
		Imports []orderImportBody `json:"imports" doc:"Newest first."`
	}
}

type undoOrderImportInput struct {
	ID uint64 `path:"id" doc:"Id of the import."`
}

type orderImportOutput struct{ Body orderImportBody }

func (s *Service) registerOrderImports(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-conversion-imports", "GET /v1/conversions/imports", "conversions",
		"List the tables of orders that were imported in the last 30 days",
	)
	endpoint.Register(to, list, s.listOrderImports)

	undo := endpoint.Operation(
		"undo-conversion-import", "POST /v1/conversions/imports/{id}/undo", "conversions",
		"Undo an import of orders",
	)
	undo.Description = "Deletes the orders and customers that it added and restores those that it changed, unless they were reported again since. Commissions that have been paid stay on their statement, and the difference goes into the next. Newer imports must be undone first. Repeating the request changes nothing."
	endpoint.Register(to, undo, s.undoOrderImport)
}

func (s *Service) listOrderImports(ctx context.Context, in *listOrderImportsInput) (*orderImportsOutput, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*orderImportsOutput, error) {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return nil, err
		}
		listed, err := orders.Imports(r, endpoint.CallerOf(ctx).Grant(), s.Now(), in.Limit)
		out := &orderImportsOutput{}
		out.Body.Imports = []orderImportBody{}
		for _, one := range listed {
			out.Body.Imports = append(out.Body.Imports, showOrderImport(one, view.Actors[one.GetCreatedBy()]))
		}
		return out, err
	})
}

func (s *Service) undoOrderImport(ctx context.Context, in *undoOrderImportInput) (*orderImportOutput, error) {
	record, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*statepb.OrderImport, error) {
		return orders.FindUndoable(r, endpoint.CallerOf(ctx).Grant(), in.ID, s.Now())
	})
	if err != nil {
		return nil, err
	}
	view, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	record, err = orders.Undo(ctx, record, s.changeFor(ctx))
	if err != nil {
		return nil, err
	}
	body := showOrderImport(orders.Listed{OrderImport: record}, view.Actors[record.GetCreatedBy()])
	return &orderImportOutput{Body: body}, nil
}

func showOrderImport(one orders.Listed, author string) orderImportBody {
	sums := map[string]int64{}
	for _, sum := range one.GetSums() {
		sums[sum.GetCurrency()] = sum.GetValue()
	}
	created := endpoint.Time(one.GetCreatedAt())
	return orderImportBody{
		ID:            one.GetId(),
		File:          one.GetFile(),
		Domains:       one.GetDomains(),
		Space:         one.GetSpace(),
		CreatedAt:     created,
		CreatedBy:     one.GetCreatedBy(),
		CreatedByName: author,
		Orders:        int(one.GetOrders()),
		Sums:          campaign.ValuesOf(sums),
		FirstDay:      one.GetFirstDay(),
		LastDay:       one.GetLastDay(),
		Status:        statusOfImport(one.OrderImport),
		Reports:       int(one.GetReports()),
		Stored:        int(one.GetStored()),
		UndoUntil:     created.Add(state.KeepOrderImports),
		UndoFirst:     one.UndoFirst,
		Removed:       int(one.GetRemoved()),
		Restored:      int(one.GetRestored()),
		Kept:          int(one.GetKept()),
	}
}

func statusOfImport(record *statepb.OrderImport) string {
	switch {
	case record.GetStatus() == statepb.OrderImport_STATUS_UNDONE:
		return "undone"
	case record.GetStatus() == statepb.OrderImport_STATUS_UNDOING:
		return "undoing"
	case record.GetStored() < record.GetReports():
		return "incomplete"
	}
	return "imported"
}
