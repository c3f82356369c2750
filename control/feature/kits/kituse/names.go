package kituse

import (
	"cmp"
	"fmt"
	"strings"

	"suodi/control/feature/kits/kit"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	// kindLinks is the kind of a link's name, as kit.Place asks for it. All other names are those of campaigns.
	kindLinks = "links"
	// groupQuestion is the type of questions that are answered with the slug of a live code.
	groupQuestion = "group"
)

// Namer finds free names for the links and campaigns of one use of a kit.
type Namer struct {
	reader raftstore.Reader
	domain link.Domain
	// tried is how many candidates have been tried for each name. One that has been given counts as tried.
	tried map[kindName]int
}

type kindName struct{ kind, name string }

// NewNamer returns a namer for links on a domain.
func NewNamer(r raftstore.Reader, domain link.Domain) *Namer {
	return &Namer{reader: r, domain: domain, tried: map[kindName]int{}}
}

// Free returns a name itself, or with a number from 2 on, whichever is neither in the state nor given already.
func (n *Namer) Free(kind, name string) (string, error) {
	wanted := kindName{kind, name}
	for {
		n.tried[wanted]++
		candidate := wanted
		if number := n.tried[wanted]; number > 1 {
			candidate.name = fmt.Sprintf("%s-%d", name, number)
			if n.tried[candidate] > 0 {
				continue
			}
		}
		taken, err := n.isStored(candidate)
		if err != nil {
			return "", err
		}
		if !taken {
			n.tried[candidate] = 1
			return candidate.name, nil
		}
	}
}

func (n *Namer) isStored(candidate kindName) (bool, error) {
	if candidate.kind == kindLinks {
		return state.HasSlug(n.reader, link.Key{Domain: n.domain, Slug: link.Slug(candidate.name)})
	}
	campaign, err := state.GetCampaign(n.reader, candidate.name)
	return campaign != nil, err
}

// CheckGroups refuses an answer that should name a live code on the domain, and does not.
func CheckGroups(r raftstore.Reader, used *kit.Kit, answers map[string]string, domain link.Domain) error {
	for _, question := range used.Questions {
		slug := cmp.Or(strings.TrimSpace(answers[question.Name]), question.Default)
		if question.Type != groupQuestion || slug == "" {
			continue
		}
		found, err := state.GetLink(r, link.Key{Domain: domain, Slug: link.Slug(slug)})
		if err != nil {
			return err
		}
		if found == nil || found.Live == nil {
			return link.Refuse("answers."+question.Name, slug, "is not a live code on "+string(domain),
				"use the slug of one, or leave it out for a new one")
		}
	}
	return nil
}
