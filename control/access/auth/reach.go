package auth

import "slices"

// Place is a set of links: those that match all of its fields that are not empty. The zero Place is the whole
// installation.
type Place struct {
	Domain string
	Space  string
	Maker  string // id of the user or token that made the links
}

// Contains reports whether all links of another place are in this one.
func (p Place) Contains(other Place) bool {
	return admits(p.Domain, other.Domain) && admits(p.Space, other.Space) && admits(p.Maker, other.Maker)
}

// admits reports whether a field of a place, which is empty for any value, allows a value.
func admits(field, value string) bool { return field == "" || field == value }

// intersect returns the links that are in both places, and false if there can be none.
func (p Place) intersect(other Place) (Place, bool) {
	both := p
	if both.Domain == "" {
		both.Domain = other.Domain
	}
	if both.Space == "" {
		both.Space = other.Space
	}
	if both.Maker == "" {
		both.Maker = other.Maker
	}
	return both, other.Contains(both)
}

// Reach is a set of links: those in any of its places. A nil Reach is every link, and one without places is none.
// A Reach is never changed once it is made, so grants may share it.
type Reach struct {
	Places []Place
}

// NewReach returns the links in any of the places. It leaves out places that others contain.
func NewReach(places ...Place) *Reach {
	if slices.Contains(places, Place{}) {
		return nil
	}
	reach := &Reach{}
	for _, place := range places {
		if reach.Contains(place) {
			continue
		}
		reach.Places = slices.DeleteFunc(reach.Places, place.Contains)
		reach.Places = append(reach.Places, place)
	}
	return reach
}

// All returns the places of a reach, which for nil is the installation.
func (r *Reach) All() []Place {
	if r == nil {
		return []Place{{}}
	}
	return r.Places
}

// Has reports whether a link is in the set, given its domain, its space and the id of who made it.
func (r *Reach) Has(domain, space, maker string) bool {
	return r.Contains(Place{Domain: domain, Space: space, Maker: maker})
}

// Contains reports whether all links of a place are in the set.
func (r *Reach) Contains(place Place) bool {
	if r == nil {
		return true
	}
	for _, own := range r.Places {
		if own.Contains(place) {
			return true
		}
	}
	return false
}

// HasSpace reports whether the set names all links of a space.
func (r *Reach) HasSpace(space string) bool { return r.Contains(Place{Space: space}) }

// Covers reports whether all links of another set are in this one.
func (r *Reach) Covers(other *Reach) bool {
	for _, place := range other.All() {
		if !r.Contains(place) {
			return false
		}
	}
	return true
}

// Equal reports whether two sets have the same links.
func (r *Reach) Equal(other *Reach) bool { return r.Covers(other) && other.Covers(r) }

// IsEmpty reports whether the set has no links.
func (r *Reach) IsEmpty() bool { return r != nil && len(r.Places) == 0 }

// Intersect returns the links that are in both sets.
func (r *Reach) Intersect(other *Reach) *Reach {
	if r == nil {
		return other
	}
	if other == nil {
		return r
	}
	var places []Place
	for _, own := range r.Places {
		for _, theirs := range other.Places {
			if both, overlap := own.intersect(theirs); overlap {
				places = append(places, both)
			}
		}
	}
	return NewReach(places...)
}

// Bounds returns the narrowest domain and space that contain the whole set.
func (r *Reach) Bounds() Place {
	places := r.All()
	if len(places) == 0 {
		return Place{}
	}
	bounds := Place{Domain: places[0].Domain, Space: places[0].Space}
	for _, place := range places[1:] {
		if place.Domain != bounds.Domain {
			bounds.Domain = ""
		}
		if place.Space != bounds.Space {
			bounds.Space = ""
		}
	}
	return bounds
}

// OnDomains returns the links on some domains; without any, all links.
func OnDomains(domains []string) *Reach {
	if len(domains) == 0 {
		return nil
	}
	places := make([]Place, len(domains))
	for i, domain := range domains {
		places[i].Domain = domain
	}
	return NewReach(places...)
}
