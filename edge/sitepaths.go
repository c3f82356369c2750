package edge

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/missing"
	"suodi/edge/site"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// notePassed notes a passed request for the list of missing paths.
func (s *Server) notePassed(outcome *site.Outcome) {
	isOrigins := outcome.Status == outcome.OriginStatus // No link has replaced the answer.
	if s.config.ClicksOff || !isOrigins || !missing.Counts(outcome.Method, outcome.Status) {
		return
	}
	request := missing.Request{
		Domain: outcome.Domain, Method: outcome.Method, Target: outcome.Target, Status: outcome.Status,
		Private: outcome.HasCredentials, Referrer: outcome.Referrer,
	}
	if outcome.Status == http.StatusNotFound {
		var facts abi.Visit
		s.classifier.Classify(&visit.Evidence{UserAgent: []byte(outcome.UserAgent)}, abi.FactPlatforms, &facts)
		request.Bot = facts.Bot
	}
	s.missing.Note(&request, time.Now())
}

const (
	// triedAtOnce is how many addresses of one ask are with an origin at a time.
	triedAtOnce = 8
	// No address is begun after tryFor, and each may take tryTimeout: the control plane waits five seconds.
	tryFor, tryTimeout = time.Second, 3500 * time.Millisecond
)

// TryAddresses implements feed.AddressTrier.
func (r *reporter) TryAddresses(ctx context.Context, ask *feedpb.TryAddresses) []*feedpb.TriedAddress {
	targets := ask.GetTargets()
	tried := make([]*feedpb.TriedAddress, len(targets))
	until := time.Now().Add(tryFor)
	var taken atomic.Int64
	var trying sync.WaitGroup
	for range triedAtOnce {
		trying.Go(func() {
			for taken.Load() == 0 || time.Now().Before(until) {
				i := int(taken.Add(1)) - 1
				if i >= len(targets) {
					return
				}
				tried[i] = r.server.tryAddress(ctx, ask, targets[i])
			}
		})
	}
	trying.Wait()
	return tried[:min(int(taken.Load()), len(tried))]
}

func (s *Server) tryAddress(ctx context.Context, ask *feedpb.TryAddresses, target string) *feedpb.TriedAddress {
	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	status, location, err := s.answerOf(ctx, ask, target)
	if err != nil {
		return &feedpb.TriedAddress{Error: err.Error()}
	}
	if len(location) > link.MaxURL {
		return &feedpb.TriedAddress{Error: string(site.BadAnswer)}
	}
	return &feedpb.TriedAddress{Status: uint32(status), Location: escapeInvalid(location)}
}

// escapeInvalid makes a Location valid UTF-8, which a message's text must be.
func escapeInvalid(location string) string {
	if strings.ToValidUTF8(location, "") == location {
		return location
	}
	return link.Slug(location).Escaped()
}

// answerOf returns the status and the Location that a visitor gets. The status is 0 if the origin is not to be asked.
func (s *Server) answerOf(ctx context.Context, ask *feedpb.TryAddresses, target string) (int, string, error) {
	own, err := s.answerer.Try(ctx, ask.GetDomain(), target, false)
	if err != nil {
		return 0, "", err
	}
	if own.Passage.Site == nil || !ask.GetAskOrigin() {
		return own.Status, string(own.Field("Location")), nil
	}
	status, location, err := s.origins.Probe(ctx, &own.Passage, target)
	if isMissing := status == http.StatusNotFound || status == http.StatusGone; !isMissing || !own.Passage.IfMissing {
		return status, location, err
	}
	instead, err := s.answerer.Try(ctx, ask.GetDomain(), target, true)
	if err != nil || instead.Passage.Site != nil {
		return status, location, err
	}
	return instead.Status, string(instead.Field("Location")), nil
}
