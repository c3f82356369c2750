package filters

import (
	"context"
	"errors"
	"strings"
	"unique"

	"suodi/control/cli/command"
	"suodi/control/client"
	"suodi/control/protocol/list"
	"suodi/wasm/abi"
)

// addLists adds the lists that a filter asks to some sets: the cluster's, or else empty ones.
func addLists(ctx context.Context, c *command.Line, sets list.Sets, asks []abi.Ask, fromCluster bool) (err error) {
	for _, ask := range asks {
		name := unique.Make(ask.List)
		if _, isAdded := sets[name]; isAdded || ask.List == "" {
			continue
		}
		sets[name] = nil // It is empty.
		if !fromCluster {
			c.Say("the list %s is empty here; add --cluster to use the cluster's lists", ask.List)
		} else if sets[name], err = clusterList(ctx, c, ask.List); err != nil {
			return err
		}
	}
	return nil
}

// clusterList returns one of the cluster's lists. One that it does not have is nil, which is empty.
func clusterList(ctx context.Context, c *command.Line, name string) (*list.Set, error) {
	stored, _, err := command.Ask(ctx, c, (*client.Client).GetList, client.GetListRequest{Name: name})
	if errors.Is(err, client.ErrNotFound) {
		c.Say("the cluster has no list %s, so it is treated as empty", name)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	all := client.ListListEntriesRequest{Name: name, Limit: 1_000_000}
	page, _, err := command.Ask(ctx, c, (*client.Client).ListListEntries, all)
	if err != nil {
		return nil, err
	}
	var text strings.Builder
	for _, entry := range page.Entries {
		text.WriteString(entry.Entry + "\n")
	}
	return list.Kind(stored.Kind).Set([]byte(text.String()))
}
