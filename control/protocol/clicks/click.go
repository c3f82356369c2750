package clicks

import "suodi/control/protocol/link"

// Click is one click, in the form that is added to sums.
type Click struct {
	Hour int // of the day, as DayOf returns it
	// Values contains the click's value of each dimension, empty for none. A value of Bot
	// makes it a bot's click. The value of Slug is the slug of the link, as in link.Key,
	// or the requested path if there is no link.
	Values  [Dimensions]string
	Missing bool   // the link does not exist
	Visitor uint32 // hash for Visitors; not used for bots
}

// AppendSubjects appends the subjects that a click on a domain counts for: the domain,
// its link and its campaign, if any; or OfMissing if the link does not exist.
func (c *Click) AppendSubjects(to []Subject, domain link.Domain) []Subject {
	slug, campaign := CleanSlug(c.Values[Slug]), CleanValue(c.Values[Campaign])
	if c.Missing {
		return append(to, Subject{Kind: OfMissing, Domain: domain})
	}
	to = append(to, Subject{Kind: OfDomain, Domain: domain})
	if slug != "" { // the root of a domain has none
		to = append(to, Subject{Kind: OfLink, Domain: domain, Name: slug})
	}
	if campaign != "" {
		to = append(to, Subject{Kind: OfCampaign, Domain: domain, Name: campaign})
	}
	return to
}
