package bulk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"suodi/control/feature/links/reach"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// row is a row of a file that is being imported.
type row struct {
	exchange.Row
	record  exchange.Record
	old     *link.Link // the link that exists already; nil: none, or not looked for
	refusal error      // why it is invalid as a new link
	awaits  bool       // it leads to a short link that does not exist
}

// operation returns the operation that imports the rows of a chunk, and the keys of those that lead to a short link
// which does not exist.
func (m *importRun) operation(ctx context.Context, c chunk) (op *statepb.ImportLinks, awaiting []*statepb.ImportedLink, err error) {
	op = &statepb.ImportLinks{Id: m.id, First: c.first, Last: c.last, Conflict: m.conflict, Links: make([]*statepb.ImportedLink, 0, len(c.records))}
	spare, _ := m.spare.Get().(*[]row)
	if spare == nil {
		spare = new(make([]row, maxRows))
	}
	defer m.spare.Put(spare)
	all, rows := (*spare)[:len(c.records)], make([]*row, 0, len(c.records))
	clear(all)
	for i := range all {
		all[i].record = c.records[i]
		if m.parse(&all[i]) {
			rows = append(rows, &all[i])
		} else {
			op.Notes = appendLosses(op.Notes, &all[i].Row)
		}
	}
	if m.dry {
		m.meetElsewhere(rows)
	}
	if err := m.followShortLinks(ctx, rows); err != nil {
		return nil, nil, err
	}
	var version uint32
	err = m.store.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		version, err = state.ClusterVersion(r)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	if m.reader.Format() == exchange.NDJSON && len(m.tags) == 0 { // which has all fields
		err = m.checkAll(ctx, rows)
	} else {
		op.Completed, err = version >= 3, m.complete(ctx, rows) // from this version on, nodes refuse rows whose links have changed
	}
	if err != nil {
		return nil, nil, err
	}
	warnings := hostWarnings{catalog: m.links.View, known: map[string]string{}}
	for _, row := range rows {
		m.add(op, row, version, warnings)
		if row.awaits {
			awaiting = append(awaiting, &statepb.ImportedLink{Link: &statepb.Link{Domain: string(row.Link.Domain), Slug: string(row.Link.Slug)}})
		}
	}
	slices.SortStableFunc(op.Notes, func(a, b *statepb.RowNote) int { return cmp.Compare(a.GetRow(), b.GetRow()) })
	return op, awaiting, nil
}

// parse parses a row from its record and fills in defaults for fields that it leaves out; ok is
// false for a row that makes no link.
func (m *importRun) parse(row *row) (ok bool) {
	if !m.reader.Parse(row.record, &row.Row) || row.IsRule {
		return false
	}
	if row.Err == nil && m.template != nil {
		row.Err = catalog.FillFromTemplate(&row.Link, m.template)
	}
	if row.Link.Domain == "" {
		row.Link.Domain = m.defaultDomain()
	}
	return true
}

// defaultDomain returns the domain of rows that name none.
func (m *importRun) defaultDomain() link.Domain {
	if only := m.links.Grant.Domains; len(only) == 1 {
		return link.Domain(only[0])
	}
	return m.links.Default
}

// appendLosses appends the notes on what was not carried over from a row.
func appendLosses(notes []*statepb.RowNote, row *exchange.Row) []*statepb.RowNote {
	slug := shortened(string(row.Link.Slug))
	for _, loss := range row.Lost {
		notes = append(notes, &statepb.RowNote{
			Row: row.Number, Slug: slug, Field: shortened(loss.Field), Text: shortened(loss.Text),
		})
	}
	return notes
}

// complete fills in, for links that exist, the fields that the file has no column for,
// and checks the rows.
func (m *importRun) complete(ctx context.Context, rows []*row) error {
	if err := m.lookUp(ctx, rows); err != nil {
		return err
	}
	if err := m.keepClicks(ctx, rows); err != nil {
		return err
	}
	for _, row := range rows {
		row.KeepPassword(row.old)
		row.SpendQuota(row.old)
		if row.old != nil {
			m.reader.Keep(&row.Link, row.old)
		}
		for _, tag := range m.tags { // for new links, which keep them when the file is imported again
			if row.old == nil || slices.Contains(row.old.Tags, tag) {
				row.Link.Tags = append(slices.Clip(row.Link.Tags), tag)
			}
		}
		if row.Err == nil {
			row.Err = m.check(&row.Link, row.old)
		}
	}
	return nil
}

