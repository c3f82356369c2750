package domains

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/api/endpoint"
	"suodi/control/feature/domains/origin"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
)

// SiteFields are the fields that put a domain in front of a site.
type SiteFields struct {
	Origin          string `json:"origin,omitempty" maxLength:"300" doc:"The site's own server, such as http://10.0.0.5:8080. It gets every request that no link or rule answers. Edges reach private addresses only in the networks of their setting private-origins. Removing it also removes the settings that need it."`
	OriginName      string `json:"origin_name,omitempty" doc:"Name that the origin's certificate must have, and that edges ask it for; default: the host of origin."`
	OriginCA        string `json:"origin_ca,omitempty" maxLength:"32768" doc:"Certificates in PEM, one of which must have signed the origin's; default: the authorities that the edge's system trusts."`
	OriginTimeout   int    `json:"origin_timeout_seconds,omitempty" doc:"How long the origin may be silent before visitors get a 504, from 1 to 3600; default: 60."`
	ShortLinkHabits bool   `json:"short_link_habits,omitempty" doc:"Whether links on a domain with an origin are also found with a slash or stray characters after them, and previewed with +, as on other domains. By default such paths go to the origin."`

	Headers map[string]string `json:"headers,omitempty" doc:"Headers for all answers of the domain, by name, such as Strict-Transport-Security. Those that frame a message, such as Content-Length, are rejected."`
}

// checkSite checks the origin and the headers, and stores them in a domain that is about to replace an old one, which
// may be nil.
func (f *SiteFields) checkSite(old, domain *statepb.Domain) (err error) {
	settings := origin.Settings{
		URL:             f.Origin,
		Name:            f.OriginName,
		CA:              f.OriginCA,
		TimeoutSeconds:  f.OriginTimeout,
		ShortLinkHabits: f.ShortLinkHabits,
	}
	if isRemoved := f.Origin == "" && old.GetOrigin() != nil; isRemoved {
		settings = origin.Settings{}
	}
	domain.Origin, err = settings.Check(domain.GetBaseUrl())
	if err != nil {
		return err
	}
	domain.Headers, err = origin.CheckHeaders(f.Headers)
	return err
}

// siteFieldsOf is the reverse of checkSite.
func siteFieldsOf(domain *statepb.Domain) SiteFields {
	stored := domain.GetOrigin()
	fields := SiteFields{
		Origin:          stored.GetUrl(),
		OriginName:      stored.GetTlsName(),
		OriginCA:        stored.GetCa(),
		OriginTimeout:   int(stored.GetTimeoutSeconds()),
		ShortLinkHabits: stored.GetShortLinkHabits(),
		Headers:         map[string]string{},
	}
	for _, header := range domain.GetHeaders() {
		fields.Headers[header.GetName()] = header.GetValue()
	}
	return fields
}

// checkEdgesServe refuses a domain's first origin, or a new header, while an edge is connected that would ignore it.
// That edge would answer all pages of the site with 404. What a domain has can be mended and removed at any time.
func (s *Service) checkEdgesServe(old, domain *statepb.Domain) error {
	isNew := func(header *feedpb.Header) bool {
		return !slices.ContainsFunc(old.GetHeaders(), func(had *feedpb.Header) bool { return proto.Equal(had, header) })
	}
	becomesSite := old.GetOrigin() == nil && domain.GetOrigin() != nil
	if !becomesSite && !slices.ContainsFunc(domain.GetHeaders(), isNew) {
		return nil
	}
	if tooOld := s.edgesTooOld(); tooOld != "" {
		return endpoint.Problem(http.StatusConflict, tooOld)
	}
	return nil
}

// edgesTooOld says which of the connected edges know no sites; it is empty if all do.
func (s *Service) edgesTooOld() string {
	old := feed.LevelSites.Below(s.Backend.Edges())
	if len(old) == 0 {
		return ""
	}
	return fmt.Sprintf("these edges or their relays are too old for origins and headers: %s; upgrade them first",
		strings.Join(old, ", "))
}
