package collect

import (
	"context"
	"errors"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

var errSalesVersion = errors.New("sales are not recorded until the cluster upgrade is finalized: run `suodi cluster finalize`")

// addSales stores the sales that an edge has received, and returns how many it has taken: all, as it skips
// what is not a sale.
func (c Config) addSales(ctx context.Context, encoded [][]byte) (int, error) {
	add := &statepb.AddSales{}
	for _, one := range encoded {
		if sale := (&feedpb.Sale{}); proto.Unmarshal(one, sale) == nil && len(sale.GetId()) > 0 {
			sale.Confirmed = false // only the API confirms them
			sale.Named, sale.Cancels = false, false
			add.Sales = append(add.Sales, sale)
		}
	}
	op := &statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: add}}
	command := &statepb.Command{Operations: []*statepb.Operation{op}}
	if err := c.Store.ReadLocal(ctx, func(r raftstore.Reader) error {
		version, err := state.ClusterVersion(r)
		if err == nil && version < state.RequiredVersion(command) {
			err = errSalesVersion
		}
		return err
	}); err != nil {
		return 0, err
	}
	_, err := c.Store.Propose(ctx, command)
	return len(encoded), err
}
