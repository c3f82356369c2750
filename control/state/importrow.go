package state

import (
	"bytes"
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// importer applies one operation of an import or a bulk edit.
type importer struct {
	*applier
	job      *statepb.Import
	conflict statepb.Conflict
	records  recorder
	domains  map[string]bool
	aliases  bool               // some row had aliases
	notes    []*statepb.RowNote // on rows, in the order of import
	first    uint64             // the sequence of the first row
	created  [][]byte           // the flat keys of new links, indexed by sequence minus first
}

func (a *applier) importLinks(op *statepb.ImportLinks) (*statepb.Outcome, error) {
	job := &statepb.Import{}
	_, found, err := get(a.batch, importKey(op.GetId()), job)
	if err != nil {
		return nil, err
	}
	if !found || job.GetStatus() != statepb.ImportStatus_IMPORT_STATUS_RUNNING {
		return refuse(statepb.Refusal_REFUSAL_NO_IMPORT, op.GetId()), nil
	}
	if op.GetFirst() == 0 || op.GetLast() < op.GetFirst() || len(job.GetAhead()) >= maxAhead && op.GetFirst() > job.GetRows()+1 {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "rows out of order"), nil
	}
	m := &importer{
		applier: a, job: job, conflict: op.GetConflict(),
		records: recorder{reader: a.batch}, domains: map[string]bool{},
	}
	rows, err := m.place(op.GetLinks())
	if err != nil {
		return nil, err
	}
	if op.GetCompleted() {
		if moved, err := confirm(rows); moved != nil || err != nil {
			return moved, err
		}
	}
	if !isImported(job, op.GetFirst()) {
		job.Unchanged += op.GetUnchanged()
	}
	if err := m.rows(rows, len(op.GetLinks())); err != nil {
		return nil, err
	}
	for _, note := range op.GetNotes() {
		if isImported(job, note.GetRow()) {
			continue
		}
		if err := m.note(note); err != nil {
			return nil, err
		}
	}
	addSpan(job, op.GetFirst(), op.GetLast())
	return a.writeImport(job)
}

// linkRow is a row with the key of its link.
type linkRow struct {
	*statepb.ImportedLink
	sequence uint64
	head     keyHead
	key      []byte // of the link
	was      []byte // value of the key before the operation; nil: none
	plain    []byte // see simpleRows
}

func (p *linkRow) flat() []byte { return p.key[1+2:] } // after prefix and bucket

// name returns the link's name for notes. For an edit, whose links may be of any domain, it
// includes the domain.
func (p *linkRow) name() string {
	if p.GetExpected() != nil {
		return p.GetLink().GetDomain() + "/" + p.GetLink().GetSlug()
	}
	return p.GetLink().GetSlug()
}

// place returns the rows that have not been imported yet, with the keys of their links and the
// stored values, in the order of keys, as in the database, and then of rows.
func (m *importer) place(links []*statepb.ImportedLink) ([]linkRow, error) {
	rows := make([]linkRow, 0, len(links))
	for i, row := range links {
		if !isImported(m.job, row.GetRow()) {
			k := linkKeyOf(row.GetLink().GetDomain(), row.GetLink().GetSlug())
			rows = append(rows, linkRow{ImportedLink: row, sequence: m.sequence + uint64(i), head: headOf(k), key: k})
			if m.plain != nil {
				rows[len(rows)-1].plain = m.plain[i]
			}
		}
	}
	slices.SortFunc(rows, func(x, y linkRow) int {
		if x.head != y.head {
			return cmp.Compare(x.head, y.head)
		}
		return cmp.Or(bytes.Compare(x.key, y.key), cmp.Compare(x.sequence, y.sequence))
	})
	keys := make([][]byte, len(rows))
	for i := range rows {
		keys[i] = rows[i].key
	}
	return rows, m.batch.GetEach(keys, func(i int, value []byte) error {
		rows[i].was = bytes.Clone(value)
		return nil
	})
}

// confirm refuses the rows if one of them was completed from a link that has changed since. It
// clears the expected revisions, so that the rows are then imported like any others.
func confirm(rows []linkRow) (*statepb.Outcome, error) {
	for i := range rows {
		row := &rows[i]
		same := row.GetExpected() == nil
		switch {
		case row.was == nil:
		case same: // rows take nothing from a link in the trash
			existing := &statepb.Link{}
			if _, err := decode(row.key, row.was, existing); err != nil {
				return nil, err
			}
			same = existing.GetDeletedAt() != 0
		default:
			same = feed.ToRevision(row.GetExpected()) == readRevision(row.was)
		}
		if !same {
			return refuse(statepb.Refusal_REFUSAL_CHANGED, row.name()), nil
		}
	}
	for i := range rows {
		rows[i].Expected = nil
	}
	return nil, nil
}

