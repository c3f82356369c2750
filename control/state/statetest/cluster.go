package statetest

import (
	"context"
	"sync"
	"testing"
	"time"

	iradix "github.com/hashicorp/go-immutable-radix"
	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/cluster/peer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Domain is the domain of a new cluster.
const Domain = "go.example.com"

// Cluster is an in-memory control plane of one node. It implements the Backend of package api, and
// the interfaces of other packages that propose and read. It is safe for concurrent use.
type Cluster struct {
	t       testing.TB
	edges   *edges
	closing context.Context

	mu      sync.Mutex
	at      moment
	applied chan struct{} // closed and replaced with every entry
}

// moment is the state after an entry. It is immutable, so it costs nothing to keep one.
type moment struct {
	tree  *iradix.Tree
	index uint64
}

func (m moment) view() view { return view{m.tree.Root()} }

// New returns a cluster with the contents of every new one: Domain, the built-in platforms, the
// platform filter and an admin token. It ends with the test.
func New(t testing.TB) *Cluster {
	t.Helper()
	begun, err := begin()
	if err != nil {
		t.Fatal(err)
	}
	c := &Cluster{t: t, at: begun, applied: make(chan struct{}), closing: t.Context()}
	c.edges = newEdges(c)
	return c
}

// apply returns the moment after a command.
func (m moment) apply(command *statepb.Command) (moment, *statepb.Result, error) {
	command.Time = time.Now().UnixNano()
	data, err := proto.Marshal(command)
	if err != nil {
		return m, nil, err
	}
	txn := m.tree.Txn()
	entry := raftstore.Entry{Index: m.index + 1, Term: 1, Epoch: epoch, Data: data}
	result, err := state.Machine{}.Apply(entry, m.view(), batch{txn})
	if err != nil {
		return m, nil, err
	}
	return moment{txn.Commit(), entry.Index}, result.(*statepb.Result), nil
}

// now returns the state after the last entry, and a channel that is closed with the next one.
func (c *Cluster) now() (moment, <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at, c.applied
}

// Propose applies a command.
func (c *Cluster) Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error) {
	return c.ProposeOn(ctx, nil, command)
}

// ProposeOn is Propose for a command that was checked against the catalog with a digest. It fails
// with peer.ErrStaleCatalog if the catalog has changed.
func (c *Cluster) ProposeOn(ctx context.Context, directory []byte, command *statepb.Command) (*statepb.Result, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if directory != nil {
		mark, err := state.CatalogDigest(c.at.view())
		if err != nil {
			return nil, err
		}
		if string(mark[:]) != string(directory) {
			return nil, peer.ErrStaleCatalog
		}
	}
	next, result, err := c.at.apply(command)
	if err != nil {
		c.t.Errorf("a node would halt: %v", err)
		return nil, err
	}
	c.at = next
	close(c.applied)
	c.applied = make(chan struct{})
	return result, nil
}

// ReadLatest calls read with the current state, which does not include concurrent changes.
func (c *Cluster) ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	at, _ := c.now()
	return read(at.view())
}

// ReadLocal is ReadLatest: this cluster never lags behind.
func (c *Cluster) ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error {
	return c.ReadLatest(ctx, read)
}

// Do applies operations on behalf of the control plane itself. A refusal ends the test.
func (c *Cluster) Do(operations ...*statepb.Operation) []*statepb.Outcome {
	c.t.Helper()
	result, err := c.Propose(c.t.Context(), &statepb.Command{Actor: system, Operations: operations})
	if err == nil {
		err = refused(result)
	}
	if err != nil {
		c.t.Fatal(err)
	}
	return result.GetOutcomes()
}

// AddDomain adds a domain.
func (c *Cluster) AddDomain(name string) {
	c.t.Helper()
	c.Do(putDomain(name, false))
}

// AddLink adds a redirect on Domain.
func (c *Cluster) AddLink(slug, destination string) {
	c.t.Helper()
	l := &link.Link{Domain: Domain, Slug: link.Slug(slug), URL: destination}
	if wrong := l.Normalize(link.DestinationPolicy{}); len(wrong) > 0 {
		c.t.Fatal(wrong)
	}
	c.Do(&statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: &statepb.CreateLink{Link: state.FromLink(l)}}})
}

// AddToken adds an API token with a text and scopes; without scopes it is an admin token.
func (c *Cluster) AddToken(name, text string, scopes ...string) {
	c.t.Helper()
	c.Do(putToken(name, text, scopes...))
}

// Token is the text of the admin token that every cluster has.
func (c *Cluster) Token() string { return adminToken() }

// Closing is closed when the test ends.
func (c *Cluster) Closing() <-chan struct{} { return c.closing.Done() }

// Edges lists the edges that follow the cluster through Dial.
func (c *Cluster) Edges() []feed.Edge { return c.edges.server.Edges() }

// Census implements endpoint.Backend.
func (c *Cluster) Census() feed.Census { return feed.Census{Edges: c.Edges()} }

// Fleet returns the revision of the last change for edges, and a channel that is closed when the
// result of Edges has changed.
func (c *Cluster) Fleet() (head link.Revision, changed <-chan struct{}, err error) {
	changed = c.edges.server.Changed()
	head, err = c.edges.Head()
	return head, changed, err
}

// WaitEdges waits until every edge has a revision, and returns those that do not have it when ctx
// ends.
func (c *Cluster) WaitEdges(ctx context.Context, revision link.Revision) []string {
	if head, err := c.edges.Head(); err == nil && head.Compare(revision) < 0 {
		revision = head // the change is not for edges
	}
	return c.edges.server.WaitEdges(ctx, revision)
}

// Ask sends a request to an edge, like feed.Server.
func (c *Cluster) Ask(ctx context.Context, edge string, ask *feedpb.Ask) (*feedpb.Answer, error) {
	return c.edges.server.Ask(ctx, edge, ask)
}

// adminToken is the same for all clusters of a process.
var adminToken = sync.OnceValue(auth.NewToken)
