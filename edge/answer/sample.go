package answer

import (
	"bytes"
	"context"
	"math/bits"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
	"suodi/wasm/abi"
)

const (
	maxSamples    = 1024
	sampleEvery   = 100 * time.Millisecond
	samplesAtOnce = 10 // how many more may be kept after each sampleEvery
)

// sampledFacts leave out what the control plane can work out itself, and nodes of version 0.3 could not decode.
const sampledFacts = abi.KnownFacts &^ (abi.FactFullVersions | abi.FactMinute)

// Sample is a recent visit, so that an admin who pushes a filter can see its verdict on it.
type Sample struct {
	Visit []byte // the sampledFacts, encoded by package abi; the address is truncated to its network
	Link  []byte // the key of the link, which may differ from the requested path
	Host  []byte // the requested host, if it is not registered and so has led to the default domain
}

// samples keeps recent visits: all of them after a quiet time, and a hundred a second of a steady stream.
type samples struct {
	budget atomic.Int32 // how many visits may be kept now

	mu    sync.Mutex
	ring  [maxSamples]Sample
	taken int // so far
	room  [abi.BufferSize]byte
}

// Run samples visits until ctx ends. Visits are answered without it, too.
func (a *Answerer) Run(ctx context.Context) {
	budget := &a.samples.budget
	budget.Store(maxSamples)
	repeat.Every(ctx, sampleEvery, func() {
		left := max(budget.Load(), 0)
		budget.Store(min(left+samplesAtOnce, maxSamples))
	})
	budget.Store(0)
}

// take keeps a visit that has reached the filters. It never waits: while another is being kept, this one is skipped.
func (s *samples) take(v *visit) {
	if s.budget.Load() <= 0 { // most visits end here, without writing to shared memory
		return
	}
	left := s.budget.Add(-1)
	if left < 0 || !s.mu.TryLock() {
		return
	}
	defer s.mu.Unlock()
	v.gather(sampledFacts)
	facts := &v.slot.Visit
	facts.IP = networkOf(netip.AddrFrom16(facts.IP).Unmap()).Addr().As16()
	facts.Visitor = bits.Reverse64(facts.Hash) // it differs by link, so that nobody can be followed from one to another
	size, err := facts.Encode(s.room[:], sampledFacts, nil)
	if err != nil {
		return // filters could not get it either
	}
	sample := &s.ring[s.taken%maxSamples]
	sample.Visit = append(sample.Visit[:0], s.room[:size]...)
	sample.Link = append(sample.Link[:0], v.key...)
	sample.Host = append(sample.Host[:0], v.unregisteredHost()...)
	s.taken++
}

// unregisteredHost returns Sample.Host.
func (v *visit) unregisteredHost() []byte {
	host, _ := normalizeHost(v.buffers.host[:], v.request.Host)
	if _, isRegistered := v.routing.domains[string(host)]; isRegistered {
		return nil
	}
	return host
}

// Samples returns at most count of the newest visits, the newest first. Subjects are the keys of the links that are
// wanted, or of whole domains, which have no slug. Without any, all are wanted.
func (a *Answerer) Samples(count int, subjects [][]byte) (newest []Sample) {
	wanted := map[string]bool{}
	for _, key := range subjects {
		wanted[string(key)] = true
	}
	s := &a.samples
	s.mu.Lock()
	defer s.mu.Unlock()
	for age := range min(s.taken, maxSamples) {
		sample := &s.ring[(s.taken-1-age)%maxSamples]
		domainKey := sample.Link[:bytes.IndexByte(sample.Link, 0)+1]
		if len(subjects) > 0 && !wanted[string(sample.Link)] && !wanted[string(domainKey)] {
			continue
		}
		if len(newest) == count {
			break
		}
		newest = append(newest, Sample{
			Visit: bytes.Clone(sample.Visit), Link: bytes.Clone(sample.Link), Host: bytes.Clone(sample.Host),
		})
	}
	return newest
}
