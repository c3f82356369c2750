package edge_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
	"suodi/wasm/visit"
)

// plane is an in-memory control plane.
type plane struct {
	server  *feed.Server
	address string
	stop    func()

	mu      sync.Mutex
	changed chan struct{}
	head    link.Revision
	deltas  []*feedpb.Delta
	entries map[uint16]map[string][]byte
}

func newPlane(t *testing.T, signer feed.Signer) *plane {
	t.Helper()
	p := &plane{changed: make(chan struct{}), entries: map[uint16]map[string][]byte{}}
	domain := &feedpb.Domain{Name: siteDomain, BaseUrl: "https://" + siteDomain, Default: true}
	p.put(feed.BucketDomains, siteDomain, marshal(t, domain))
	for _, e := range visit.Shipped().Entries() {
		p.put(feed.BucketPlatforms, e.ID, marshal(t, feed.FromEntry(e)))
	}
	p.server = feed.NewServer(feed.ServerConfig{Source: p, Signer: signer, Heartbeat: time.Second})
	p.listen(t, "127.0.0.1:0")
	return p
}

func (p *plane) listen(t *testing.T, address string) {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	check(t, err)
	g := grpc.NewServer(feed.ServerOptions()...)
	p.server.Register(g)
	done := make(chan error, 1)
	go func() { done <- g.Serve(listener) }()
	p.address = listener.Addr().String()
	p.stop = sync.OnceFunc(func() {
		g.Stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(p.stop)
}

// put changes a key; nil removes it.
func (p *plane) put(bucket uint16, key string, value []byte) link.Revision {
	p.mu.Lock()
	defer p.mu.Unlock()
	next := link.Revision{Epoch: 1, Index: p.head.Index + 1}
	if p.entries[bucket] == nil {
		p.entries[bucket] = map[string][]byte{}
	}
	p.entries[bucket][key] = value
	if value == nil {
		delete(p.entries[bucket], key)
	}
	p.deltas = append(p.deltas, &feedpb.Delta{
		Previous: feed.FromRevision(p.head), Revision: feed.FromRevision(next),
		Entries: []*feedpb.Entry{{Bucket: uint32(bucket), Key: []byte(key), Value: value}},
	})
	p.head = next
	close(p.changed)
	p.changed = make(chan struct{})
	return next
}

// link creates or changes a link to a URL.
func (p *plane) link(t *testing.T, slug, url string) link.Revision {
	t.Helper()
	key := link.Key{Domain: siteDomain, Slug: link.Slug(slug)}.Bytes()
	record, err := link.EncodeRecord(link.RecordFields{
		Kind: link.KindRedirect, State: link.StateActive, Status: 302, Revision: link.Revision{Epoch: 1, Index: 1}, Destination: url,
	})
	check(t, err)
	return p.put(link.Bucket(key), string(key), record)
}

func (p *plane) ClusterID() string { return "cluster" }
func (p *plane) Now() time.Time    { return time.Now() }

func (p *plane) Head() (link.Revision, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.head, nil
}

func (p *plane) Wait(ctx context.Context, after link.Revision) error {
	for {
		p.mu.Lock()
		head, changed := p.head, p.changed
		p.mu.Unlock()
		if head.Compare(after) > 0 {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (p *plane) Deltas(after link.Revision, yield func(*feedpb.Delta) bool) error {
	p.mu.Lock()
	deltas := slices.Clone(p.deltas[after.Index:])
	p.mu.Unlock()
	for _, d := range deltas {
		if !yield(d) {
			break
		}
	}
	return nil
}

func (p *plane) Snapshot() (feed.Snapshot, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return &planeSnapshot{plane: p, revision: p.head}, nil
}

type planeSnapshot struct {
	plane    *plane
	revision link.Revision
}

func (s *planeSnapshot) Revision() link.Revision { return s.revision }
func (s *planeSnapshot) Close() error            { return nil }

func (s *planeSnapshot) Bucket(number uint16, yield func(key, value []byte) bool) error {
	s.plane.mu.Lock()
	defer s.plane.mu.Unlock()
	for key, value := range s.plane.entries[number] {
		if !yield([]byte(key), value) {
			break
		}
	}
	return nil
}

func (s *planeSnapshot) NextUsed(from uint16) (uint16, error) {
	s.plane.mu.Lock()
	defer s.plane.mu.Unlock()
	for from < feed.Buckets && len(s.plane.entries[from]) == 0 {
		from++
	}
	return from, nil
}

// signer signs with a key whose certificate is its public key.
type signer struct{ key ed25519.PrivateKey }

func newSigner(seed byte) signer {
	return signer{ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))}
}

func (s signer) Sign(message []byte) []byte { return ed25519.Sign(s.key, message) }
func (s signer) Certificate() []byte        { return s.key.Public().(ed25519.PublicKey) }

func (s signer) Verify(certificate, message, signature []byte) error {
	if !bytes.Equal(certificate, s.Certificate()) || !ed25519.Verify(certificate, message, signature) {
		return errors.New("not signed by the plane")
	}
	return nil
}

func openEdge(t *testing.T, id string, change func(*edge.Config)) *edge.Server {
	t.Helper()
	c := patient(edge.Config{Dir: t.TempDir(), ID: id, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0"})
	change(&c)
	server, err := edge.Open(c)
	check(t, err)
	t.Cleanup(func() { check(t, server.Close()) })
	return server
}

// patience bounds every wait; none should take nearly as long.
const patience = 2 * time.Minute

// patient returns a configuration with which an edge on a busy machine cuts no connection off.
func patient(c edge.Config) edge.Config {
	c.ReadTimeout, c.WriteTimeout, c.IdleTimeout, c.DrainTimeout = patience, patience, patience, patience
	return c
}

func location(t *testing.T, server *edge.Server, slug string) string {
	t.Helper()
	client := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := client.Get("http://" + server.Address() + "/" + slug)
	check(t, err)
	check(t, response.Body.Close())
	return response.Header.Get("Location")
}

// An edge behind two relays has the same data as they do, is listed by and
// acknowledges to the control plane, and repairs itself. If the feed is signed,
// it verifies the control plane's signature, not the relays'.
func TestClusterRelays(t *testing.T) {
	for _, signed := range []bool{false, true} {
		t.Run(fmt.Sprintf("signed %t", signed), func(t *testing.T) {
			var sign feed.Signer
			var verify feed.Verifier
			if signed {
				sign, verify = newSigner(1), newSigner(1)
			}
			p := newPlane(t, sign)
			p.link(t, "a", destination)
			a := openEdge(t, "a", func(c *edge.Config) {
				c.Upstream, c.Relay, c.Verifier = []string{p.address}, "127.0.0.1:0", verify
			})
			b := openEdge(t, "b", func(c *edge.Config) {
				c.Upstream, c.Relay, c.Verifier = []string{a.RelayAddress()}, "127.0.0.1:0", verify
			})
			c := openEdge(t, "c", func(c *edge.Config) { c.Upstream, c.Verifier = []string{b.RelayAddress()}, verify })
			listed := func() map[string]feed.Edge {
				all := map[string]feed.Edge{}
				for _, e := range p.server.Edges() {
					all[e.ID] = e
				}
				return all
			}
			await.Until(t, "the fleet of three", func() bool { return len(listed()) == 3 })
			if e := listed()["c"]; !slices.Equal(e.Via, []string{"a", "b"}) || e.Relay {
				t.Errorf("c is listed as %+v", e)
			}
			if e := listed()["b"]; !slices.Equal(e.Via, []string{"a"}) || !e.Relay {
				t.Errorf("b is listed as %+v", e)
			}
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			for i := range 20 {
				url := fmt.Sprint("https://www.example.net/", i)
				if behind := p.server.WaitEdges(ctx, p.link(t, "a", url)); behind != nil {
					t.Fatalf("behind are %q", behind)
				}
				for name, server := range map[string]*edge.Server{"a": a, "b": b, "c": c} {
					if got := location(t, server, "a"); got != url {
						t.Fatalf("%s leads to %q; want %q", name, got, url)
					}
				}
			}

			// The control plane is unavailable for some time.
			p.stop()
			revision := p.link(t, "a", elsewhere)
			p.listen(t, p.address)
			await.Until(t, "the fleet again", func() bool { return len(listed()) == 3 })
			if behind := p.server.WaitEdges(ctx, revision); behind != nil {
				t.Fatalf("behind are %q", behind)
			}
			if got := location(t, c, "a"); got != elsewhere {
				t.Errorf("leads to %q", got)
			}

			// A bucket of the last edge is corrupted.
			key := link.Key{Domain: siteDomain, Slug: "a"}.Bytes()
			check(t, c.Corrupt(link.Bucket(key), func() {
				if got := location(t, c, "a"); got != "" {
					t.Errorf("corrupted, it leads to %q", got)
				}
			}))
			await.Until(t, "the repair", func() bool { return location(t, c, "a") == elsewhere })
			await.Until(t, "the report of the repair", func() bool { return listed()["c"].RepairedBuckets == 1 })
		})
	}
}

// Data that is not signed by the control plane is rejected.
func TestClusterForgedFeed(t *testing.T) {
	p := newPlane(t, newSigner(2))
	p.link(t, "a", elsewhere)
	c := openEdge(t, "c", func(c *edge.Config) { c.Upstream, c.Verifier = []string{p.address}, newSigner(1) })
	await.Until(t, "the feed to be rejected", func() bool {
		response, err := http.Get("http://" + c.AdminAddress() + "/readyz")
		check(t, err)
		var text bytes.Buffer
		_, err = text.ReadFrom(response.Body)
		check(t, errors.Join(err, response.Body.Close()))
		return response.StatusCode == http.StatusServiceUnavailable && strings.Contains(text.String(), "not signed by the plane")
	})
}

// Relays detect that they follow each other.
func TestClusterRelaysInACircle(t *testing.T) {
	p := newPlane(t, nil)
	p.link(t, "a", destination)
	hold := func(id string, upstream ...string) *edge.Server {
		return openEdge(t, id, func(c *edge.Config) { c.Upstream, c.Relay = upstream, "127.0.0.1:0" })
	}
	a := hold("a", p.address)
	await.Until(t, "a link", func() bool { return location(t, a, "a") == destination })
	b := hold("b", a.RelayAddress())
	await.Until(t, "a link", func() bool { return location(t, b, "a") == destination })
	err := a.Follow(t.Context(), b.RelayAddress())
	if err == nil || !strings.Contains(err.Error(), "follows this relay") {
		t.Errorf("following one's own follower: %v", err)
	}
}
