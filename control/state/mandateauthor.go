package state

import (
	"cmp"

	"suodi/control/access/auth"
	"suodi/control/state/statepb"
)

// commandAuthor is who sent the command at hand.
type commandAuthor struct {
	id    string
	token *statepb.Token // the API token whose rights they have; nil: they have signed in
}

// author returns who sent the command; nil before PlacesVersion, when authors are not stored.
func (a *applier) author() (*commandAuthor, error) {
	placed, err := a.hasPlaces()
	if err != nil || !placed {
		return nil, err
	}
	author := &commandAuthor{id: a.command.GetActor()}
	if len(a.command.GetToken()) == 0 {
		return author, nil
	}
	token, err := a.tokenOf(a.command.GetToken())
	if err != nil {
		return nil, err
	}
	holder, err := HolderOf(a.batch, token, a.command.GetTime())
	if holder != nil {
		author.token = holder.Token
	}
	return author, err
}

// stored returns an author as objects name them. What lets somebody in ends withText: a token's text is replaced
// when somebody else may know it.
func (c *commandAuthor) stored(withText bool) *statepb.Author {
	author := &statepb.Author{Id: c.id, Token: c.token.GetId()}
	if withText && c.token != nil {
		author.Text = auth.ID(c.token.GetHash())
	}
	return author
}

// authorsOf returns the authors of an object. Of one from before PlacesVersion only ids are known.
func authorsOf(object interface{ GetUpdatedBy() string }, stored *statepb.Authorship) *statepb.Authorship {
	if stored != nil {
		return stored
	}
	maker := object.GetUpdatedBy()
	if campaign, ok := object.(*statepb.Campaign); ok {
		maker = cmp.Or(campaign.GetCreatedBy(), maker)
	}
	return &statepb.Authorship{Maker: &statepb.Author{Id: maker}, Editor: &statepb.Author{Id: object.GetUpdatedBy()}}
}

// sign stores the command's author in an object that acts later: as its editor, and as its maker if it is new.
func (k *kind[T, M]) sign(a *applier, object, old M, exists bool) error {
	if k.authors == nil {
		return nil
	}
	author, err := a.author()
	if author == nil {
		return err
	}
	authors := &statepb.Authorship{Maker: author.stored(false), Editor: author.stored(false)}
	if exists {
		authors.Maker = authorsOf(old, *k.authors(old)).GetMaker()
	}
	*k.authors(object) = authors
	return nil
}

// adopt makes the command's author the only one of an object.
func (k *kind[T, M]) adopt(a *applier, name string) (*statepb.Outcome, error) {
	object, _, err := k.find(a.batch, name)
	if err != nil || object == nil {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, k.one+" "+name), err
	}
	if err := k.sign(a, object, nil, false); err != nil {
		return nil, err
	}
	stamp := k.stamp(object)
	*stamp.updated, *stamp.author = a.command.GetTime(), a.command.GetActor()
	return a.done(), a.set(k.key(name), object)
}

// adoptRow needs no check of rights: a mandate does not hold for an adopter who has too few.
var adoptRow = &operation{
	apply: call((*statepb.Operation).GetAdopt, func(a *applier, op *statepb.Adopt) (*statepb.Outcome, error) {
		switch op.GetKind() {
		case campaigns.one:
			return campaigns.adopt(a, op.GetName())
		case shares.one:
			return shares.adopt(a, op.GetName())
		case partners.one:
			return partners.adopt(a, op.GetName())
		case webhooks.one:
			return webhooks.adopt(a, op.GetName())
		}
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, op.GetKind()), nil
	}),
	touches: func(op *statepb.Operation) entity { return named(op.GetAdopt().GetName()) },
	summary: func(op *statepb.Operation, _ change) string { return op.GetAdopt().GetKind() },
	domains: noDomain,
	version: PlacesVersion,
}
