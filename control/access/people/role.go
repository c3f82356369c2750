package people

import (
	"slices"

	"suodi/control/access/auth"
)

// Role is what somebody may do with links.
type Role string

// The roles, the widest first.
const (
	Owner   Role = "owner"   // everything, also people and settings
	Editor  Role = "editor"  // changes all links
	Member  Role = "member"  // changes links of their own, and those of their spaces
	Viewer  Role = "viewer"  // sees links and figures
	Creator Role = "creator" // makes links, and sees those they made
)

// Roles returns all roles, the widest first.
func Roles() []Role { return []Role{Owner, Editor, Member, Viewer, Creator} }

// Post is a role somewhere: for a domain, in a space, in a space on a domain, or, without either, everywhere.
type Post struct {
	Role          Role
	Domain, Space string
}

// Everywhere reports whether the role is for all links.
func (p Post) Everywhere() bool { return p.Domain == "" && p.Space == "" }

func (p Post) place() auth.Place { return auth.Place{Domain: p.Domain, Space: p.Space} }

// changesAll reports whether the post is for changing every link of its place. Members change all links of a
// space, which are shared with them, and elsewhere their own.
func (p Post) changesAll() bool {
	return p.Role == Owner || p.Role == Editor || p.Role == Member && p.Space != ""
}

func (p Post) scopes() []auth.Scope {
	scopes := []auth.Scope{auth.LinksRead}
	if p.Role != Viewer {
		scopes = append(scopes, auth.LinksWrite)
	}
	if p.Role != Creator {
		scopes = append(scopes, auth.ClicksRead)
	}
	if p.Space == "" && (p.Role == Owner || p.Role == Editor) {
		scopes = append(scopes, auth.SalesWrite, auth.CustomersRead, auth.CustomersWrite)
	}
	return scopes
}

// Grant returns what somebody with these posts may do. ids are those under which their own links
// were made: theirs, and those of colleagues who left them their links.
func Grant(posts []Post, ids []string) auth.Grant {
	if slices.Contains(posts, Post{Role: Owner}) {
		return auth.Grant{Scopes: []auth.Scope{auth.Admin}}
	}
	domains := domainsOf(posts)
	see := placesOf(posts, func(p Post) bool { return p.changesAll() || p.Role == Viewer })
	if slices.ContainsFunc(posts, func(p Post) bool { return p.Role == Member || p.Role == Creator }) {
		see = append(see, madeBy(ids, "")...)
	}
	change := append(placesOf(posts, Post.changesAll), ownChangeable(posts, ids, domains)...)
	create := placesOf(posts, func(p Post) bool { return p.Role != Viewer })
	grant := auth.Grant{
		Scopes:  scopesOf(posts),
		Domains: domains,
		See:     reachWithin(domains, see),
		Change:  reachWithin(domains, change),
		Make:    reachWithin(domains, create),
		Home:    homeOf(posts),
	}
	if owned := placesOf(posts, func(p Post) bool { return p.Role == Owner }); len(owned) > 0 {
		grant.Manage = auth.NewReach(owned...)
	}
	return grant
}

func scopesOf(posts []Post) []auth.Scope {
	var given, ordered []auth.Scope
	for _, post := range posts {
		given = append(given, post.scopes()...)
	}
	for _, scope := range auth.Scopes() {
		if slices.Contains(given, scope) {
			ordered = append(ordered, scope)
		}
	}
	return ordered
}

// domainsOf returns the domains that posts are limited to, and none if one of them is for all.
func domainsOf(posts []Post) []string {
	var domains []string
	for _, post := range posts {
		if post.Domain == "" {
			return nil
		}
		domains = append(domains, post.Domain)
	}
	slices.Sort(domains)
	return slices.Compact(domains)
}

func placesOf(posts []Post, counts func(Post) bool) []auth.Place {
	var places []auth.Place
	for _, post := range posts {
		if counts(post) {
			places = append(places, post.place())
		}
	}
	return places
}

// madeBy returns the links that were made under some ids on a domain; without one, on any.
func madeBy(ids []string, domain string) []auth.Place {
	var places []auth.Place
	for _, id := range ids {
		if id != "" { // somebody who is only invited has no id yet, and an empty maker would mean everybody
			places = append(places, auth.Place{Domain: domain, Maker: id})
		}
	}
	return places
}

// ownChangeable returns which of their own links somebody changes as a member. Whoever only makes links elsewhere,
// with fixed tags, does not change those because they are a member here, or of some space.
func ownChangeable(posts []Post, ids, domains []string) []auth.Place {
	isCreator := slices.ContainsFunc(posts, func(p Post) bool { return p.Role == Creator })
	var memberships []Post
	for _, post := range posts {
		if post.Role == Member && (post.Space == "" || !isCreator) {
			memberships = append(memberships, post)
		}
	}
	if len(memberships) == 0 {
		return nil
	}
	memberOn := domainsOf(memberships)
	if len(memberOn) == 0 || slices.Equal(memberOn, domains) {
		return madeBy(ids, "")
	}
	var places []auth.Place
	for _, domain := range memberOn {
		places = append(places, madeBy(ids, domain)...)
	}
	return places
}

// reachWithin returns the links of some places, and nil if they are all links of the domains that a grant is
// limited to.
func reachWithin(domains []string, places []auth.Place) *auth.Reach {
	reach := auth.NewReach(places...)
	if reach.Covers(auth.OnDomains(domains)) {
		return nil
	}
	return reach
}

// homeOf returns the places that somebody's posts name. Each is kept, even if another one contains it: a role for a
// domain does not make anybody a member of a space there.
func homeOf(posts []Post) *auth.Reach {
	if slices.Contains(posts, Post{Role: Editor}) {
		return nil
	}
	return &auth.Reach{Places: placesOf(posts, func(p Post) bool { return p.Role != Viewer && !p.Everywhere() })}
}

// Wider reports whether a role allows more than another.
func (r Role) Wider(other Role) bool {
	return slices.Index(Roles(), r) < slices.Index(Roles(), other)
}
