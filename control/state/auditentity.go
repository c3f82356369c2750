package state

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// entity is the object that an operation touches.
type entity struct {
	kind    string   // one of ResourceKinds if it may belong to a declaration; else empty
	name    string   // as shown to people; domain/slug for a link
	link    link.Key // only for a link
	typed   bool     // the slug is as the user typed it, not as its domain stores it
	key     []byte   // of its stored value, which begins with its revision; nil: not compared for the audit log
	message proto.Message
}

func named(name string) entity { return entity{name: name} }

func linkEntity(l interface {
	GetDomain() string
	GetSlug() string
},
) entity {
	k := link.Key{Domain: link.Domain(l.GetDomain()), Slug: link.Slug(l.GetSlug())}
	return entity{kind: "link", name: l.GetDomain() + "/" + l.GetSlug(), link: k, key: linkKey(k.Bytes()), message: (*statepb.Link)(nil)}
}

// typedLink is linkEntity for operations that find a link by any spelling of its slug.
func typedLink(l interface {
	GetDomain() string
	GetSlug() string
},
) entity {
	e := linkEntity(l)
	e.typed = true
	return e
}

func filterEntity(name string) entity {
	return entity{kind: "filter", name: name, key: key(prefixFilter, []byte(name)), message: (*statepb.Filter)(nil)}
}

func domainEntity(name string) entity {
	return entity{kind: "domain", name: name, key: key(prefixDomain, []byte(name)), message: (*statepb.Domain)(nil)}
}

func blocklistEntity(name string) entity {
	e := entity{kind: "blocklist", name: name, key: blocklistKey(name), message: (*statepb.Blocklist)(nil)}
	if isNamed(name) {
		e.kind, e.name = "list", name[len(listMark):]
	}
	return e
}

// tokenEntity returns an entity without a key: tokens are stored by hash.
func tokenEntity(id string) entity { return entity{kind: "token", name: id} }

func userEntity(id string) entity {
	return entity{name: id, key: userKey(id), message: (*statepb.User)(nil)}
}

func acmeEntity() entity {
	return entity{name: "acme", key: acmeKey, message: (*statepb.Acme)(nil)}
}

func chainEntity(*statepb.Operation) entity {
	return entity{name: "chain", key: []byte{prefixChain}, message: (*statepb.Chain)(nil)}
}

// unowned returns an entity for operations that declarations do not make.
func unowned(e entity) entity {
	e.kind = ""
	return e
}

// joinParts joins the parts of a name that are not empty.
func joinParts(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "/")
}

// platformEntity returns an entity without a key: platforms are stored by number, which a new one
// does not have yet.
func platformEntity(id string) entity {
	return entity{kind: "platform", name: id, message: (*feedpb.Platform)(nil)}
}

// resource names an entity as declarations do, by kind and name; "" for one that cannot belong to a
// declaration.
func (a *applier) resource(e entity) (string, error) {
	if e.kind == "" {
		return "", nil
	}
	if e.typed {
		folds, err := a.folds(string(e.link.Domain))
		if err != nil {
			return "", err
		}
		if folds {
			return linkName(string(e.link.Domain), string(e.link.Slug.Fold())), nil
		}
	}
	if slices.Contains(lateKinds, e.kind) {
		if version, err := ClusterVersion(a.batch); err != nil || version < ownedSecretsVersion {
			return "", err
		}
	}
	return e.kind + " " + e.name, nil
}

// snapshot is an entity as stored at some revision.
type snapshot struct {
	at      link.Revision
	message proto.Message // nil: it did not exist, or is not compared
}

func (s snapshot) revision() *feedpb.Revision {
	if s.at.IsZero() {
		return nil
	}
	return feed.FromRevision(s.at)
}

// snapshot returns an entity as currently stored.
func (a *applier) snapshot(e entity) (snapshot, error) {
	if e.kind == "platform" {
		number, found, err := a.batch.Get(key(prefixPlatformID, []byte(e.name)))
		if err != nil || !found {
			return snapshot{}, err
		}
		e.key = key(prefixPlatform, number)
	}
	if e.key == nil {
		return snapshot{}, nil
	}
	m := e.message.ProtoReflect().New().Interface()
	at, found, err := get(a.batch, e.key, m)
	if err != nil || !found {
		return snapshot{}, err
	}
	return snapshot{at: at, message: m}, nil
}
