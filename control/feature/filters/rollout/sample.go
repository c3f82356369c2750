package rollout

import (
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
			sample.Link, _ = link.ParseKey(keys[i]) // Without its link, a visit still meets the chain.
		}
		if i < len(hosts) {
			sample.UnregisteredHost = link.Domain(hosts[i])
		}
		samples = append(samples, sample)
	}
	return samples
}

// AddVersions gives samples those versions among some facts that they lack. Edges do not record full versions.
func AddVersions(catalog *visit.Catalog, samples []Sample, needs abi.Facts) error {
	needs &= abi.FactVersions | abi.FactFullVersions
	if needs == 0 {
		return nil
	}
	classifier, err := visit.NewClassifier(
		visit.Config{Catalog: catalog, CacheEntries: 4 * max(len(samples), 1), Queue: 1},
	)
	if err != nil {
		return err
	}
	for i := range samples {
		v := &samples[i].Visit
		if needs&^v.Facts == 0 {
			continue
		}
		var found abi.Visit
		classifier.Classify(
			&visit.Evidence{UserAgent: v.UserAgent, RequestedWith: v.RequestedWith},
			visit.Derived,
			&found,
		)
		v.Browser, v.BrowserMajor, v.OSMajor = found.Browser, found.BrowserMajor, found.OSMajor
		v.AppVersion, v.OSVersion = found.AppVersion, found.OSVersion
		v.BrowserVersion, v.BrowserFamily = found.BrowserVersion, found.BrowserFamily
		v.Facts |= abi.FactVersions | abi.FactFullVersions
	}
	return nil
}
