package move

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sitepath"
)

// maxRedirects is after how many redirects browsers give up.
const maxRedirects = 20

// Edge tries the addresses of one site without counting them.
type Edge struct {
	Domain link.Domain
	Ask    func(context.Context, *feedpb.Ask) (*feedpb.Answer, error)
}

var errNoProgress = errors.New("the edge has tried none of the addresses")

// try returns the answers to some targets, also those before an error. An edge tries as many as it has time for.
func (e Edge) try(ctx context.Context, targets []string, askOrigin bool) (map[string]*feedpb.TriedAddress, error) {
	answers := map[string]*feedpb.TriedAddress{}
	for len(targets) > 0 {
		some := targets[:min(len(targets), sitepath.MaxBatch)]
		ask := &feedpb.TryAddresses{Domain: string(e.Domain), Targets: some, AskOrigin: askOrigin}
		answer, err := e.Ask(ctx, &feedpb.Ask{Ask: &feedpb.Ask_Addresses{Addresses: ask}})
		if err != nil {
			return answers, err
		}
		tried := answer.GetTried()
		if len(tried) == 0 || len(tried) > len(some) {
			return answers, errNoProgress
		}
		for i, one := range tried {
			answers[some[i]] = one
		}
		targets = targets[len(tried):]
	}
	return answers, nil
}

func isRedirect(answer *feedpb.TriedAddress) bool {
	return answer.GetStatus()/100 == 3 && answer.GetLocation() != ""
}

// Verdict is how an old address ends. The API shows verdicts as they are.
type Verdict string

// The verdicts.
const (
	Arrives  Verdict = "ok"      // at a page, or on another host, after one redirect at most
	Gone     Verdict = "gone"    // at a 410, which somebody has meant
	NotFound Verdict = "missing" // at a 404
	Chain    Verdict = "chain"   // at a page, but after several redirects
	Loop     Verdict = "loop"    // nowhere
	Failed   Verdict = "failed"  // at another error, or the origin did not answer
)

// Journey is the way of a visitor who comes with an old address.
type Journey struct {
	Address string
	Verdict Verdict
	// Via are the addresses that the visitor is redirected to, in order.
	Via []string
	// Status is that of the last answer; 0: there was none, and Error says why.
	Status int
	Error  string

	first string // the address as a browser requests it
}

// at returns where the visitor is.
func (j *Journey) at() string {
	if len(j.Via) == 0 {
		return j.first
	}
	return j.Via[len(j.Via)-1]
}

// Check follows addresses, each a path with its query, until they end. Other hosts are not requested.
func Check(ctx context.Context, edge Edge, addresses []string) ([]Journey, error) {
	journeys := make([]Journey, len(addresses))
	for i, address := range addresses {
		journeys[i] = Journey{Address: address, first: requested(address)}
	}
	known := map[string]*feedpb.TriedAddress{}
	for {
		wanted := map[string]bool{}
		for i := range journeys {
			j := &journeys[i]
			for j.Verdict == "" && known[j.at()] != nil {
				j.take(known[j.at()], edge.Domain)
			}
			if j.Verdict == "" {
				wanted[j.at()] = true
			}
		}
		if len(wanted) == 0 {
			return journeys, nil
		}
		answers, err := edge.try(ctx, slices.Sorted(maps.Keys(wanted)), true)
		if err != nil {
			return nil, err
		}
		maps.Copy(known, answers)
	}
}

// requested returns an address as a browser sends it: without a fragment, and with what is not ASCII escaped.
func requested(address string) string {
	const upperHex = "0123456789ABCDEF"
	address, _, _ = strings.Cut(address, "#")
	var target []byte
	for _, c := range []byte(address) {
		if c <= ' ' || c > '~' || strings.IndexByte(`"<>`, c) >= 0 {
			target = append(target, '%', upperHex[c>>4], upperHex[c&15])
		} else {
			target = append(target, c)
		}
	}
	return string(target)
}

// take goes on with the answer at the place where the visitor is.
func (j *Journey) take(answer *feedpb.TriedAddress, domain link.Domain) {
	j.Status, j.Error = int(answer.GetStatus()), answer.GetError()
	switch {
	case isRedirect(answer):
		j.follow(answer.GetLocation(), domain)
	case j.Status == http.StatusNotFound:
		j.Verdict = NotFound
	case j.Status == http.StatusGone:
		j.Verdict = Gone
	case j.Status/100 == 2:
		j.arrive()
	default:
		j.Verdict = Failed
	}
}

func (j *Journey) arrive() {
	j.Verdict = Arrives
	if len(j.Via) > 1 {
		j.Verdict = Chain
	}
}

func (j *Journey) follow(location string, domain link.Domain) {
	here, err := url.Parse("https://" + string(domain) + j.at())
	if err != nil { // It has a % that begins no escape, which matters only to a relative location.
		here = &url.URL{Scheme: "https", Host: string(domain), Path: "/"}
	}
	next, err := here.Parse(requested(location))
	if err != nil {
		j.Verdict, j.Error = Failed, "the redirect has an invalid address"
		return
	}
	isWeb := next.Scheme == "https" || next.Scheme == "http"
	if !isWeb || !strings.EqualFold(next.Hostname(), string(domain)) {
		j.Via = append(j.Via, location)
		j.arrive()
		return
	}
	target := next.RequestURI()
	if target == j.first || slices.Contains(j.Via, target) || len(j.Via) == maxRedirects {
		j.Verdict = Loop
	}
	j.Via = append(j.Via, target)
}

// Findings returns what journeys say about missing paths: where they ended in a 404, and which paths did not.
func Findings(domain link.Domain, journeys []Journey) *feedpb.SitePaths {
	missing := map[string]*feedpb.MissingPath{}
	found := &feedpb.SitePaths{Domain: string(domain)}
	for i := range journeys {
		j := &journeys[i]
		if path := sitepath.AddressOf(j.at()); j.Verdict == NotFound && path != "" {
			if missing[path] == nil {
				missing[path] = &feedpb.MissingPath{Path: path}
				found.Missing = append(found.Missing, missing[path])
			}
			sitepath.Add(missing[path], &feedpb.MissingPath{Checked: true, Queried: sitepath.HasOwnQuery(j.at())})
		}
		answersItself := len(j.Via) == 0 && (j.Verdict == Arrives || j.Verdict == Gone)
		if path := mendedBy(j.first); (answersItself || len(j.Via) > 0) && path != "" {
			found.Mended = append(found.Mended, path)
		}
	}
	return found
}

// mendedBy returns the missing address that is settled when a target is answered. It is empty if there is none.
func mendedBy(target string) string {
	if address := sitepath.AddressOf(target); strings.Contains(address, "?") {
		return address
	}
	return sitepath.PageOf(target)
}
