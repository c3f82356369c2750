package staging

import (
	"slices"
	"strings"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// AddLinkFacts completes a made-up visit with what an edge would know of the link that it names, at a time. A host
// that is not registered stands for the default domain.
func AddLinkFacts(r raftstore.Reader, view *catalog.View, v *abi.Visit, now time.Time) error {
	key := link.Key{Domain: link.Domain(strings.ToLower(string(v.Host))), Slug: link.Slug(v.Slug)}
	if _, isRegistered := view.Domains[key.Domain]; !isRegistered {
		key.Domain = view.Default
	}
	v.Host = []byte(key.Domain)
	clock := visit.NewClock(view.TimeZones()(key.Domain))
	clock.Fill(v, now.Unix())
	clock.FillMinute(v, now.Unix())
	visited, err := state.GetLink(r, key)
	if err != nil {
		return err
	}
	if visited != nil {
		key = visited.Key()
		platforms, err := Platforms(r)
		if err != nil {
			return err
		}
		SetLinkFields(v, visited, platforms)
	}
	secret, err := state.Secret(r)
	if err != nil {
		return err
	}
	hashKey, err := feed.DeriveKey(secret, feed.PurposeVisitHash)
	if err != nil {
		return err
	}
	v.Hash = visit.Hash([16]byte(hashKey), key.Bytes(), v.IP, v.UserAgent)
	v.Visitor = visit.Hash([16]byte(hashKey), nil, v.IP, v.UserAgent)
	return nil
}

// SetLinkFields gives a visit those fields of its link that filters see, in place of any that it has.
func SetLinkFields(v *abi.Visit, visited *link.Link, platforms *visit.Catalog) {
	v.Facts |= abi.FactLink | abi.FactLabels
	v.Campaign, v.Tags = []byte(visited.Campaign), nil
	if len(visited.Tags) > 0 {
		v.Tags = []byte("\n" + strings.Join(visited.Tags, "\n") + "\n")
	}
	v.Allow, v.Guard = abi.Set{}, abi.Set{}
	for _, platform := range platforms.Entries() {
		if slices.Contains(visited.Allow, platform.ID) {
			v.Allow.Add(platform.Number)
		}
		if slices.Contains(visited.Guard, platform.ID) {
			v.Guard.Add(platform.Number)
		}
	}
}
