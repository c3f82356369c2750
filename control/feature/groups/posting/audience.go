package posting

import (
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/feature/groups/livecode"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// postDays is how many days before today a post may still matter: yesterday's entry may continue, and zones differ.
const postDays = 2

// WeeksFor returns the weeks that a grant sees, and of others today's entries if they are posted in its groups.
func WeeksFor(r raftstore.Reader, view *catalog.View, grant auth.Grant, now time.Time) ([]Week, error) {
	desk := &desk{reader: r, view: view, grant: grant, now: now}
	if err := desk.load(); err != nil {
		return nil, err
	}
	var weeks []Week
	for _, l := range desk.links {
		if l.Week == nil {
			continue
		}
		week, err := desk.weekOf(l)
		if err != nil {
			return nil, err
		}
		if week.Whole || week.Open && len(week.Groups) > 0 {
			weeks = append(weeks, week)
		}
	}
	return weeks, nil
}

// desk is what one person's weeks are made from.
type desk struct {
	reader raftstore.Reader
	view   *catalog.View
	grant  auth.Grant
	now    time.Time

	links  []*link.Link // all live codes and weeks on the grant's domains, visible or not
	groups []group      // those with members, of visible live codes
	posts  []*statepb.PostToGroup
}

// group is a chat group that entries are posted in.
type group struct {
	liveCode *link.Link
	liveID   uint64
	slotID   uint32
	source   string // its value of from= in links
}

func (d *desk) load() error {
	posts, err := state.GroupPosts(d.reader, link.DayOf(d.now)-postDays)
	if err != nil {
		return err
	}
	d.posts = posts
	all, err := state.AllMaintainedLinks(d.reader)
	if err != nil {
		return err
	}
	d.links = slices.DeleteFunc(all, func(l *link.Link) bool { return !d.grant.Reaches(string(l.Domain)) })
	for _, l := range d.links {
		if !d.isOpenLiveCode(l) || !d.sees(l) {
			continue
		}
		if err := d.addGroups(l); err != nil {
			return err
		}
	}
	return nil
}

func (d *desk) sees(l *link.Link) bool {
	return d.grant.See.Has(string(l.Domain), l.Space, l.CreatedBy)
}

func (d *desk) isOpenLiveCode(l *link.Link) bool {
	return l.Live != nil && livecode.ShowsPage(l, d.now)
}

func (d *desk) addGroups(liveCode *link.Link) error {
	liveID, err := state.ParseID(liveCode.ID)
	if err != nil {
		return err
	}
	statuses, err := livecode.Statuses(d.reader, d.view, liveCode, d.now)
	if err != nil {
		return err
	}
	for _, status := range statuses {
		if hasMembers(status) {
			source := question.GroupSources(liveCode, status.ID)[0]
			d.groups = append(d.groups, group{liveCode: liveCode, liveID: liveID, slotID: status.ID, source: source})
		}
	}
	return nil
}

// hasMembers reports whether there may be anybody to post to. A group behind the current one may still be empty; in
// one without a size, nobody is counted.
func hasMembers(status livecode.Status) bool {
	if status.URL == "" || status.Daily > 0 {
		return false
	}
	return status.Size == 0 || status.Current || status.Members > 0 || status.Joined != nil || *status.Shown > 0
}

func (d *desk) weekOf(l *link.Link) (Week, error) {
	id, err := state.ParseID(l.ID)
	if err != nil {
		return Week{}, err
	}
	week := Week{Link: l, ID: id, Open: livecode.ShowsPage(l, d.now), Whole: d.sees(l)}
	week.Entries = Entries(l.Week, d.now.In(d.view.TimeZones()(l.Domain)))
	audience := audience{week: l}
	if !week.Whole {
		week.Entries = slices.DeleteFunc(week.Entries, func(entry Entry) bool { return !entry.Today })
		audience.maker, err = state.GrantOfMaker(d.reader, l.CreatedBy)
		if err != nil {
			return Week{}, err
		}
	}
	// The live codes that share a tag with the week may be hidden from this person.
	isTargeted := slices.ContainsFunc(d.links, func(other *link.Link) bool {
		return d.isOpenLiveCode(other) && audience.includes(other) && audience.sharesTag(other)
	})
	for _, group := range d.groups {
		if !audience.includes(group.liveCode) {
			continue
		}
		week.Groups = append(week.Groups, group.source)
		if !isTargeted || audience.sharesTag(group.liveCode) {
			week.For = append(week.For, group.source)
		}
		week.addPosts(group, d.posts)
	}
	return week, nil
}

// audience is the live codes in whose groups a week is posted.
type audience struct {
	week *link.Link
	// maker is the grant of whoever made the week, so that nobody can put entries before people whose groups they may
	// not change. It is zero, and allows everything, for those who see the week anyway.
	maker auth.Grant
}

func (a audience) includes(liveCode *link.Link) bool {
	domain := string(liveCode.Domain)
	samePlace := liveCode.Domain == a.week.Domain && (a.week.Space == "" || a.week.Space == liveCode.Space)
	return samePlace && a.maker.Reaches(domain) && a.maker.Change.Has(domain, liveCode.Space, liveCode.CreatedBy)
}

func (a audience) sharesTag(liveCode *link.Link) bool {
	return slices.ContainsFunc(liveCode.Tags, func(tag string) bool { return slices.Contains(a.week.Tags, tag) })
}