// rows imports rows, which may be only some of the operation's n. Ids and notes are in the order of
// rows.
func (m *importer) rows(rows []linkRow, n int) error {
	next := m.sequence + uint64(n)
	m.first, m.created, m.events = m.sequence, make([][]byte, n), slices.Grow(m.events, len(rows))
	m.indexing = &indexing{writes: make([]indexWrite, 0, len(rows))}
	for i := range rows {
		m.sequence = rows[i].sequence
		if err := m.row(&rows[i], i > 0 && bytes.Equal(rows[i].key, rows[i-1].key)); err != nil {
			return err
		}
	}
	m.writeIndexes()
	m.listCreated()
	m.sequence = next
	slices.SortStableFunc(m.notes, func(x, y *statepb.RowNote) int { return cmp.Compare(x.GetRow(), y.GetRow()) })
	for _, note := range m.notes {
		if err := m.note(note); err != nil {
			return err
		}
	}
	return nil
}

// row imports one link; again means that the previous row has the same key.
func (m *importer) row(row *linkRow, again bool) (err error) {
	stored := row.GetLink()
	known, asked := m.domains[stored.GetDomain()]
	if !asked {
		if _, known, err = m.batch.Get(key(prefixDomain, []byte(stored.GetDomain()))); err != nil {
			return err
		}
		m.domains[stored.GetDomain()] = known
	}
	if !known {
		return m.fail(row, "domain", stored.GetDomain()+storedNotRegistered)
	}
	m.aliases = m.aliases || len(stored.GetAliases()) > 0
	if again || m.aliases { // earlier rows may have taken the slug
		if row.was, _, err = m.batch.Get(row.key); err != nil {
			return err
		}
	}
	switch {
	case row.was == nil && row.GetExpected() == nil:
		return m.create(row)
	case row.was == nil:
		return m.edit(row, nil, link.Revision{})
	}
	old := &statepb.Link{}
	revision, err := decode(row.key, row.was, old)
	if err != nil {
		return err
	}
	if row.GetExpected() != nil {
		return m.edit(row, old, revision)
	}
	return m.importExisting(row, old, revision)
}

func (m *importer) create(row *linkRow) error {
	stored := row.GetLink()
	stored.Id = m.newID()
	m.stamp(stored)
	m.records.plain = row.plain
	out, err := m.writeLink(row.key, row.flat(), stored, nil, &m.records)
	if m.records.plain = nil; out != nil || err != nil {
		return m.failed(row, out, err)
	}
	m.created[row.sequence-m.first] = row.flat()
	m.noteChange(nil, stored)
	m.job.Created++
	return nil
}

// listCreated adds the new links to the list of links, in the order of its keys.
func (m *importer) listCreated() {
	for i, flat := range slices.Backward(m.created) {
		if flat != nil {
			m.sequence = m.first + uint64(i)
			m.batch.Set(newestKey(m.newID()), flat)
		}
	}
}

// stamp fills in when and by whom a link was created and updated, unless the row says so.
func (m *importer) stamp(stored *statepb.Link) {
	if stored.GetCreatedAt() == 0 {
		stored.CreatedAt = m.command.GetTime()
	}
	if stored.GetUpdatedAt() == 0 {
		stored.UpdatedAt = max(stored.GetCreatedAt(), m.command.GetTime())
	}
	if stored.GetCreatedBy() == "" {
		stored.CreatedBy = m.command.GetActor()
	}
}

// importExisting imports a row whose link exists already.
func (m *importer) importExisting(row *linkRow, old *statepb.Link, revision link.Revision) error {
	stored := row.GetLink()
	if old.GetAliasOf() != "" {
		return m.fail(row, "slug", AliasOf(old.GetAliasOf()))
	}
	if old.GetDeletedAt() != 0 {
		return m.fail(row, "slug", storedOfDeleted)
	}
	given := stored.GetUpdatedAt()
	fillFrom(stored, old)
	switch {
	case proto.Equal(stored, old):
		m.job.Unchanged++
		return nil
	case m.conflict == statepb.Conflict_CONFLICT_SKIP:
		m.job.Skipped++
		return nil
	case m.conflict != statepb.Conflict_CONFLICT_UPDATE:
		return m.fail(row, "slug", storedTaken)
	}
	if stored.UpdatedAt = given; given == 0 {
		stored.UpdatedAt = m.command.GetTime()
	}
	if out, err := m.writeLink(row.key, row.flat(), stored, old, &m.records); out != nil || err != nil {
		return m.failed(row, out, err)
	}
	m.job.Updated++
	m.noteChange(old, stored)
	return m.saveVersion(row.flat(), old, revision, stored)
}

