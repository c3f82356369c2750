package evaluator

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/search"
	"suodi/control/state/statepb"
)

const (
	// maxPlaces is how many links results list.
	maxPlaces = 1000
	// maxSparklines is how many of them have the clicks of each day.
	maxSparklines = 100
)

// The kinds of places, as campaign.Place lists them.
const (
	kindLink   = "link"
	kindPoster = "poster"
	kindGroup  = "group"
)

// The states of places, as campaign.Place lists them.
const (
	stateLive   = "live"
	stateSoon   = "soon"
	statePaused = "paused"
	stateEnded  = "ended"
	stateBroken = "broken"
)

// place is a link in the results, which show each link as a place where people were reached: a poster, a chat, a mail.
type place struct {
	campaign.Place
	earnings earnings
	link     *link.Link // nil: it was deleted
	linkID   uint64
}

// printedWords returns the tags, and the values of utm_medium, of links on paper.
func printedWords() []string { return []string{"qr", "poster", "print", "海报", "印刷"} }

func kindOf(l *link.Link) string {
	isPrinted := func(word string) bool { return slices.Contains(printedWords(), strings.ToLower(word)) }
	switch {
	case l.Live != nil:
		return kindGroup
	case isPrinted(l.UTM.Medium) || slices.ContainsFunc(l.Tags, isPrinted):
		return kindPoster
	default:
		return kindLink
	}
}

func stateOf(l *link.Link, now time.Time) string {
	switch {
	case l.State == link.StatePaused:
		return statePaused
	case l.State != link.StateActive, l.NotAfter != nil && !now.Before(*l.NotAfter):
		return stateEnded
	case l.NotBefore != nil && now.Before(*l.NotBefore):
		return stateSoon
	default:
		return stateLive
	}
}

// newPlace returns the place, without figures, of the link with a key. The link is nil if it was deleted.
func newPlace(key link.Key, l *link.Link, now time.Time) (*place, error) {
	p := &place{link: l, Place: campaign.Place{
		Domain: string(key.Domain),
		Slug:   string(key.Slug),
		Title:  string(key.Slug),
		Kind:   kindLink,
		State:  stateEnded,
	}}
	if l == nil {
		return p, nil
	}
	id, err := state.ParseID(l.ID)
	if err != nil {
		return nil, err
	}
	p.linkID = id
	p.Title = cmp.Or(l.Title, string(l.Slug))
	p.Channel = channelOf(l)
	p.CreatedAt = &l.CreatedAt
	p.Kind = kindOf(l)
	p.State = stateOf(l, now)
	p.LacksClickID = l.ClickParameter == "" && l.Live == nil
	namesPartner := func(tag string) bool { return strings.HasPrefix(tag, state.PartnerTag) }
	p.IsPartners = slices.ContainsFunc(l.Tags, namesPartner)
	if p.State == stateSoon {
		p.Opens = l.NotBefore
	}
	return p, nil
}

func keyOf(p *campaign.Place) link.Key {
	return link.Key{Domain: link.Domain(p.Domain), Slug: link.Slug(p.Slug)}
}

// addPlace returns the place of a link, which it adds if it is new. It returns nil if there are too many.
func (e *evaluation) addPlace(key link.Key) (*place, error) {
	if p := e.places[key]; p != nil || len(e.places) >= maxPlaces {
		return p, nil
	}
	l, err := e.links.get(key)
	if err != nil {
		return nil, err
	}
	p, err := newPlace(key, l, e.asked.At)
	if err != nil {
		return nil, err
	}
	e.places[key] = p
	return p, nil
}

// addPlaces adds links that have been read already.
func (e *evaluation) addPlaces(links []*link.Link) error {
	e.links.add(links)
	for _, l := range links {
		if _, err := e.addPlace(l.Key()); err != nil {
			return err
		}
	}
	return nil
}

// listLinks lists the links that were clicked, and then those from which somebody expects clicks.
func (e *evaluation) listLinks(ctx context.Context) error {
	if err := e.listClicked(ctx); err != nil {
		return err
	}
	// Links that the question names are listed even without clicks.
	for _, key := range e.asked.Named {
		if _, err := e.addPlace(key); err != nil {
			return err
		}
	}
	if e.asked.Query == nil { // The question is about the named links alone.
		return nil
	}
	expected, err := e.expectedLinks()
	if err != nil {
		return err
	}
	return e.addPlaces(expected)
}

