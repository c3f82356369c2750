package state

import (
	"encoding/json"
	"fmt"
	"slices"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// HasPlaces reports whether the cluster stores places and authors.
func HasPlaces(r raftstore.Reader) (bool, error) {
	version, err := ClusterVersion(r)
	return err == nil && version >= PlacesVersion, err
}

func (a *applier) hasPlaces() (bool, error) { return HasPlaces(a.batch) }

// notePlaces tells the nodes' catalogs that the owners of domains, or the partners, have changed.
func (a *applier) notePlaces() error {
	placed, err := a.hasPlaces()
	if placed {
		a.notePeople()
	}
	return err
}

func storeReach(reach *auth.Reach) *statepb.Reach {
	stored := &statepb.Reach{}
	for _, place := range reach.All() {
		stored.Places = append(stored.Places, &statepb.ReachPlace{Domain: place.Domain, Space: place.Space, Maker: place.Maker})
	}
	return stored
}

func loadReach(stored *statepb.Reach) *auth.Reach {
	places := make([]auth.Place, len(stored.GetPlaces()))
	for i, place := range stored.GetPlaces() {
		places[i] = auth.Place{Domain: place.GetDomain(), Space: place.GetSpace(), Maker: place.GetMaker()}
	}
	return auth.NewReach(places...)
}

// domainsOwnedBy returns the domains that a user owns as such, not as an owner of everything.
func domainsOwnedBy(u *statepb.User) []string {
	var domains []string
	for _, role := range u.GetRoles() {
		if people.Role(role.GetRole()) == people.Owner && role.GetDomain() != "" && role.GetSpace() == "" {
			domains = append(domains, role.GetDomain())
		}
	}
	return domains
}

// OwnedDomains returns the domains that have an owner of their own.
func OwnedDomains(r raftstore.Reader) (map[string]bool, error) {
	owned := map[string]bool{}
	err := EachUser(r, func(u *User) error {
		for _, domain := range domainsOwnedBy(u.User) {
			owned[domain] = true
		}
		return nil
	})
	return owned, err
}

// TemplatePlace is what a link template says about where its links go.
type TemplatePlace struct {
	Domain string   `json:"domain"`
	Space  string   `json:"space"`
	Tags   []string `json:"tags"`
}

// Place returns where the links go that are made from a template.
func (t *Template) Place() (TemplatePlace, error) {
	var place TemplatePlace
	if err := json.Unmarshal(t.GetFields(), &place); err != nil {
		return place, fmt.Errorf("template %s: %w", t.GetName(), err)
	}
	return place, nil
}

// PrescribedTags returns the tags that roles give to all links made with them, themselves or by their templates.
func PrescribedTags(r raftstore.Reader, roles ...*statepb.Role) ([]string, error) {
	var tags []string
	for _, role := range roles {
		tags = append(tags, role.GetTags()...)
		if role.GetTemplate() == "" {
			continue
		}
		template, err := GetTemplate(r, role.GetTemplate())
		if err != nil {
			return nil, err
		}
		if template == nil {
			continue
		}
		place, err := template.Place()
		if err != nil {
			return nil, err
		}
		tags = append(tags, place.Tags...)
	}
	return tags, nil
}

// rolesVersion returns the cluster version that roles require. Older nodes would take a role for a space on a
// domain as one for the whole domain.
func rolesVersion(roles ...*statepb.Role) uint32 {
	if slices.ContainsFunc(roles, func(r *statepb.Role) bool { return r.GetDomain() != "" && r.GetSpace() != "" }) {
		return PlacesVersion
	}
	return 1
}

func providerRolesVersion(op *statepb.Operation) uint32 {
	required := uint32(1)
	for _, group := range op.GetPutProvider().GetProvider().GetRoles() {
		required = max(required, rolesVersion(group.GetRole()))
	}
	return required
}

func partnerVersion(op *statepb.Operation) uint32 {
	if op.GetPutPartner().GetPartner().GetSpace() != "" {
		return PlacesVersion
	}
	return 1
}
