package answer

import (
	"strings"
	"unique"

	"suodi/wasm/abi"
	classify "suodi/wasm/visit"
)

// gatherFacts fills in the facts that the visit's filters and routes need, and the platforms, which metrics and pages
// use.
func (v *visit) gatherFacts() flow {
	need := abi.FactPlatforms | v.chain.Needs() | v.bindFilters() | v.routeNeeds()
	if v.trace != nil {
		need = abi.KnownFacts
	}
	v.gather(need)
	return proceed
}

var schemeHTTP, schemeHTTPS = []byte("http"), []byte("https")

// gatherAsked fills in abi.AskedFacts. Every visit passes here, so it must stay cheap.
func (v *visit) gatherAsked() {
	facts := &v.slot.Visit.Asked
	facts.Method = v.request.Method
	facts.Scheme = schemeHTTP
	if v.isEncrypted() || v.assumed() != nil { // A made-up visit has the usual scheme, as in a rule's tests.
		facts.Scheme = schemeHTTPS
	}
}

// gather fills in some facts.
func (v *visit) gather(need abi.Facts) {
	facts := &v.slot.Visit
	v.config.Classifier.Classify(&v.headers.evidence, need, facts)
	v.gatherAsked()
	hasSets := v.record.HasSets()
	if hasSets && v.saysIPad() && v.mayBeIPad() {
		v.recognizeIPad()
	}
	if need&abi.FactLink != 0 {
		facts.Facts |= abi.FactLink
		facts.Allow, facts.Guard = abi.Set{}, abi.Set{}
		facts.NoLink = v.vacancy != vacancyNone
		if hasSets {
			facts.Allow, facts.Guard = abi.Set(v.record.Allow()), abi.Set(v.record.Guard())
		}
	}
	if rare := need &^ (classify.Derived | abi.FactLink); rare != 0 {
		v.gatherRare(rare)
	}
}

// gatherRare fills in the facts that few filters need.
func (v *visit) gatherRare(need abi.Facts) {
	facts := &v.slot.Visit
	facts.Host = v.domain.name
	facts.Slug = v.slug
	facts.Path = v.request.path()
	facts.Query = v.query
	facts.UserAgent = v.headers.evidence.UserAgent
	facts.RequestedWith = v.headers.evidence.RequestedWith
	if need&abi.FactClock != 0 {
		v.domain.clock.Fill(facts, v.now().Unix())
	}
	if need&abi.FactMinute != 0 {
		v.domain.clock.FillMinute(facts, v.now().Unix())
	}
	if need&(abi.FactIP|abi.FactCountry|abi.FactHash|abi.FactVisitor|abi.FactASN) != 0 {
		facts.IP = v.client().As16()
	}
	if need&(abi.FactCountry|abi.FactASN) != 0 {
		v.gatherPlace()
	}
	if need&abi.FactLanguage != 0 {
		facts.Language = classify.FirstLanguage(v.headers.language)
	}
	if need&abi.FactReferrer != 0 {
		facts.Referrer = v.headers.referrer
	}
	if need&abi.FactLabels != 0 {
		facts.Tags, facts.Campaign = v.record.Labels()
	}
	if need&hashFacts != 0 && !v.gatherHashes(need) {
		need &^= hashFacts
	}
	facts.Facts |= need
}

const hashFacts = abi.FactHash | abi.FactVisitor

// gatherHashes fills in the hashes of the visit and the visitor. They are absent without a key that all edges share.
func (v *visit) gatherHashes(need abi.Facts) (present bool) {
	keys := v.keys()
	if keys == nil {
		return false
	}
	facts := &v.slot.Visit
	facts.Hash = classify.Hash(keys.VisitHash, v.key, facts.IP, facts.UserAgent)
	if need&abi.FactVisitor != 0 {
		facts.Visitor = classify.Hash(keys.VisitHash, nil, facts.IP, facts.UserAgent)
	}
	return true
}

// gatherPlace fills in country, region and network.
func (v *visit) gatherPlace() {
	facts := &v.slot.Visit
	var place Place
	if v.request.Place != nil {
		place = *v.request.Place
	} else {
		place = v.config.Countries.Place(facts.IP)
	}
	facts.Country, facts.Region, facts.ASN = place.Country, place.Region, place.ASN
	if assumed := v.assumed().GetCountry(); assumed != "" {
		copy(facts.Country[:], strings.ToUpper(assumed))
		facts.Region = nil
	}
}

// Listed implements abi.More: it reports whether a text, or the address if that is not nil, is on a named list.
func (v *visit) Listed(name unique.Handle[string], text []byte, address *[16]byte) bool {
	lists := v.config.Settings.Lists.Load()
	return lists != nil && lists.Listed(name, text, address)
}