// keepClicks ignores clicks that were counted here and are imported again with a file in another
// service's format: they would count twice.
func (m *importRun) keepClicks(ctx context.Context, rows []*row) error {
	if m.reader.Format().HoldsAll() {
		return nil
	}
	rows = slices.DeleteFunc(slices.Clone(rows), func(row *row) bool { return row.old == nil || row.Link.ImportedClicks <= row.old.ImportedClicks })
	if len(rows) == 0 {
		return nil
	}
	return m.store.ReadLocal(ctx, func(r raftstore.Reader) error {
		counts := linkCounts{reader: r, today: today()}
		for _, row := range rows {
			here, err := counts.Clicks(row.old)
			if err != nil {
				return err
			}
			if row.Link.ImportedClicks <= row.old.ImportedClicks+here {
				row.Link.ImportedClicks = row.old.ImportedClicks
			}
		}
		return nil
	})
}

// checkAll checks rows that have every field. It looks up existing links only for rows that would
// be refused, as a link may keep values that it already has, and for those with a password whose
// hash the file lacks, a partly used quota, or a destination that not all visitors get.
func (m *importRun) checkAll(ctx context.Context, rows []*row) error {
	var refused []*row
	for _, row := range rows {
		if row.Err != nil {
			continue
		}
		row.refusal = m.check(&row.Link, nil)
		mayMissVisitors := m.conflict == statepb.Conflict_CONFLICT_UPDATE && reach.HasDetours(&row.Link)
		if row.refusal != nil || row.NeedsPassword() || row.TellsVisitsLeft() || mayMissVisitors {
			m.parse(row) // again, because the check has changed it
			refused = append(refused, row)
		}
	}
	if refused == nil {
		return nil
	}
	err := m.lookUp(ctx, refused)
	for _, row := range refused {
		row.KeepPassword(row.old)
		row.SpendQuota(row.old)
		if row.Err = row.refusal; row.old != nil || row.refusal == nil {
			row.Err = m.check(&row.Link, row.old)
		}
	}
	return err
}

// lookUp finds the existing links of valid rows.
func (m *importRun) lookUp(ctx context.Context, rows []*row) error {
	keys := make([]link.Key, len(rows))
	for i, row := range rows {
		if row.Err != nil {
			continue
		}
		key, err := keyOf(&row.Link)
		if err != nil {
			continue // reported when the row is checked
		}
		keys[i] = m.folded(key)
	}
	return m.store.ReadLatest(ctx, func(r raftstore.Reader) error {
		return state.GetLinks(r, keys, func(i int, old *link.Link) { rows[i].old = old })
	})
}

