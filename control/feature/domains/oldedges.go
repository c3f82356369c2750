package domains

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// checkEdgesServe refuses a setting that is new to a domain while an edge or a worker would ignore it: that one might
// answer all pages of the site with 404. What a domain has can be mended and removed at any time.
func (s *Service) checkEdgesServe(ctx context.Context, old, domain *statepb.Domain) (err error) {
	isNew := func(header *feedpb.Header) bool {
		return !slices.ContainsFunc(old.GetHeaders(), func(had *feedpb.Header) bool { return proto.Equal(had, header) })
	}
	becomesSite := old.GetOrigin() == nil && domain.GetOrigin() != nil
	var tooOld string
	if becomesSite || slices.ContainsFunc(domain.GetHeaders(), isNew) {
		tooOld = s.edgesTooOld()
	}
	had := poolFieldsOf(old)
	added := slices.DeleteFunc(poolFieldsOf(domain), func(field string) bool { return slices.Contains(had, field) })
	if tooOld == "" && len(added) > 0 {
		tooOld, err = s.tooOldFor(ctx, domain.GetName(), added)
	}
	if tooOld != "" {
		return endpoint.Problem(http.StatusConflict, tooOld)
	}
	return err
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

func poolFieldsOf(domain *statepb.Domain) []string {
	fields := siteFieldsOf(domain)
	return fields.inUse()
}

// inUse returns the names of the fields whose values need feed.LevelPools.
func (f *PoolFields) inUse() (names []string) {
	for name, isUsed := range map[string]bool{
		"origins":             len(f.Origins) > 1,
		"origin_paths":        len(f.OriginPaths) > 0,
		"origin_host":         f.OriginHost != "",
		"origin_health":       f.OriginHealth != "",
		"origin_idle_seconds": f.OriginIdle != 0,
		"drop_headers":        len(f.DropHeaders) > 0,
		"error_page":          f.ErrorPage != "",
		"https_only":          f.HTTPSOnly,
		"redirect_to":         f.RedirectTo != "",
	} {
		if isUsed {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// tooOldFor says which connected edges, or which workers of a domain, would ignore some of PoolFields; it is empty if
// none would.
func (s *Service) tooOldFor(ctx context.Context, domain string, fields []string) (string, error) {
	edges := s.Backend.Edges()
	if old := feed.LevelPools.Below(edges); len(old) > 0 {
		return fmt.Sprintf("these edges or their relays are too old for %s: %s; upgrade them first",
			strings.Join(fields, ", "), strings.Join(old, ", ")), nil
	}
	workers, err := endpoint.Local(ctx, s.Core, state.Workers)
	activities := feed.WorkerActivities(edges)
	var old []string
	for _, worker := range workers {
		activity := activities[worker.GetName()]
		isOld := !activity.AskedAt.IsZero() && activity.Level < feed.LevelPools
		if isOld && slices.Contains(worker.GetDomains(), domain) {
			old = append(old, worker.GetName())
		}
	}
	if len(old) == 0 {
		return "", err
	}
	return fmt.Sprintf("these workers are too old for %s: %s; build and deploy them again first",
		strings.Join(fields, ", "), strings.Join(old, ", ")), nil
}
