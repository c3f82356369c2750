package edge

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/feed"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// gatherFacts fills in the facts that the visit's filters need, and the platforms,
// which metrics and pages use.
func (v *visitState) gatherFacts() bool {
	need := v.chain.Needs() | v.bind() | abi.FactPlatforms | v.routeNeeds()
	if v.trace != nil {
		need = abi.KnownFacts
	}
	v.gather(need)
	return true
}

// gather fills in facts.
func (v *visitState) gather(need abi.Facts) {
	facts := &v.slot.Visit
	v.server.classifier.Classify(&v.evidence, need, facts)
	if v.record.HasSets() && v.mayBeIPad() && string(v.ctx.Request.Header.Cookie("ipad")) == "1" { // as the page's script found that refused it before
		v.recognizeIPad()
	}
	if need&abi.FactLink != 0 {
		facts.Facts |= abi.FactLink
		facts.Allow, facts.Guard = abi.Set{}, abi.Set{}
		if v.record.HasSets() {
			facts.Allow, facts.Guard = abi.Set(v.record.Allow()), abi.Set(v.record.Guard())
		}
	}
	if rare := need &^ (abi.FactPlatforms | abi.FactVersions | abi.FactLink); rare != 0 {
		v.gatherRare(rare)
	}
}

// readEvidence reads the headers that identify the client, the first of each name,
// those that clicks need, and the one that requests an explanation. One pass over all
// headers is faster than a Peek for each, which canonicalizes its name every time.
func readEvidence(e *visit.Evidence, c *claims, header *fasthttp.RequestHeader) (why []byte) {
	*e, *c = visit.Evidence{UserAgent: header.UserAgent()}, claims{}
	for name, value := range header.All() {
		var at *[]byte
		switch string(name) {
		case "X-Requested-With":
			at = &e.RequestedWith
		case "Sec-Ch-Ua-Platform":
			at = &e.HintPlatform
		case "Sec-Ch-Ua-Mobile":
			at = &e.HintMobile
		case feed.ExplainHeader:
			at = &why
		default:
			c.read(name, value)
			continue
		}
		if *at == nil {
			*at = value
		}
	}
	return why
}

// gatherRare fills in the facts that few filters need.
func (v *visitState) gatherRare(need abi.Facts) {
	facts, header := &v.slot.Visit, &v.ctx.Request.Header
	if need&abi.FactClock != 0 {
		v.domain.clock.Fill(facts, v.now())
	}
	if need&(abi.FactIP|abi.FactCountry|abi.FactHash|abi.FactVisitor|abi.FactASN) != 0 {
		facts.IP = v.client().As16()
	}
	if need&(abi.FactCountry|abi.FactASN) != 0 {
		v.readPlace(facts)
	}
	facts.Host = v.domain.name
	facts.Slug = v.slug
	facts.Path = header.RequestURI()
	if at := bytes.IndexByte(facts.Path, '?'); at >= 0 {
		facts.Path = facts.Path[:at]
	}
	facts.Query = v.query
	facts.UserAgent = v.evidence.UserAgent
	facts.RequestedWith = v.evidence.RequestedWith
	if need&abi.FactLanguage != 0 {
		facts.Language = visit.FirstLanguage(v.claims.language)
	}
	if need&abi.FactReferrer != 0 {
		facts.Referrer = v.claims.referrer
	}
	if need&abi.FactLabels != 0 {
		facts.Tags, facts.Campaign = v.record.Labels()
	}
	if need&(abi.FactHash|abi.FactVisitor) != 0 {
		// The hashes need a key that all edges share; without one they are absent.
		k := v.server.keys.Load()
		if k == nil {
			need &^= abi.FactHash | abi.FactVisitor
		} else {
			facts.Hash = visit.Hash(k.visitHash, v.key, facts.IP, facts.UserAgent)
		}
		if need&abi.FactVisitor != 0 {
			facts.Visitor = visit.Hash(k.visitHash, nil, facts.IP, facts.UserAgent)
		}
	}
	facts.Facts |= need
}

// readPlace fills in country, region and network.
func (v *visitState) readPlace(facts *abi.Visit) {
	place := v.server.country.Lookup(facts.IP)
	facts.Country, facts.Region, facts.ASN = place.Country, place.Region, place.ASN
	if v.trace != nil && v.trace.assumed.GetCountry() != "" {
		copy(facts.Country[:], bytes.ToUpper([]byte(v.trace.assumed.GetCountry())))
		facts.Region = nil
	}
}

// Header implements abi.More.
func (v *visitState) Header(name string) []byte { return v.ctx.Request.Header.Peek(name) }

// Cookie implements abi.More.
func (v *visitState) Cookie(name string) []byte { return v.ctx.Request.Header.Cookie(name) }
