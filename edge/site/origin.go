package site

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
)

const (
	defaultTimeout  = time.Minute      // for which a server may be silent
	defaultIdleTime = 30 * time.Second // for which a connection is kept for the next request
)

// origin is the servers behind one domain, as one version of its settings has them. It is immutable.
type origin struct {
	site     *answer.Site
	pools    []*pool // sorted by path; the first is that of the whole site
	timeout  time.Duration
	idleTime time.Duration
	// loopMark returns what the requests for this site have in CDN-Loop (RFC 8586). One that arrives with it has been
	// here.
	loopMark func() string

	// These are the same in all versions.
	metrics *originMetrics
	held    *atomic.Int64 // its part of the shares
}

// newOrigin returns a site's origin, which has the servers that stay from the version before. That may be nil.
func (p *Proxy) newOrigin(site *answer.Site, before *origin) *origin {
	o := &origin{
		site:     site,
		timeout:  cmp.Or(time.Duration(site.Origin.GetTimeoutSeconds())*time.Second, defaultTimeout),
		idleTime: cmp.Or(time.Duration(site.Origin.GetIdleSeconds())*time.Second, defaultIdleTime),
		loopMark: sync.OnceValue(func() string {
			mark := sha256.Sum256([]byte(p.config.Cluster() + "\x00" + site.Domain))
			return "suodi-" + hex.EncodeToString(mark[:8])
		}),
	}
	if before == nil {
		before = &origin{metrics: p.metrics.of(site.Domain), held: new(atomic.Int64)}
	}
	o.metrics, o.held = before.metrics, before.held
	for _, settings := range feed.PoolsOf(site.Origin) {
		o.pools = append(o.pools, p.newPool(o, settings, before.poolAt(settings.GetPath())))
	}
	for s := range o.servers {
		s.pool.Store(o.poolAt(s.path))
	}
	return o
}

// newPool returns a pool of an origin, which has the servers that stay from the version before. That may be nil.
func (p *Proxy) newPool(o *origin, settings *feedpb.Pool, before *pool) *pool {
	if before == nil {
		before = &pool{poolState: &poolState{}}
	}
	made := &pool{origin: o, settings: settings, poolState: before.poolState}
	urls := settings.GetUrls()
	for _, address := range urls[:min(len(urls), maxServers)] {
		wanted := o.endpointSettings(settings, address)
		if made.serverWith(wanted) != nil {
			continue
		}
		s := before.serverWith(wanted)
		if s == nil {
			s = p.newServer(settings.GetPath(), wanted)
		}
		made.servers = append(made.servers, s)
	}
	return made
}

// endpointSettings returns those of a server in a pool. The site's name for TLS is meant for its own pool.
func (o *origin) endpointSettings(pool *feedpb.Pool, address string) endpointSettings {
	ca := o.site.Origin.GetCa()
	if pool.GetPath() == "" {
		return endpointSettings{url: address, tlsName: o.site.Origin.GetTlsName(), ca: ca}
	}
	asked := url.URL{Host: pool.GetHost()}
	return endpointSettings{url: address, tlsName: asked.Hostname(), ca: ca, addsCA: true}
}

// poolAt returns the pool with exactly a path; nil if there is none.
func (o *origin) poolAt(path string) *pool {
	for _, candidate := range o.pools {
		if candidate.settings.GetPath() == path {
			return candidate
		}
	}
	return nil
}

// servers yields the servers of all pools.
func (o *origin) servers(yield func(*server) bool) {
	for _, pool := range o.pools {
		for _, s := range pool.servers {
			if !yield(s) {
				return
			}
		}
	}
}