// failed adds a note on a row that writeLink refused.
func (m *importer) failed(row *linkRow, out *statepb.Outcome, err error) error {
	field, text := AddressProblem(out.GetRefusal(), out.GetDetail())
	switch {
	case err != nil:
		return err
	case text != "":
		return m.fail(row, field, text)
	case out.GetRefusal() == statepb.Refusal_REFUSAL_UNKNOWN_PLATFORM:
		return m.fail(row, "", "platform "+out.GetDetail()+storedUnknown)
	case out.GetRefusal() == statepb.Refusal_REFUSAL_EXISTS, out.GetRefusal() == statepb.Refusal_REFUSAL_RESERVED, out.GetRefusal() == statepb.Refusal_REFUSAL_ALIAS:
		return m.fail(row, "aliases", othersAlias+out.GetDetail())
	case out.GetRefusal() == statepb.Refusal_REFUSAL_EXTERNAL_ID:
		return m.fail(row, "external_id", othersExternalID+cmp.Or(out.GetDetail(), "another link"))
	default:
		return m.fail(row, "", "the link cannot be stored: "+out.GetDetail())
	}
}

// fail adds a note on why a row was not imported.
func (m *importer) fail(row *linkRow, field, text string) error {
	m.notes = append(m.notes, &statepb.RowNote{Row: row.GetRow(), Failed: true, Slug: row.name(), Field: field, Text: text})
	return nil
}

// ImportMatch is the stored link that an imported link would replace.
type ImportMatch int

// The possible matches.
const (
	MatchNone    ImportMatch = iota
	MatchEqual               // an equal link
	MatchOther               // a different version of the link
	MatchDeleted             // a link in the trash, which keeps the slug
)

// Meet returns the match of a link to import.
func Meet(r raftstore.Reader, stored *statepb.Link) (ImportMatch, error) {
	old := &statepb.Link{}
	_, found, err := get(r, linkKeyOf(stored.GetDomain(), stored.GetSlug()), old)
	switch {
	case err != nil || !found:
		return MatchNone, err
	case old.GetDeletedAt() != 0:
		return MatchDeleted, nil
	}
	if fillFrom(stored, old); proto.Equal(stored, old) {
		return MatchEqual, nil
	}
	return MatchOther, nil
}

// TakenSlug reports whether the slug or an alias of a link to import belongs to another link: it
// returns the field and the text of the note, "" if none does.
func TakenSlug(r raftstore.Reader, stored *statepb.Link) (field, text string, err error) {
	old := &statepb.Link{}
	if _, _, err := get(r, linkKeyOf(stored.GetDomain(), stored.GetSlug()), old); err != nil {
		return "", "", err
	}
	if old.GetAliasOf() != "" {
		return "slug", AliasOf(old.GetAliasOf()), nil
	}
	for _, alias := range stored.GetAliases() {
		existing := &statepb.Link{}
		_, found, err := get(r, linkKeyOf(stored.GetDomain(), alias), existing)
		if err != nil {
			return "", "", err
		}
		if found && existing.GetId() != old.GetId() {
			return "aliases", othersAlias + refuseTaken(existing).GetDetail(), nil
		}
	}
	existing, _, err := withExternalID(r, stored)
	if err == nil && existing != nil && existing.GetId() != old.GetId() {
		return "external_id", othersExternalID + existing.GetDomain() + "/" + existing.GetSlug(), nil
	}
	return "", "", err
}

// fillFrom copies from old the fields that an imported link leaves open.
func fillFrom(stored, old *statepb.Link) {
	stored.Id, stored.UpdatedAt = old.GetId(), old.GetUpdatedAt()
	if stored.GetCreatedAt() == 0 {
		stored.CreatedAt = old.GetCreatedAt()
	}
	if stored.GetCreatedBy() == "" {
		stored.CreatedBy = old.GetCreatedBy()
	}
}
