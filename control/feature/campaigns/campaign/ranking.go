package campaign

import (
	"cmp"
	"slices"
)

// fewestToRank is how many clicks, or without a goal orders, there must be before it means anything who brought most.
const fewestToRank = 10

// Poster is a branch of a chain, or a place where a link's QR code is put up.
type Poster struct {
	Name    string  `json:"name"`
	Kind    string  `json:"kind" enum:"branch,poster" doc:"branch: a topic of a live code, with the scans of its poster and the clicks from its groups. poster: a placement of a QR code."`
	People  uint64  `json:"people" doc:"People's clicks."`
	Scans   uint64  `json:"scans" doc:"How many of them came from the QR code."`
	Orders  uint64  `json:"orders"`
	Values  []Value `json:"values" doc:"Value of the orders after refunds, by currency."`
	Members *uint64 `json:"members,omitempty" doc:"Members that its groups have now; absent: no app reports them."`
}

// contender is a link, a poster or a branch, with how much it has brought of what is compared.
type contender struct {
	name  string
	count uint64
	// isPhysical says that somebody can go and look why it brings little.
	isPhysical bool
	// isPartner says that it is a partner's link, whose own page may count other days and orders.
	isPartner bool
}

// measure returns what links and posters are compared by: what the goal counts.
func (r *Results) measure() string {
	switch {
	case r.Goal != nil:
		return r.Goal.Of
	case r.Now.Orders >= fewestToRank:
		return ofOrders
	}
	return ofClicks
}

// contenders returns what a report compares, the best first: the branches if there are several and any has brought
// something, else the posters, else the links.
func (r *Results) contenders(measure string) []contender {
	branches, posters := r.posterContenders(measure, "branch"), r.posterContenders(measure, "poster")
	links := r.linkContenders(measure)
	for _, link := range links {
		if link.isPhysical {
			posters = append(posters, link)
		}
	}
	found := links
	switch {
	case canRank(branches):
		found = branches
	case canRank(posters):
		found = posters
	}
	slices.SortStableFunc(found, func(a, b contender) int { return cmp.Compare(b.count, a.count) })
	return found
}

func canRank(all []contender) bool {
	return len(all) > 1 && slices.ContainsFunc(all, func(c contender) bool { return c.count > 0 })
}

func (r *Results) posterContenders(measure, kind string) (found []contender) {
	for _, poster := range r.Posters {
		if poster.Kind != kind || measure == ofMembers && poster.Members == nil {
			continue
		}
		count := poster.People
		switch measure {
		case ofOrders:
			count = poster.Orders
		case ofMembers:
			count = *poster.Members
		}
		found = append(found, contender{name: poster.Name, count: count, isPhysical: true})
	}
	return found
}

func (r *Results) linkContenders(measure string) (found []contender) {
	if measure == ofMembers {
		return nil
	}
	for _, link := range r.Links {
		count := link.People
		if measure == ofOrders {
			count = link.Orders
		}
		couldBring := link.State == "live" && (measure != ofOrders || !link.LacksClickID)
		if count > 0 || couldBring {
			found = append(found, contender{link.Title, count, link.Kind == "poster", link.IsPartners})
		}
	}
	return found
}

// ranking names the best link, poster or branch, and the poster or branch that has brought least.
func (w words) ranking(r *Results) string {
	measure := r.measure()
	all := r.contenders(measure)
	if !canRank(all) || measure == ofClicks && r.Now.People < fewestToRank {
		return ""
	}
	sentences := []string{w.best(r, measure, all)}
	if !r.isIncomplete() && !r.Scope.IsFiltered() {
		sentences = append(sentences, w.worst(measure, all))
	}
	return w.join(sentences)
}

// best praises the first of the contenders, unless it ties with the next, or would be taken for the campaign itself.
func (w words) best(r *Results, measure string, all []contender) string {
	best := all[0]
	if best.count == all[1].count || best.name == r.Title {
		return ""
	}
	name := w.say("“%s”", "“%s”", best.name)
	if best.isPartner {
		name = w.say("“%s”的短链", "The link of “%s”", best.name)
	}
	if measure == ofMembers {
		return w.say("%s群成员最多，现在有 %s。", "%s has the most members now: %s.", name, w.amount(measure, best.count))
	}
	return w.say("%s最给力，带来 %s。", "%s did best, with %s.", name, w.brought(measure, best.count))
}

// worst names the posters or branches that share the last place.
func (w words) worst(measure string, all []contender) string {
	last := all[len(all)-1]
	if !last.isPhysical || last.count == all[0].count {
		return ""
	}
	first := slices.IndexFunc(all, func(c contender) bool { return c.count == last.count })
	name := w.say("“%s”", "“%s”", all[first].name)
	if tied := len(all) - first; tied == 2 {
		name = w.say("%s和“%s”", "%s and “%s”", name, last.name)
	} else if tied > 2 {
		name = w.say("%[1]s等 %[2]d 处", "%[1]s and %[3]d others", name, tied, tied-1)
	}
	return w.say("%s最少，%s。", "%s came last, with %s.", name, w.brought(measure, last.count))
}

// brought is amount for sentences in which nothing else says that clicks are counted.
func (w words) brought(measure string, n uint64) string {
	if measure == ofClicks {
		return w.count(n, "%d 次访问", "click")
	}
	return w.amount(measure, n)
}
