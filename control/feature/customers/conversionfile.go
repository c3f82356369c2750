package customers

import (
	"cmp"
	"context"
	"net/http"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/customers/orderfile"
	"suodi/control/feature/customers/orders"
	"suodi/control/lib/datetime"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/control/state/statepb"
)

const (
	// maxFileBytes is the size of the largest file of orders.
	maxFileBytes = 64 << 20
	// fileTimeout is how long such a file may take to arrive.
	fileTimeout = 5 * time.Minute
	// maxFileName is the length of a file's name in the list of imports.
	maxFileName = 200
)

type importConversionsInput struct {
	DryRun   bool     `query:"dry_run" doc:"Store nothing, and say what would be imported."`
	File     string   `query:"file" maxLength:"200" doc:"Name of the file, for the list of imports."`
	Domain   string   `query:"domain" maxLength:"253" doc:"Domain of the orders that have neither a domain nor a click; default: the default domain."`
	Columns  []string `query:"column,explode" maxItems:"50" doc:"Corrects which column has a field, by its name or its number from 1, such as value=Total or partner=7. With nothing after the =, no column has the field."`
	States   []string `query:"state,explode" maxItems:"100" doc:"Says what a state means: paid, unpaid, cancelled or refunded, such as Ready for pickup=paid."`
	Currency string   `query:"currency" maxLength:"3" doc:"Currency of the amounts for which the table names none."`
	Decimal  string   `query:"decimal" enum:"point,comma" doc:"Decimal mark; default: the one that the amounts show."`
	Dates    string   `query:"dates" enum:"day-first,month-first" doc:"Order of day and month in dates such as 03/11/2026; default: the one that the dates show."`
	Day      string   `query:"day" pattern:"^\\d{4}-\\d{2}-\\d{2}$" doc:"Date of the orders that have none, such as 2026-12-01."`
	Rows     string   `query:"rows" enum:"orders,items" doc:"Where an order has several rows: whether each has the amount of the order, or that of an item; default: what the table shows."`
	RawBody  []byte   `contentType:"text/csv"`
}

func (s *Service) registerConversionFiles(to *endpoint.Operations) {
	file := endpoint.Operation(
		"import-conversions", "POST /v1/conversions/file", "conversions",
		"Report orders from a table",
	)
	file.Description = "Reads CSV in any common encoding, or the first sheet of a workbook. The columns are the fields of POST /v1/conversions, or those that shops export. Sending the file again changes nothing, as each order counts once. Do not send buyers' names or phone numbers: suodi order import removes them first."
	file.MaxBodyBytes, file.BodyReadTimeout = maxFileBytes, fileTimeout
	endpoint.Register(to, file, s.importConversions)
}

func (s *Service) importConversions(ctx context.Context, in *importConversionsInput) (*importConversionsOutput, error) {
	checker, err := s.openChecker(ctx)
	if err != nil {
		return nil, err
	}
	options, err := in.options()
	if err != nil {
		return nil, err
	}
	options.Now = s.Now()
	options.Zone = func(domain string) *time.Location { return checker.Zone(cmp.Or(domain, in.Domain)) }
	table, err := orderfile.Read(ctx, in.RawBody, options)
	if err != nil {
		return nil, err
	}
	plan, err := checker.Plan(ctx, table, in.Domain, options.Now)
	if err != nil {
		return nil, err
	}
	out := showPlan(ctx, table, plan)
	out.Body.DryRun = in.DryRun
	if !in.DryRun {
		out.Body.Import, err = checker.Import(plan, in.File, s.changeFor(ctx))
	}
	return out, err
}

// changeFor returns how a request applies the many operations of an import. None needs an idempotency key: they can be
// repeated.
func (s *Service) changeFor(ctx context.Context) orders.Change {
	return func(op *statepb.Operation) (*statepb.Outcome, error) {
		outcome, _, err := s.Change(ctx, endpoint.NewRequest(endpoint.WriteInput{}, http.StatusOK), op)
		return outcome, err
	}
}

func (in *importConversionsInput) options() (options orderfile.Options, err error) {
	options.Decimal = map[string]byte{"point": '.', "comma": ','}[in.Decimal]
	dateOrders := map[string]datetime.Order{"day-first": datetime.DayFirst, "month-first": datetime.MonthFirst}
	options.Dates = dateOrders[in.Dates]
	options.Amounts = orderfile.Extent(in.Rows)
	if _, wrong := link.CleanText("file", in.File, maxFileName); wrong != nil {
		return options, endpoint.InQuery(wrong)
	}
	if in.Currency != "" {
		code, known := sales.ParseCurrency(in.Currency)
		if !known {
			return options, endpoint.QueryProblem("currency", in.Currency, "is not a currency; use a three-letter code, such as EUR")
		}
		options.Currency = code
	}
	if in.Day != "" {
		if options.Day, err = time.Parse(time.DateOnly, in.Day); err != nil {
			return options, endpoint.QueryProblem("day", in.Day, "is not a day of the calendar")
		}
	}
	for _, text := range in.Columns {
		field, column, found := strings.Cut(text, "=")
		if !found {
			return options, endpoint.QueryProblem("column", text, "must be a field and a column, such as value=Total")
		}
		options.Columns = append(options.Columns, orderfile.Choice{Field: orderfile.Field(field), Column: column})
	}
	options.States, err = statesOf(in.States)
	return options, err
}

func statesOf(texts []string) (map[string]orderfile.State, error) {
	meanings := map[string]orderfile.State{
		"paid": orderfile.StatePaid, "unpaid": orderfile.StateUnpaid,
		"cancelled": orderfile.StateCancelled, "refunded": orderfile.StateRefunded,
	}
	states := map[string]orderfile.State{}
	for _, text := range texts {
		cut := strings.LastIndexByte(text, '=')
		meaning, known := meanings[text[cut+1:]]
		if cut < 0 || !known {
			return nil, endpoint.QueryProblem("state", text, "must end in =paid, =unpaid, =cancelled or =refunded")
		}
		states[text[:cut]] = meaning
	}
	return states, nil
}
