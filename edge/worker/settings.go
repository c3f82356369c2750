package worker

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/answer"
	"suodi/edge/listbucket"
	"suodi/edge/worker/message"
	"suodi/wasm"
	"suodi/wasm/filters"
	"suodi/wasm/visit"
)

// hosts says whose visits a worker answers itself. The zero value hands on all.
type hosts struct {
	own        map[string]bool // by name; false: it is handed on
	others     []uint64        // as in the settings
	hasDefault bool            // it answers the default domain, and so the hosts that no domain has
}

func (h *hosts) isAnswered(header []byte) bool {
	name := answer.HostName(header)
	if isAnswered, isOwn := h.own[name]; isOwn {
		return isAnswered
	}
	return h.hasDefault && !slices.Contains(h.others, message.NameHash(name))
}

var errNewer = errors.New("they have something that this version does not know; run `suodi worker build` again")

// install puts settings in force. What a worker cannot do as a native edge does, it hands on.
func (w *Worker) install(encoded []byte) {
	w.hosts = hosts{}
	if err := w.tryInstall(encoded); err != nil {
		w.logger.Error("cannot apply the settings, handing on all visits", "error", err)
	}
}

func (w *Worker) tryInstall(encoded []byte) error {
	settings := &workerpb.Settings{}
	if err := proto.Unmarshal(encoded, settings); err != nil {
		return err
	}
	domains := settings.GetDomains()
	settings.Domains = nil // Each is judged by itself.
	if hasUnknown(settings.ProtoReflect()) {
		return errNewer
	}
	w.shards.setBasis(settings.GetBasis())
	w.fleet.knowsPlaces = settings.GetKnowsPlaces()
	w.installKey(settings.GetSplitKey())
	err := errors.Join(
		w.installCatalog(settings.GetPlatforms()),
		w.installLists(settings.GetLists()),
		w.installFilters(settings.GetChain(), settings.GetNamed()),
	)
	if err != nil {
		return err
	}
	return w.installDomains(domains, settings.GetOtherDomains())
}

// hasUnknown reports whether a message, or one in it, has a field of a later version.
func hasUnknown(m protoreflect.Message) bool {
	found := len(m.GetUnknown()) > 0
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.Message() == nil, field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				found = found || hasUnknown(value.List().Get(i).Message())
			}
		default:
			found = found || hasUnknown(value.Message())
		}
		return !found
	})
	return found
}

func (w *Worker) installKey(split []byte) {
	keys := &answer.Keys{}
	if copy(keys.VisitHash[:], split) < len(keys.VisitHash) {
		keys = nil
	}
	w.settings.Keys.Store(keys)
}

func (w *Worker) installCatalog(encoded []byte) error {
	if bytes.Equal(encoded, w.shipped) {
		w.classifier.Swap(visit.Shipped())
		return nil
	}
	var entries []visit.Entry
	decoder := json.NewDecoder(bytes.NewReader(encoded))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&entries); err != nil {
		return fmt.Errorf("read the platforms: %w", err)
	}
	catalog, err := visit.NewCatalog(entries)
	if err != nil {
		return err
	}
	w.classifier.Swap(catalog)
	return nil
}

func (w *Worker) installLists(stored []*feedpb.Entry) error {
	entries := func(yield func(string, []byte) bool) {
		for _, entry := range stored {
			if !yield(string(entry.GetKey()), entry.GetValue()) {
				return
			}
		}
	}
	blocked, blockedErr := listbucket.Blocked(entries)
	named, namedErr := listbucket.Named(entries)
	w.settings.Blocked.Store(blocked)
	w.settings.Lists.Store(&named)
	return errors.Join(blockedErr, namedErr)
}

func (p *Prepared) installFilters(chain, named []*workerpb.Filter) error {
	isPlatform := func(filter *workerpb.Filter) bool { return filter.GetName() == answer.PlatformFilter }
	if !slices.ContainsFunc(chain, isPlatform) { // A native edge runs the shipped one then.
		chain = slices.Insert(chain, 0, &workerpb.Filter{Name: answer.PlatformFilter, Module: filters.Platform})
	}
	return p.filters.Install(context.Background(), wasm.Plan{Chain: bindingsOf(chain), Named: bindingsOf(named)})
}

func bindingsOf(sent []*workerpb.Filter) (bindings []wasm.Binding) {
	for _, filter := range sent {
		binding := wasm.Binding{
			Name:    filter.GetName(),
			Version: filter.GetVersion(),
			Module:  filter.GetModule(),
			Params:  filter.GetParams(),
		}
		if share := filter.GetCanaryShare(); share > 0 {
			binding.Canary = &wasm.Canary{
				Version: filter.GetCanaryVersion(),
				Module:  filter.GetCanaryModule(),
				Share:   share,
			}
		}
		bindings = append(bindings, binding)
	}
	return bindings
}

func (w *Worker) installDomains(sent []*workerpb.Domain, others []uint64) error {
	served := hosts{own: map[string]bool{}, others: others}
	// A routing needs a default domain. No visit reaches this one, and the cluster's may replace it.
	domains := []answer.Domain{{Message: &feedpb.Domain{Default: true}}}
	for _, domain := range sent {
		isAnswered := !domain.GetHandedOn() && !hasUnknown(domain.ProtoReflect())
		served.own[domain.GetName()] = isAnswered
		served.hasDefault = served.hasDefault || isAnswered && domain.GetSettings().GetDefault()
		domains = append(domains, answer.Domain{
			Name: domain.GetName(), Message: domain.GetSettings(), HTTPSUntil: domain.GetHttpsUntil(),
		})
	}
	routing, err := answer.NewRouting(domains, w.classifier.Catalog())
	if err != nil {
		return err
	}
	w.settings.Routing.Store(routing)
	w.hosts = served
	return nil
}
