package replay

import (
	"bytes"
	"net/url"
	"slices"

	"suodi/control/lib/accesslog"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// maxClocks bounds how many hosts have a clock of their own: visitors can send any.
const maxClocks = 1000

// visitMaker makes visits of lines.
type visitMaker struct {
	*Config
	needs      abi.Facts
	classifier *visit.Classifier
	given      abi.Given
	usualHost  []byte
	clocks     map[string]*visit.Clock
	// key has room for what the hash of a visit is made from.
	key []byte

	lacksHost, lacksAddress bool
}

func newVisitMaker(config *Config, needs abi.Facts) (*visitMaker, error) {
	classifier, err := visit.NewClassifier(visit.Config{Catalog: config.Platforms, CacheEntries: 1 << 16, Queue: 1})
	return &visitMaker{
		Config:     config,
		needs:      needs | abi.FactPlatforms,
		classifier: classifier,
		given:      abi.Given{Find: config.Lists.Listed},
		usualHost:  []byte(config.Host),
		clocks:     map[string]*visit.Clock{},
	}, err
}

// fill gives a visit the facts of a line. Those that the line lacks are empty.
func (m *visitMaker) fill(v *abi.Visit, line *accesslog.Line) {
	*v = abi.Visit{Host: line.Host, Referrer: line.Referrer, UserAgent: line.UserAgent, More: &m.given}
	if len(v.Host) == 0 {
		v.Host = m.usualHost
		m.lacksHost = true
	}
	v.Path, v.Query, _ = bytes.Cut(line.Target, []byte("?"))
	v.Slug = slugOf(v.Path)
	if line.Address.IsValid() {
		v.IP = line.Address.As16()
	}
	m.lacksAddress = m.lacksAddress || !line.Address.IsValid() || line.Format == accesslog.Edge
	m.classifier.Classify(&visit.Evidence{UserAgent: line.UserAgent}, m.needs, v)
	if m.needs&(abi.FactCountry|abi.FactASN) != 0 {
		place := m.Countries.Lookup(v.IP)
		v.Country, v.Region, v.ASN = place.Country, place.Region, place.ASN
	}
	if m.needs&abi.FactClock != 0 {
		m.clockOf(v.Host).Fill(v, line.Time.Unix())
	}
	if m.needs&abi.FactMinute != 0 {
		m.clockOf(v.Host).FillMinute(v, line.Time.Unix())
	}
	if m.needs&(abi.FactHash|abi.FactVisitor) != 0 {
		m.key = append(append(m.key[:0], v.Host...), v.Path...)
		v.Hash = visit.Hash([16]byte{}, m.key, v.IP, v.UserAgent)
		v.Visitor = visit.Hash([16]byte{}, nil, v.IP, v.UserAgent)
	}
	v.Facts |= m.needs
}

func slugOf(path []byte) []byte {
	slug := path[1:]
	if bytes.IndexByte(slug, '%') < 0 {
		return slug
	}
	decoded, err := url.PathUnescape(string(slug))
	if err != nil {
		return slug
	}
	return []byte(decoded)
}

func (m *visitMaker) clockOf(host []byte) *visit.Clock {
	clock := m.clocks[string(host)]
	if clock == nil {
		if len(m.clocks) == maxClocks {
			clear(m.clocks)
		}
		clock = visit.NewClock(m.Zone(string(host)))
		m.clocks[string(host)] = clock
	}
	return clock
}

// neverLogged are facts that no access log has.
const neverLogged = abi.FactLink | abi.FactLanguage | abi.FactRequestedWith | abi.FactLabels

// lacking names what some versions read, and the log has not told.
func (m *visitMaker) lacking(manifests [2]abi.Manifest) []string {
	absent := neverLogged
	if m.lacksHost {
		absent |= abi.FactHost
	}
	if m.lacksAddress {
		absent |= abi.FactIP | abi.FactVisitor | abi.FactHash
	}
	unknown, _ := abi.FactsNamed(m.Countries.Unknown())
	names := (m.needs & (absent | unknown)).Names()
	for _, manifest := range manifests {
		for _, ask := range manifest.Asked() {
			name := ask.From + " " + ask.Name
			if (ask.From == "header" || ask.From == "cookie") && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}