func (e *evaluation) listClicked(ctx context.Context) error {
	// TopLinks ranks whole links, and returns nil for a question that it cannot answer. Then the clicks themselves
	// are grouped by their slugs.
	top, links, err := e.asked.TopLinks(ctx, e.reader, maxPlaces)
	if err == nil && top == nil {
		top, err = e.asked.Most(ctx, e.reader, clicks.Slug, maxPlaces)
	}
	if err != nil {
		return err
	}
	e.links.add(links)
	keys := make([]link.Key, len(top.Rows))
	for i, row := range top.Rows {
		keys[i] = link.Key{Domain: row.Domain, Slug: link.Slug(row.Value)}
	}
	if err := e.links.preload(keys); err != nil {
		return err
	}
	for i, row := range top.Rows {
		p, err := e.addPlace(keys[i])
		if err != nil {
			return err
		}
		if p != nil {
			p.People = row.People
			p.Bots = row.Bots
		}
	}
	return nil
}

// expectedLinks returns the newest links of a tag or a space. Among all links, it returns live codes and posters.
func (e *evaluation) expectedLinks() ([]*link.Link, error) {
	query := *e.asked.Query
	var liveCodes []*link.Link
	if !e.asked.HasTagOrSpace() {
		all, err := state.LiveCodes(e.reader)
		if err != nil {
			return nil, err
		}
		liveCodes = slices.DeleteFunc(all, func(l *link.Link) bool { return !e.asked.Query.Admits(l) })
		query.Tags = printedWords()
	}
	page, err := e.finder.Find(query, search.Newest, nil, maxPlaces)
	if err != nil {
		return nil, err
	}
	found, err := state.LinksByID(e.reader, page.IDs, query)
	return append(liveCodes, found...), err
}

// listOtherLinks completes the results of all links, unless there are too many. It comes after the advice on what to
// do next, because nothing has to be done about these links.
func (e *evaluation) listOtherLinks(context.Context) error {
	if e.saved != nil || e.asked.Query == nil || e.asked.HasTagOrSpace() || e.asked.Filter.Selects() {
		return nil
	}
	page, err := e.finder.Find(*e.asked.Query, search.Newest, nil, maxPlaces)
	if err != nil || page.Next != nil {
		return err
	}
	links, err := state.LinksByID(e.reader, page.IDs, *e.asked.Query)
	if err != nil {
		return err
	}
	if err := e.addPlaces(links); err != nil {
		return err
	}
	_, err = e.markBroken()
	return err
}

// findDeadLinks marks the links whose destinations no longer work, and asks for them to be mended.
func (e *evaluation) findDeadLinks(context.Context) error {
	steps, err := e.markBroken()
	e.results.Steps = append(e.results.Steps, steps...)
	return err
}

// markBroken marks the live places whose destinations no longer work, and returns the advice for each.
func (e *evaluation) markBroken() ([]campaign.Step, error) {
	var places []*place
	var links []*link.Link
	for _, p := range e.places {
		if p.State == stateLive {
			places = append(places, p)
			links = append(links, p.link)
		}
	}
	var steps []campaign.Step
	err := state.EachHealth(e.reader, links, func(i int, health *statepb.Health) {
		if health.GetFailures() < state.DeadAfter {
			return
		}
		p := places[i]
		p.State = stateBroken
		step := p.step(stepDead)
		step.LinkKind = p.Kind
		step.Since = time.Unix(0, health.GetSince()).In(e.asked.Zone).Format(time.DateOnly)
		steps = append(steps, step)
	})
	return steps, err
}

// sortedPlaces returns the places, those with most orders or clicks first.
func (e *evaluation) sortedPlaces() []campaign.Place {
	places := make([]campaign.Place, 0, len(e.places))
	for _, p := range e.places {
		places = append(places, p.Place)
	}
	slices.SortFunc(places, func(a, b campaign.Place) int {
		return cmp.Or(
			cmp.Compare(b.Orders, a.Orders),
			cmp.Compare(b.People, a.People),
			strings.Compare(a.Title, b.Title),
			strings.Compare(a.Domain+a.Slug, b.Domain+b.Slug),
		)
	})
	return places
}

// addSparklines gives the first links their clicks on those days of the period that their recent counts still have.
func (e *evaluation) addSparklines() {
	daysAgo := int(e.asked.Today()) - int(e.asked.To)
	length := max(0, min(len(e.results.Days), clicks.RecentDays-daysAgo))
	firstDay := int(e.asked.To) - length + 1
	for i := range min(maxSparklines, len(e.results.Links)) {
		shown := &e.results.Links[i]
		shown.Days = make([]uint64, length)
		// A drawing that cannot be read is no reason to withhold the figures.
		_ = state.EachRecentDay(e.reader, e.places[keyOf(shown)].linkID, func(day clicks.Day, count clicks.Count) {
			if at := int(day) - firstDay; at >= 0 && at < length {
				shown.Days[at] += count.People
			}
		})
	}
}
