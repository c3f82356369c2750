package statetest

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"

	iradix "github.com/hashicorp/go-immutable-radix"

	"suodi/control/access/auth"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/wasm/filters"
	"suodi/wasm/meter"
	"suodi/wasm/visit"
)

const (
	epoch  = 1
	system = "system" // actor of the control plane's own commands
)

// begin returns the state of a new cluster. It is built once and shared, as trees are immutable.
var begin = sync.OnceValues(func() (moment, error) {
	module, err := meter.Admit(filters.Platform, meter.Options{})
	if err != nil {
		return moment{}, err
	}
	manifest, err := json.Marshal(module.Manifest)
	if err != nil {
		return moment{}, err
	}
	operations := []*statepb.Operation{
		{Operation: &statepb.Operation_PutCluster{PutCluster: &statepb.PutCluster{Cluster: &statepb.Cluster{Voters: 1, Formed: true}, Initial: true}}},
		{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion}}},
		{Operation: &statepb.Operation_PutSecret{PutSecret: &statepb.PutSecret{Secret: make([]byte, feed.SecretSize)}}},
		putDomain(Domain, true),
		putToken("admin", adminToken()),
	}
	for _, entry := range visit.Shipped().Entries() {
		operations = append(operations, &statepb.Operation{Operation: &statepb.Operation_PutPlatform{PutPlatform: &statepb.PutPlatform{
			Platform: feed.FromEntry(entry),
		}}})
	}
	operations = append(operations, &statepb.Operation{Operation: &statepb.Operation_StageFilter{StageFilter: &statepb.StageFilter{
		Name: state.PlatformFilter, Module: filters.Platform, Source: []byte(filters.PlatformSource), Manifest: manifest,
		Memory: module.MemoryPages, Promote: true,
	}}})
	m, result, err := moment{tree: iradix.New()}.apply(&statepb.Command{Actor: system, Operations: operations})
	if err == nil {
		err = refused(result)
	}
	return m, err
})

func putDomain(name string, isDefault bool) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{
		Domain: &statepb.Domain{Name: name, BaseUrl: "https://" + name, Default: isDefault},
	}}}
}

func putToken(name, text string, scopes ...string) *statepb.Operation {
	hash := auth.Hash(text)
	return &statepb.Operation{Operation: &statepb.Operation_PutToken{PutToken: &statepb.PutToken{
		Token: &statepb.Token{Id: auth.ID(hash), Name: name, Hash: hash, Scopes: scopes},
	}}}
}

// refused returns the first refusal of a result.
func refused(result *statepb.Result) error {
	for i, out := range result.GetOutcomes() {
		if out.GetRefusal() != statepb.Refusal_REFUSAL_UNSPECIFIED {
			return fmt.Errorf("operation %d: %s: %s", i, strings.TrimPrefix(out.GetRefusal().String(), "REFUSAL_"), out.GetDetail())
		}
	}
	return nil
}
