package forecast

import (
	"cmp"
	"net/netip"
	"time"

	"suodi/control/feature/filters/model"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// Sample is a recent visit as an edge recorded it.
type Sample struct {
	Visit abi.Visit
	// Link is the key of the visited link. It is zero if the edge does not say.
	Link link.Key
	// UnregisteredHost is the host that has led to the default domain. It is empty for the name of a domain, and if the
	// edge does not say.
	UnregisteredHost link.Domain
}

// DecodeSamples decodes visits that package abi encoded, the keys of their links and their unregistered hosts. Those of
// another version are skipped.
func DecodeSamples(records, keys, hosts [][]byte) []Sample {
	samples := make([]Sample, 0, len(records))
	for i, record := range records {
		var sample Sample
		if _, err := sample.Visit.Decode(record); err != nil {
			continue
		}
		if i < len(keys) {
			sample.Link, _ = link.ParseKey(keys[i]) // Without it, the visit still finds its link by its path.
		}
		if i < len(hosts) {
			sample.UnregisteredHost = link.Domain(hosts[i])
		}
		samples = append(samples, sample)
	}
	return samples
}

// Request returns the request that the visitor has sent, with the headers that their browser usually sends, as if it
// came now.
func (s *Sample) Request(now time.Time) *model.Request {
	request := s.recordedRequest(now)
	s.addHints(request)
	if s.Visit.Bot {
		request.SetHeader("Accept", "*/*")
	} else {
		AddUsualHeaders(request)
	}
	return request
}

// recordedRequest is Request with only the headers that edges record.
func (s *Sample) recordedRequest(now time.Time) *model.Request {
	recorded := &s.Visit
	request := &model.Request{
		Host:    []byte(cmp.Or(string(s.UnregisteredHost), string(recorded.Host))),
		Target:  []byte(withQuery(string(recorded.Path), string(recorded.Query))),
		TLS:     true,
		Address: netip.AddrFrom16(recorded.IP).Unmap(),
		Time:    now,
		OpenAt:  now,
		// It has found a link, so if that applies only where the origin has nothing, the origin had nothing.
		IsMissing: true,
		Amend:     s.restoreHashes,
	}
	if recorded.Facts&abi.FactCountry != 0 {
		request.Geo = &model.Geo{Country: recorded.Country, Region: recorded.Region, ASN: recorded.ASN}
	}
	request.SetHeader("User-Agent", string(recorded.UserAgent))
	request.SetHeader("X-Requested-With", string(recorded.RequestedWith))
	request.SetHeader("Accept-Language", string(recorded.Language))
	request.SetHeader("Referer", string(recorded.Referrer))
	return request
}

func withQuery(path, query string) string {
	if query == "" {
		return path
	}
	return path + "?" + query
}

// restoreHashes gives a visit the hashes that its edge made of the whole address. By its network alone, all visitors
// of an office would get a canary or none would.
func (s *Sample) restoreHashes(facts *abi.Visit) {
	if s.Visit.Facts&abi.FactHash != 0 {
		facts.Hash = s.Visit.Hash
	}
	if s.Visit.Facts&abi.FactVisitor != 0 {
		facts.Visitor = s.Visit.Visitor
	}
}

// addHints adds the client hints by which an edge has recognised what a user agent does not say, as that of a phone
// which asks for pages for desktops.
func (s *Sample) addHints(request *model.Request) {
	android, _ := visit.Shipped().ByID("android")
	if s.Visit.OS != android.Number || !isChromium(s.Visit.UserAgent) {
		return
	}
	request.SetHeader(hintOfSystem, `"Android"`)
	request.SetHeader(hintOfMobile, asHint(s.Visit.Device == abi.DeviceMobile))
}

// when returns the time of the visit, or now if the edge has not recorded it.
func (s *Sample) when(now time.Time) time.Time {
	if s.Visit.Facts&abi.FactClock == 0 {
		return now
	}
	return time.Unix(s.Visit.Time, 0)
}
