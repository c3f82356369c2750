package bulk

import (
	"context"
	"io"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// Export selects links to export, and the format.
type Export struct {
	Format exchange.Format
	Query  state.LinkQuery
	// Spreadsheet writes CSV as spreadsheets open it: see exchange.Writer.ForSpreadsheets.
	Spreadsheet bool
	// PasswordHashes includes the hashes of passwords, in formats that support them.
	PasswordHashes bool
	// HideClicks leaves out how often links were clicked, for readers who may not know.
	HideClicks bool
	// By sorts links by the clicks of people between two days, inclusive, most clicked first; nil:
	// no particular order.
	By *[2]clicks.Day
}

// Export writes links from one consistent view of the state, with *** for secret parameters. Before
// writing, it calls begin with the view's revision to get the writer. It returns the links that the
// format cannot represent.
func (j *Jobs) Export(ctx context.Context, out Export, begin func(link.Revision) io.Writer) (omitted exchange.Omitted, err error) {
	err = j.store.ReadLocal(ctx, func(r raftstore.Reader) error {
		view, err := j.catalog.Read(r)
		if err != nil {
			return err
		}
		head, err := state.Head(r)
		if err != nil {
			return err
		}
		w, err := exchange.NewWriter(begin(head), out.Format, view.BaseURL)
		if err != nil {
			return err
		}
		if out.Spreadsheet {
			w.ForSpreadsheets()
		}
		w.InTimeZones(view.TimeZones())
		w.CountWith(linkCounts{r, today(), out.HideClicks})
		var failed error
		write := func(l *link.Link) bool {
			l.Space = view.ShowSpace(l.Space)
			if l.Filters = view.ShowBindings(l.Filters); !out.PasswordHashes {
				l.PasswordHash = ""
			}
			failed = w.Write(l)
			return failed == nil
		}
		if out.By != nil {
			err = state.EachByClicks(r, out.Query, out.By[0], out.By[1], write)
		} else {
			err = state.EachLink(r, out.Query, link.Key{}, write)
		}
		if failed != nil {
			return failed
		}
		if err != nil {
			return err
		}
		omitted = w.Omitted()
		return w.Flush()
	})
	return omitted, err
}
