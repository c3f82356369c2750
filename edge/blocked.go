package edge

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/safety"
	"suodi/edge/page"
	"suodi/edge/table"
)

// readBlocked builds the set of blocked addresses from the table. Lists that cannot
// be read are left out and reported: the others still apply.
func readBlocked(t *table.Table) (*safety.Set, error) {
	type list struct {
		rule    safety.Rule
		parts   map[safety.Part][]byte
		reasons map[string]string // by entry, where it has its own
	}
	var wrong error
	var names []string // sorted, so that the same list takes precedence on all edges
	lists := map[string]*list{}
	of := func(name string) *list {
		l := lists[name]
		if l == nil {
			l = &list{parts: map[safety.Part][]byte{}, reasons: map[string]string{}}
			lists[name] = l
			names = append(names, name)
		}
		return l
	}
	t.Each(feed.BucketBlocked, func(key string, value []byte) bool {
		if strings.HasPrefix(key, feed.NamedList) {
			return true
		}
		if name, part, ok := bytes.Cut([]byte(key), []byte{0}); ok {
			switch {
			case len(part) == len(safety.Part{}):
				of(string(name)).parts[safety.Part(part)] = value
			case len(part) > len(safety.Part{}) && part[0] == feed.BlockedReason:
				of(string(name)).reasons[string(part[1:])] = string(value)
			}
			return true
		}
		pb := &feedpb.Blocklist{}
		if err := proto.Unmarshal(value, pb); err != nil {
			wrong = fmt.Errorf("block list %q: %w", key, err)
		}
		of(key).rule = safety.Rule{List: key, Ban: pb.GetBan(), Reason: pb.GetReason()}
		return true
	})
	slices.Sort(names)
	b := safety.NewBuilder()
	for _, name := range names {
		l := lists[name]
		if l.rule.List == "" { // only its parts are in the table
			continue
		}
		if !b.List(l.rule) {
			wrong = fmt.Errorf("block list %q: too many block lists; the limit is %d", name, safety.MaxLists)
			break
		}
		for part, content := range l.parts {
			if err := b.Add(part, content); err != nil {
				wrong = fmt.Errorf("block list %q: %w", name, err)
			}
		}
		for entry, reason := range l.reasons {
			b.Reason([]byte(entry), reason)
		}
	}
	return b.Set(), wrong
}

// refreshBlocked applies the block lists in the table.
func (r *replica) refreshBlocked() {
	set, err := readBlocked(r.server.table)
	if err != nil {
		r.logger.Error("cannot apply block list", "error", err)
	}
	r.server.blocked.Store(set)
}

// blockTarget answers a visit whose target is blocked. It runs after every step that
// chooses a target, so blocks apply to all links, whoever created them and whenever.
func (v *visitState) blockTarget() bool {
	return !v.isBlocked(v.target)
}

// isBlocked reports whether a URL is on a block list or would lead the visitor back
// here, and then answers the visit.
func (v *visitState) isBlocked(url []byte) bool {
	if v.isItself(url) {
		v.showPage(page.Circular, answerCircular)
		return true
	}
	set := v.server.blocked.Load()
	if set == nil {
		return false
	}
	rule, _, _ := set.Match(url)
	if rule == nil {
		return false
	}
	kind := page.Blocked
	if rule.Ban {
		kind = page.Banned
	}
	v.show(kind, answerBlocked, page.Data{Lang: v.lang(), Reason: rule.Reason})
	return true
}

// isItself reports whether a canonical URL is the one that the visitor opened,
// whatever its query. No link may lead to one of our domains, but an edge also
// answers to other names and addresses, which are unknown when a link is created.
// Another path or scheme of the same host may belong to another server.
func (v *visitState) isItself(url []byte) bool {
	scheme, rest, _ := bytes.Cut(url, []byte("://"))
	rest, sameHost := bytes.CutPrefix(rest, v.ctx.Request.Header.Host())
	if !sameHost {
		return false
	}
	overTLS := v.saysTLS() // a proxy in front may have decrypted it
	if !overTLS && string(scheme) != "http" || overTLS && string(scheme) != "https" {
		return false
	}
	rest, _ = cutAt(rest, '#')
	rest, _ = cutAt(rest, '?')
	path, _ := cutAt(v.ctx.Request.Header.RequestURI(), '?')
	return bytes.Equal(rest, path)
}
