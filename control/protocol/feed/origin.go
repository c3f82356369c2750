package feed

import (
	"strings"

	"suodi/control/protocol/feed/feedpb"
)

// OriginTrouble returns the last error of an edge whose requests to a domain's origin fail. The control plane knows
// such an error by its beginning.
func OriginTrouble(domain, reason string) string {
	return "the origin of " + domain + " fails: " + reason
}

// TroubledSite returns the domain that an edge's last error is about; it is empty unless that is an OriginTrouble.
func TroubledSite(lastError string) string {
	rest, isOfOrigin := strings.CutPrefix(lastError, "the origin of ")
	if !isOfOrigin {
		return ""
	}
	domain, _, _ := strings.Cut(rest, " ")
	return domain
}

// PoolsOf returns the pools of an origin, sorted by path. The first is that of the whole site.
func PoolsOf(origin *feedpb.Origin) []*feedpb.Pool {
	if pools := origin.GetPools(); len(pools) > 0 || origin == nil {
		return pools
	}
	return []*feedpb.Pool{{Urls: []string{origin.GetUrl()}}}
}

// SiteSettings are those of a domain, as the control plane stores it or as edges get it.
type SiteSettings interface {
	GetOrigin() *feedpb.Origin
	GetHttpsOnly() bool
	GetRedirectTo() string
}

// NeedsPools reports whether a domain has settings that an edge below LevelPools would ignore.
func NeedsPools(domain SiteSettings) bool {
	origin := domain.GetOrigin()
	return domain.GetHttpsOnly() || domain.GetRedirectTo() != "" || len(origin.GetPools()) > 0 ||
		origin.GetIdleSeconds() != 0 || len(origin.GetDroppedHeaders()) > 0 || origin.GetErrorPage() != ""
}
