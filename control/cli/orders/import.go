package orders

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/feature/customers/orderfile"
	"suodi/control/feature/transfer/exchange"
)

// manyBytes is the size from which a table takes long enough to say what is happening.
const manyBytes = 4 << 20

// importer runs order import.
type importer struct {
	line    *command.Line
	request client.ImportConversionsRequest
	reading reading
}

func importCommand(c *command.Line) *cobra.Command {
	in := &importer{line: c}
	cmd := &cobra.Command{
		Use: "import FILE", Short: "Import a table of orders",
		Long: "Import a table of orders, as CSV or a workbook. Phone numbers and e-mail addresses are hashed on this machine, and buyers' names and addresses are not sent. Each order counts once, however often it is imported. Exits with 1 if rows could not be read.",
		Example: "  suodi order import december.xlsx --dry-run\n" +
			"  suodi order import december.csv --currency EUR --column partner=Coupon --state 'Picked up=paid'",
		Args: usage.Args("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error { return in.run(cmd, args[0]) },
	}
	flags, r := cmd.Flags(), &in.request
	flags.BoolVar(&r.DryRun, "dry-run", false, "store nothing, and show what would be imported")
	flags.StringVar(&r.Domain, "domain", "", "`host` that the orders belong to (default: the default domain)")
	flags.StringArrayVar(&r.Column, "column", nil, "`field=column`: which column, by name or number, has the field order, customer, value, refunded, currency, state, refund_state, at or partner; nothing after = means none")
	flags.StringArrayVar(&r.State, "state", nil, "`text=meaning`: a state means paid, unpaid, cancelled or refunded")
	flags.StringVar(&r.Currency, "currency", "", "`code` of the currency, where the table names none")
	flags.StringVar(&r.Decimal, "decimal", "", "decimal `mark`, point or comma (default: as the amounts show)")
	flags.StringVar(&r.Dates, "dates", "", "`order` in dates, day-first or month-first (default: as the dates show)")
	flags.StringVar(&r.Day, "day", "", "`date` of orders that have none, such as 2026-12-01")
	flags.StringVar(&r.Rows, "rows", "", "`kind` of amounts where an order has several rows: those of orders, or of items (default: as the table shows)")
	flags.StringVar(&in.reading.country, "country", "", "country `code` of phone numbers that have none, such as 49")
	flags.BoolVar(&in.reading.own, "own-ids", false, "long numbers without a + are your own ids, not phone numbers")
	usage.Complete(cmd, "domain", c.CompleteDomains)
	for name, values := range map[string][]string{
		"column": nil, "state": nil, "currency": nil, "day": nil, "country": nil,
		"decimal": {"point", "comma"}, "dates": {"day-first", "month-first"}, "rows": {"orders", "items"},
	} {
		usage.Complete(cmd, name, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp))
	}
	return cmd
}

func (in *importer) run(cmd *cobra.Command, path string) error {
	in.reading.country = strings.TrimLeft(in.reading.country, "+0")
	if strings.Trim(in.reading.country, "0123456789") != "" {
		return usage.Wrong(cmd, "--country takes the digits that are dialled for a country, such as 49 or 86")
	}
	file, err := readFile(cmd, path)
	if err != nil {
		return err
	}
	cells, err := exchange.OpenCells(file, orderfile.RateNames)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if len(file) > manyBytes {
		in.line.Say("Reading %s …", path)
	}
	in.request.File = output.Shorten(output.Printable(filepath.Base(path)), 100)
	table, err := in.redact(cmd.Context(), cells)
	if err := errors.Join(err, cells.Close()); err != nil {
		return err
	}
	if len(table) > manyBytes {
		in.line.Say("Sending %s …", output.Count(bytes.Count(table, []byte("\n")), "line"))
	}
	result, got, err := in.send(cmd.Context(), table, in.request.DryRun)
	if err != nil {
		return err
	}
	if cells.OtherSheets > 0 {
		in.line.Say("Only the first sheet was read; the workbook has %s.", output.Count(cells.OtherSheets+1, "sheet"))
	}
	if in.line.JSON {
		err = in.line.WriteUnless(nil, got)
	} else {
		_, err = io.WriteString(cmd.OutOrStdout(), describe(result))
	}
	if err == nil && result.Wrong > 0 {
		return fmt.Errorf("%s could not be read", output.Count(result.Wrong, "row"))
	}
	return err
}

func readFile(cmd *cobra.Command, path string) ([]byte, error) {
	if path == "-" {
		return io.ReadAll(cmd.InOrStdin())
	}
	return os.ReadFile(path)
}

// redact asks the server what the columns are, and returns the table with only those that it reads.
func (in *importer) redact(ctx context.Context, cells *exchange.Cells) ([]byte, error) {
	// In the API a column called name says what was done, but in a shop's table it may have the buyer.
	if !slices.ContainsFunc(in.request.Column, func(c string) bool { return strings.HasPrefix(c, "name=") }) {
		in.request.Column = append(in.request.Column, "name=")
	}
	table, err := newRedacted(cells)
	if err != nil {
		return nil, err
	}
	header, _, err := in.send(ctx, table.text.Bytes(), true)
	if err != nil {
		return nil, err
	}
	if len(header.Columns) != len(cells.Header.Cells) {
		return nil, exchange.ErrNoHeader
	}
	people := &hasher{reading: in.reading, fetchKey: func() ([]byte, error) { return in.customerKey(ctx) }}
	err = table.addRows(cells, header, people)
	return table.text.Bytes(), err
}

func (in *importer) customerKey(ctx context.Context) ([]byte, error) {
	request := client.GetCustomerKeyRequest{Domain: in.request.Domain}
	answer, _, err := command.Ask(ctx, in.line, (*client.Client).GetCustomerKey, request)
	if err != nil {
		return nil, fmt.Errorf("get the key that hashes phone numbers (--column customer= imports without customers): %w", err)
	}
	in.request.Domain = answer.Domain // The ids are only valid there.
	return hex.DecodeString(answer.Key)
}

func (in *importer) send(
	ctx context.Context, table []byte, dryRun bool,
) (*client.ImportConversionsResult, *client.Response, error) {
	request := in.request
	request.DryRun = dryRun
	request.Body = client.Content{Reader: bytes.NewReader(table), Type: "text/csv"}
	return command.Ask(ctx, in.line, (*client.Client).ImportConversions, request)
}