// add adds a row to an operation, at a cluster version.
func (m *importRun) add(op *statepb.ImportLinks, row *row, version uint32, hosts hostWarnings) {
	if row.Err != nil {
		note := failure(row.Number, shortened(string(row.Link.Slug)), row.Err)
		if row.awaits && note.GetField() == "url" {
			note.Text = sentence(
				link.Refuse(
					"url",
					row.Link.URL,
					"is a short link that does not exist or does more than redirect",
					"create it first, or enter the address that this link should redirect to",
				),
			)
		}
		op.Notes = append(op.Notes, note)
		return
	}
	for _, f := range row.Link.DropNewer(version) {
		row.Lost = append(row.Lost, exchange.Loss{Field: f.Name, Text: fmt.Sprintf(
			"was left out: it requires cluster version %d; run `suodi cluster finalize` first", f.Version)})
	}
	op.Notes = appendLosses(op.Notes, &row.Row)
	if row.old != nil && m.conflict == statepb.Conflict_CONFLICT_UPDATE {
		if warning := reach.Check(row.old, &row.Link); warning != nil {
			op.Notes = append(op.Notes, &statepb.RowNote{
				Row: row.Number, Slug: shortened(string(row.Link.Slug)), Field: warning.Field, Text: warning.Text,
			})
		}
	}
	catalog.EachAddress(&row.Link, func(field, url string) {
		if url == "" {
			return
		}
		if warning := hosts.of(url); warning != "" {
			op.Notes = append(op.Notes, &statepb.RowNote{Row: row.Number, Slug: shortened(string(row.Link.Slug)), Field: field, Text: warning})
		}
	})
	stored := state.FromLink(&row.Link)
	if at := row.Link.CreatedAt; !at.IsZero() {
		stored.CreatedAt = at.UnixNano()
	}
	if at := row.Link.UpdatedAt; !at.IsZero() {
		stored.UpdatedAt = at.UnixNano()
	}
	stored.CreatedBy = row.Link.CreatedBy
	one := &statepb.ImportedLink{Row: row.Number, Link: stored}
	if op.GetCompleted() && row.old != nil {
		one.Expected = feed.FromRevision(row.old.Revision)
	}
	op.Links = append(op.Links, one)
}

// hostWarnings caches the warnings about the hosts of a chunk.
type hostWarnings struct {
	catalog *catalog.View
	known   map[string]string
}

// of returns a warning if the host of a canonical URL is suspicious, else "".
func (h hostWarnings) of(url string) string {
	host := safety.Host(url)
	warning, known := h.known[host]
	if known {
		return warning
	}
	if destination, err := link.ParseDestination(url, link.DestinationPolicy{}); err == nil {
		switch warnings, like := h.catalog.Warnings(destination); {
		case like != "":
			warning = "leads to " + destination.HostUnicode + ", which looks like " + like + " but is a different host"
		case len(warnings) > 0:
			warning = "leads to " + destination.HostUnicode + ", which contains look-alike letters: it may imitate another host"
		}
	}
	h.known[host] = warning
	return warning
}

// failure returns the note of a row that was not imported.
func failure(row uint64, slug string, err error) *statepb.RowNote {
	note := &statepb.RowNote{Row: row, Failed: true, Slug: slug}
	var problems link.Problems
	var field *link.FieldError
	switch {
	case errors.As(err, &problems):
		note.Field, note.Text = problems[0].Field, sentence(problems[0])
	case errors.As(err, &field):
		note.Field, note.Text = field.Field, sentence(field)
	default:
		note.Text = shortened(err.Error())
	}
	return note
}

// sentence returns the message of a field error without the field's name.
func sentence(e *link.FieldError) string {
	unnamed := *e
	unnamed.Field = ""
	return unnamed.Error()[1:]
}

// shortened truncates a long text from a file.
func shortened(text string) string {
	if len(text) > 300 {
		return fmt.Sprintf("%.200q…", text[:200])
	}
	return strings.ToValidUTF8(text, "\ufffd")
}

// check normalizes the link of a row; old is the existing one, nil for none.
func (m *importRun) check(l, old *link.Link) error {
	if l.State == link.StateBanned && l.BanReason == "" {
		l.BanReason = "banned before it was imported"
	}
	if l.Slug == "" {
		return &link.FieldError{Field: "slug", Reason: "is missing", Hint: "give each row a slug, so that importing the file again finds the same link"}
	}
	if now := time.Now(); l.CreatedAt.After(now) || l.UpdatedAt.After(now) {
		l.CreatedAt, l.UpdatedAt = time.Time{}, time.Time{} // the file's clock is wrong
	}
	l.ID = ""
	if old == nil {
		old = &m.none
	}
	return m.links.Normalize(l, old)
}

func keyOf(l *link.Link) (link.Key, error) {
	domain, err := link.ParseDomain(string(l.Domain))
	if err != nil {
		return link.Key{}, err
	}
	slug, err := link.ParseSlug(string(l.Slug))
	return link.Key{Domain: domain, Slug: slug}, err
}
