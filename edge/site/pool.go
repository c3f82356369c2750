package site

import (
	"cmp"
	"slices"
	"sync/atomic"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
)

// maxServers is how many servers of a pool are used: a serverSet has a bit for each.
const maxServers = 64

// pool is the servers that share the requests for a site or a path, as one version of the settings has them.
type pool struct {
	origin   *origin
	settings *feedpb.Pool
	servers  []*server
	*poolState
}

// poolState is what all versions of a pool have in common.
type poolState struct {
	turn    atomic.Uint32           // among equal servers
	held    atomic.Int64            // its part of the shares
	trouble atomic.Pointer[trouble] // nil: the last request got an answer
	warned  atomic.Int64            // when trouble was last logged, in Unix nanoseconds
}

// serverSet is some servers of a pool, by their positions.
type serverSet uint64

func (s serverSet) has(position int) bool       { return s&(1<<position) != 0 }
func (s serverSet) with(position int) serverSet { return s | 1<<position }

// serverWith returns the server with some settings; nil if there is none.
func (p *pool) serverWith(settings endpointSettings) *server {
	for _, s := range p.servers {
		if s.settings == settings {
			return s
		}
	}
	return nil
}

// hostFor returns the Host that the servers are asked for.
func (p *pool) hostFor(passage *answer.Passage) string {
	return cmp.Or(p.settings.GetHost(), passage.Host)
}

// pick returns the position of the best server beside some; -1 if there is no other. Equal ones take turns.
func (p *pool) pick(beside serverSet) int {
	best, first := -1, p.nextTurn()
	var bestRank int64
	for i := range p.servers {
		position := (first + i) % len(p.servers)
		if beside.has(position) {
			continue
		}
		if rank := p.servers[position].rank(); best < 0 || rank < bestRank {
			best, bestRank = position, rank
		}
	}
	return best
}

// nextTurn returns the position of the server that is preferred among equal ones this time.
func (p *pool) nextTurn() int {
	if len(p.servers) < 2 {
		return 0
	}
	return int(p.turn.Add(1) % uint32(len(p.servers)))
}

// inOrder returns the URLs of all servers, the best first.
func (p *pool) inOrder() []string {
	type ranked struct {
		url  string
		rank int64
	}
	servers, first := make([]ranked, len(p.servers)), p.nextTurn()
	for i := range servers {
		s := p.servers[(first+i)%len(servers)]
		servers[i] = ranked{url: s.settings.url, rank: s.rank()}
	}
	slices.SortStableFunc(servers, func(a, b ranked) int { return cmp.Compare(a.rank, b.rank) })
	urls := make([]string, len(servers))
	for i, s := range servers {
		urls[i] = s.url
	}
	return urls
}

// Choose returns the servers for a request target in the order in which to try them, and the Host to ask them for.
// There are none if servers could disagree about whose path it is: such a request gets 400.
func (p *Proxy) Choose(passage *answer.Passage, target string) (urls []string, host string) {
	chosen, isClear := p.originOf(passage.Site).poolFor(target)
	if !isClear {
		return nil, passage.Host
	}
	return chosen.inOrder(), chosen.hostFor(passage)
}
