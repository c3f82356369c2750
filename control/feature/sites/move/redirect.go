package move

import (
	"context"
	"errors"
	"strings"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sitepath"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Tag is on the links that are made for missing paths.
const Tag = "moved"

// SlugOf returns the slug of the link that answers a path, and no other. The path may have parameters. Its error is a
// *link.FieldError.
func SlugOf(path string) (link.Slug, error) {
	address := sitepath.Of(path)
	if address == "" {
		return "", link.Refuse("from", path, "is not a path", "begin it with a slash")
	}
	if at := strings.Index(path, "?"); at >= 0 {
		address += path[at:]
	}
	slug, err := link.ParseSlug(address[1:])
	if err == nil && slug.IsPrefix() {
		return "", link.Refuse("from", path, "would match all paths below it", "create such a link yourself")
	}
	return slug, err
}

// Redirect has the fields of the link for a missing path, as a request that creates it does.
type Redirect struct {
	Domain  link.Domain  `json:"domain"`
	Slug    link.Slug    `json:"slug"`
	URL     string       `json:"url"`
	Status  int          `json:"status"`
	Tags    []string     `json:"tags"`
	Forward link.Forward `json:"forward,omitzero"`
	// IfMissing keeps the pages that the same path may have with other queries.
	IfMissing bool `json:"if_missing,omitempty"`
}

// NewRedirect returns the permanent redirect from a path. Queried says that the path was requested with parameters.
func NewRedirect(domain link.Domain, from, to string, queried bool) (Redirect, error) {
	const movedPermanently = 301
	slug, err := SlugOf(from)
	redirect := Redirect{
		Domain: domain, Slug: slug, URL: to, Status: movedPermanently, Tags: []string{Tag},
		IfMissing: queried || slug.HasQuery(),
	}
	if !slug.HasQuery() { // The new site may take the old one's ?p=12 for another page.
		redirect.Forward.Query = link.QueryAppend.String()
	}
	return redirect, err
}

// Receipt names the redirects that were made together, so that undoing them needs nothing stored. They are the links
// with Tag that one actor has made from one id to another.
type Receipt struct {
	First, Last uint64
	// Revision is that of the last: a link with a later one has been changed.
	Revision link.Revision
	Actor    string
}

// ErrReceipt refuses a text that is not a receipt.
var ErrReceipt = errors.New("is not what making redirects has returned")

// Add adds a link that was made.
func (r *Receipt) Add(id uint64, revision link.Revision) {
	if r.First == 0 || id < r.First {
		r.First = id
	}
	r.Last = max(r.Last, id)
	if revision.Compare(r.Revision) > 0 {
		r.Revision = revision
	}
}

// String returns the receipt for ParseReceipt; it is empty if no link was made.
func (r *Receipt) String() string {
	if r.First == 0 {
		return ""
	}
	return strings.Join([]string{state.FormatID(r.First), state.FormatID(r.Last), r.Revision.String(), r.Actor}, "-")
}

// ParseReceipt is the inverse of Receipt.String.
func ParseReceipt(text string) (Receipt, error) {
	const fields = 4
	parts := strings.SplitN(text, "-", fields)
	if len(parts) != fields {
		return Receipt{}, ErrReceipt
	}
	first, firstErr := state.ParseID(parts[0])
	last, lastErr := state.ParseID(parts[1])
	revision, err := link.ParseRevision(parts[2])
	if errors.Join(firstErr, lastErr, err) != nil || first == 0 || first > last {
		return Receipt{}, ErrReceipt
	}
	return Receipt{First: first, Last: last, Revision: revision, Actor: parts[3]}, nil
}

// Undoing returns the operations that delete a receipt's links, and how many stay because they have been changed. The
// slugs are released, so that the origin gets these paths again.
func (r *Receipt) Undoing(
	ctx context.Context, from raftstore.Reader, domain link.Domain,
) (deletions []*statepb.Operation, changed int, err error) {
	const page = 1000
	query := state.LinkQuery{Domain: domain, Tag: Tag, People: []string{r.Actor}, After: r.Last + 1, Limit: page}
	for query.After > r.First {
		var found []*link.Link
		found, query.After, err = state.ListLinks(from, query)
		if err := errors.Join(err, ctx.Err()); err != nil {
			return nil, 0, err
		}
		for _, l := range found {
			id, err := state.ParseID(l.ID)
			switch {
			case err != nil:
				return nil, 0, err
			case id < r.First:
			case l.Revision.Compare(r.Revision) > 0 || !l.UpdatedAt.Equal(l.CreatedAt):
				changed++
			default:
				deletions = append(deletions, release(l))
			}
		}
	}
	return deletions, changed, nil
}

func release(l *link.Link) *statepb.Operation {
	deletion := &statepb.DeleteLink{
		Domain: string(l.Domain), Slug: string(l.Slug), Expected: feed.FromRevision(l.Revision), Release: true,
	}
	return &statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: deletion}}
}
