package state

import (
	"iter"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// seen is a Reader in which links do not exist that somebody may not see, so that no query has to
// remember to leave them out. What is stored beside links is found by way of them.
type seen struct {
	raftstore.Reader
	see *auth.Reach
}

// Seen returns a reader without the links outside a reach, and with all others.
func Seen(r raftstore.Reader, see *auth.Reach) raftstore.Reader {
	r = whole(r)
	if see == nil {
		return r
	}
	return seen{r, see}
}

// whole returns the reader behind Seen, for what all callers share.
func whole(r raftstore.Reader) raftstore.Reader {
	if s, limited := r.(seen); limited {
		return s.Reader
	}
	return r
}

// has reports whether a stored value may be seen. A link's alias only leads to the link.
func (s seen) has(k, value []byte) (bool, error) {
	if len(k) == 0 || k[0] != prefixLink {
		return true, nil
	}
	l := &statepb.LinkReach{}
	if len(value) < revisionSize {
		return true, nil // reported by whoever decodes it
	}
	err := proto.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(value[revisionSize:], l)
	return l.GetAliasOf() != "" || s.see.Has(l.GetDomain(), l.GetSpace(), l.GetCreatedBy()), err
}

func (s seen) Get(k []byte) ([]byte, bool, error) {
	value, found, err := s.Reader.Get(k)
	if err != nil || !found {
		return nil, false, err
	}
	if found, err = s.has(k, value); err != nil || !found {
		return nil, false, err
	}
	return value, true, nil
}

func (s seen) GetEach(keys [][]byte, found func(i int, value []byte) error) error {
	return s.Reader.GetEach(keys, func(i int, value []byte) error {
		if is, err := s.has(keys[i], value); err != nil || !is {
			return err
		}
		return found(i, value)
	})
}

func (s seen) Scan(from, to []byte) iter.Seq2[raftstore.Item, error] {
	return s.only(s.Reader.Scan(from, to))
}

func (s seen) ScanReverse(from, to []byte) iter.Seq2[raftstore.Item, error] {
	return s.only(s.Reader.ScanReverse(from, to))
}

func (s seen) only(all iter.Seq2[raftstore.Item, error]) iter.Seq2[raftstore.Item, error] {
	return func(yield func(raftstore.Item, error) bool) {
		for item, err := range all {
			is := true
			if err == nil {
				is, err = s.has(item.Key, item.Value)
			}
			if (is || err != nil) && !yield(item, err) {
				return
			}
		}
	}
}

// isIn reports whether a stored link is in a reach.
func isIn(reach *auth.Reach, l *statepb.Link) bool {
	return reach.Has(l.GetDomain(), l.GetSpace(), l.GetCreatedBy())
}

// nameable returns the links that a refusal may tell the command's user about.
func (a *applier) nameable() (*auth.Reach, error) {
	if !a.grant.Limited() {
		return nil, nil // all
	}
	isLimited, err := hasVersion(a.batch, followedVersion)
	if err != nil || !isLimited {
		return nil, err
	}
	return a.grant.Visible(), nil
}

// Reaches reports whether a link, also one in the trash, is in a reach; found is false when there is
// none. The key may have any spelling of the slug.
func Reaches(r raftstore.Reader, k link.Key, reach *auth.Reach) (is, found bool, err error) {
	stored, err := storedLinkAt(r, k)
	if err != nil || stored == nil {
		return false, false, err
	}
	return reach.Has(stored.GetDomain(), stored.GetSpace(), stored.GetCreatedBy()), true, nil
}

// storedLinkAt returns the link that has a slug in any spelling, or has it as an alias, whoever may see it and also
// from the trash; nil: there is none.
func storedLinkAt(r raftstore.Reader, k link.Key) (*statepb.Link, error) {
	r = whole(r)
	folded, err := folds(r, string(k.Domain))
	if err != nil {
		return nil, err
	}
	if folded {
		k.Slug = k.Slug.Fold()
	}
	_, stored, _, err := linkOf(r, k.Bytes())
	return stored, err
}

// ReachesEvent reports whether a link that an event is about is in a reach: the link as it is now, not
// another one that has the slug meanwhile. The id may be 0 if it is not known.
func ReachesEvent(r raftstore.Reader, domain, slug string, id uint64, reach *auth.Reach) (bool, error) {
	if reach == nil {
		return true, nil
	}
	_, stored, _, err := linkOf(whole(r), flatKey(domain, slug))
	is := stored != nil && (id == 0 || stored.GetId() == id) && reach.Has(stored.GetDomain(), stored.GetSpace(), stored.GetCreatedBy())
	return is, err
}

// checkReach refuses to make or change links outside what the command's user may: a role may have
// been taken away since the request was accepted. A nil outcome is no refusal.
func (a *applier) checkReach(row *operation, op *statepb.Operation) (*statepb.Outcome, error) {
	if a.grant.Change == nil && a.grant.Make == nil {
		return nil, nil
	}
	for _, row := range op.GetImportLinks().GetLinks() {
		if out, err := a.checkLink(linkEntity(row.GetLink()).link, row.GetLink(), false); out != nil || err != nil {
			return out, err
		}
	}
	e := row.about(op)
	if e.link.Domain == "" {
		return nil, nil // about no link
	}
	made := op.GetCreateLink().GetLink()
	for _, l := range []*statepb.Link{op.GetUpdateLink().GetLink(), op.GetRenameLink().GetLink()} {
		if l != nil {
			made = l
		}
	}
	key := e.link
	if rename := op.GetRenameLink(); rename != nil {
		key = link.Key{Domain: link.Domain(rename.GetDomain()), Slug: link.Slug(rename.GetSlug())}
	}
	return a.checkLink(key, made, row.creates)
}

// checkLink refuses to give a link new fields, nil for a change of something else.
func (a *applier) checkLink(k link.Key, made *statepb.Link, creates bool) (*statepb.Outcome, error) {
	refused := refuse(statepb.Refusal_REFUSAL_NOT_YOURS, k.String())
	old := &statepb.Link{}
	if !creates {
		_, stored, _, err := a.findLink(string(k.Domain), string(k.Slug))
		if err != nil {
			return nil, err
		}
		if stored != nil {
			if old = stored; !a.grant.Change.Has(old.GetDomain(), old.GetSpace(), old.GetCreatedBy()) {
				return refused, nil
			}
		}
	}
	switch {
	case made == nil:
	case old.GetId() == 0 && !a.grant.Make.Has(made.GetDomain(), made.GetSpace(), ""):
		return refused, nil
	case made.GetSpace() == old.GetSpace():
	case old.GetId() != 0 && a.grant.Make.Has(made.GetDomain(), made.GetSpace(), "") && !a.grant.Change.Has(made.GetDomain(), made.GetSpace(), a.command.GetActor()):
		return refused, nil // what they make there has fixed tags
	case made.GetSpace() == "":
	case slices.Contains(a.grant.Home.All(), auth.Place{Domain: made.GetDomain(), Space: made.GetSpace()}):
	case !a.grant.Change.HasSpace(made.GetSpace()) && (a.grant.Make == nil || !a.grant.Make.HasSpace(made.GetSpace())):
		return refuse(statepb.Refusal_REFUSAL_NOT_YOURS, "space "+made.GetSpace()), nil
	}
	return nil, nil
}
