package state

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// KeepsParams reports whether a command replaces a link, a domain, a template or the chain by one with the same filters
// and parameters.
func KeepsParams(r raftstore.Reader, command *statepb.Command) (bool, error) {
	if len(command.GetOperations()) != 1 {
		return false, nil
	}
	switch op := command.GetOperations()[0].GetOperation().(type) {
	case *statepb.Operation_UpdateLink:
		wanted := op.UpdateLink.GetLink()
		return hasBindings(r, linkKeyOf(wanted.GetDomain(), wanted.GetSlug()), &statepb.Link{}, wanted)
	case *statepb.Operation_PutDomain:
		wanted := op.PutDomain.GetDomain()
		return hasBindings(r, key(prefixDomain, []byte(wanted.GetName())), &statepb.Domain{}, wanted)
	case *statepb.Operation_PutTemplate:
		return templateKeepsParams(r, op.PutTemplate.GetTemplate())
	case *statepb.Operation_PutChain:
		chain, err := GetChain(r)
		return slices.EqualFunc(chain.GetPlaces(), op.PutChain.GetPlaces(), func(x, y *statepb.Place) bool {
			return x.GetFilter() == y.GetFilter() && bytes.Equal(x.GetParams(), y.GetParams())
		}), err
	}
	return false, nil
}

// binder is a link or a domain.
type binder interface {
	proto.Message
	GetFilters() []*feedpb.FilterBinding
}

// hasBindings reads what is stored under a key, and reports whether it has the wanted filters and parameters.
func hasBindings(r raftstore.Reader, k []byte, stored, wanted binder) (bool, error) {
	_, found, err := get(r, k, stored)
	isSame := func(x, y *feedpb.FilterBinding) bool { return proto.Equal(x, y) }
	return found && slices.EqualFunc(stored.GetFilters(), wanted.GetFilters(), isSame), err
}

func templateKeepsParams(r raftstore.Reader, wanted *statepb.Template) (bool, error) {
	stored, err := GetTemplate(r, wanted.GetName())
	if err != nil || stored == nil {
		return false, err
	}
	var is, will struct{ Filters any }
	if err := json.Unmarshal(stored.GetFields(), &is); err != nil {
		return false, err
	}
	err = json.Unmarshal(wanted.GetFields(), &will)
	return reflect.DeepEqual(is, will), err
}
