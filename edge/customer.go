package edge

import (
	"bytes"
	"hash/maphash"

	shared "suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/clicks"
)

var customerSeed = maphash.MakeSeed()

// customerOf returns the customer whose own link a query is from; 0: nobody's. Edges learn nothing else of customers, and
// destinations not even that.
func (k *keys) customerOf(query []byte) uint32 {
	prefix := []byte(shared.OwnParameter + "=")
	for p := (params{rest: query}); k != nil && p.next(); {
		if bytes.HasPrefix(p.param, prefix) {
			return k.own.Open(p.param[len(prefix):])
		}
	}
	return 0
}

// withoutCustomer returns the visitor's query as destinations may get it.
func (v *visitState) withoutCustomer() []byte {
	if v.server.keys.Load().customerOf(v.query) == 0 {
		return v.query
	}
	v.queryBuf = v.queryBuf[:0]
	for p := (params{rest: v.query}); p.next(); {
		if string(p.name()) != shared.OwnParameter {
			v.queryBuf = append(append(v.queryBuf, p.param...), '&')
		}
	}
	return bytes.TrimSuffix(v.queryBuf, []byte{'&'})
}

func (c clickSite) Customer(query []byte) uint32 { return c.server.keys.Load().customerOf(query) }

// noteCustomer reports in the background that a customer has opened a link: once in a row, however often it is.
func (s *Server) noteCustomer(number uint32, c *clicks.Click) {
	key, err := link.ParseKey(c.Key)
	if err != nil {
		return
	}
	visit := &feedpb.Sale{Id: []byte{0}, Visitor: number, At: c.Time, Domain: string(key.Domain), Click: (&shared.Origin{At: c.Time, Link: key}).Append(nil)}
	const day = 24 * 60 * 60
	hash := maphash.Comparable(customerSeed, [3]any{number, c.Time / day, key})
	if s.customers[hash%uint64(len(s.customers))].Swap(hash) == hash {
		return
	}
	if err := s.sales.Add(visit); err != nil {
		s.config.Logger.Warn("cannot store a customer's visit", "error", err)
	}
}
