package stats

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/wasm/abi"
)

const (
	// WatchedEdges is how many edges are asked for visits.
	WatchedEdges = 16
	// SampleTimeout is how long an edge may take to send them.
	SampleTimeout = time.Second
	// visitsPerEdge is how many visits each edge may return.
	visitsPerEdge = 200

	// maxCachedSamples is how many samples are cached.
	maxCachedSamples = 100
	// minSampleAge is for how long a sample is cached at least, however many clients ask.
	minSampleAge = time.Second
	// sampleAgeFactor is for how many times its duration a sample is cached, where that is longer, so that slow or
	// unresponsive edges are not asked all the time.
	sampleAgeFactor = 5
)

// sampledVisit is a visit with the key of its link.
type sampledVisit struct {
	abi.Visit
	linkKey string
}

// visitSample is what edges have said about the latest visits to some links.
type visitSample struct {
	visits      []sampledVisit // the newest first
	silentEdges int            // that were not asked, or did not answer
}

// visitCache keeps samples for a moment, because many clients may watch at once.
type visitCache struct {
	mu      sync.Mutex
	samples map[string]*cachedSample // by the keys of the links
}

type cachedSample struct {
	mu      sync.Mutex // held while edges are asked, so that concurrent requests share the answer
	expires time.Time
	sample  visitSample
}

func (c *visitCache) entry(keys [][]byte) *cachedSample {
	name := string(bytes.Join(keys, []byte{0xff}))
	c.mu.Lock()
	defer c.mu.Unlock()
	if cached := c.samples[name]; cached != nil {
		return cached
	}
	if c.samples == nil || len(c.samples) >= maxCachedSamples {
		c.samples = map[string]*cachedSample{}
	}
	c.samples[name] = &cachedSample{}
	return c.samples[name]
}

// newest returns the newest visits to the links with some keys.
func (c *visitCache) newest(ctx context.Context, backend endpoint.Backend, keys [][]byte) visitSample {
	cached := c.entry(keys)
	cached.mu.Lock()
	defer cached.mu.Unlock()
	begun := time.Now()
	if !begun.Before(cached.expires) {
		cached.sample = sampleVisits(ctx, backend, keys)
		cached.expires = time.Now().Add(max(minSampleAge, sampleAgeFactor*time.Since(begun)))
	}
	return cached.sample
}

// sampleVisits asks the busiest edges for their latest visits to the links with some keys.
func sampleVisits(ctx context.Context, backend endpoint.Backend, keys [][]byte) visitSample {
	edges := slices.DeleteFunc(backend.Edges(), func(edge feed.Edge) bool { return !edge.Answers })
	slices.SortStableFunc(edges, func(a, b feed.Edge) int {
		return cmp.Or(cmp.Compare(b.VisitRate, a.VisitRate), cmp.Compare(b.Visits, a.Visits))
	})
	// Other requests wait for the sample, too: it must not be cancelled with this one.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), SampleTimeout)
	defer cancel()
	answers := make([]*feedpb.Answer, min(len(edges), WatchedEdges))
	var asking sync.WaitGroup
	for i := range answers {
		asking.Go(func() {
			ask := &feedpb.Ask{Ask: &feedpb.Ask_Sample{Sample: &feedpb.SampleVisits{Count: visitsPerEdge, Of: keys}}}
			if answer, err := backend.Ask(ctx, edges[i].ID, ask); err == nil {
				answers[i] = answer
			}
		})
	}
	asking.Wait()

	sample := visitSample{silentEdges: len(edges)}
	for _, answer := range answers {
		if answer != nil {
			sample.silentEdges--
			sample.visits = append(sample.visits, decodeVisits(answer)...)
		}
	}
	slices.SortStableFunc(sample.visits, func(a, b sampledVisit) int { return cmp.Compare(b.Time, a.Time) })
	return sample
}

// decodeVisits returns those visits in an edge's answer that can be read.
func decodeVisits(answer *feedpb.Answer) []sampledVisit {
	var visits []sampledVisit
	for i, record := range answer.GetVisits() {
		var visit sampledVisit
		if _, err := visit.Decode(record); err == nil && i < len(answer.GetLinks()) {
			visit.linkKey = string(answer.GetLinks()[i])
			visits = append(visits, visit)
		}
	}
	return visits
}
