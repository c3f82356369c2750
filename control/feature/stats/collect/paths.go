package collect

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/sitepath"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// addPaths stores what an edge says about the paths of sites. It skips what no edge would send.
func (c Config) addPaths(ctx context.Context, encoded []byte) error {
	if err := c.needsVersion(ctx, state.MoveVersion); err != nil {
		return err
	}
	paths := &feedpb.PassedPaths{}
	if err := proto.Unmarshal(encoded, paths); err != nil {
		return fmt.Errorf("read paths of sites: %w", err)
	}
	count := 0
	for _, site := range paths.GetSites() {
		site.Mended = nil
		site.Found = slices.DeleteFunc(site.GetFound(), func(path string) bool { return !sitepath.IsValid(path) })
		site.Missing = slices.DeleteFunc(site.GetMissing(), func(visits *feedpb.MissingPath) bool {
			return !sitepath.IsAddress(visits.GetPath()) || len(visits.GetReferrers()) > sitepath.MaxReferrers
		})
		count += max(1, len(site.GetFound())+len(site.GetMissing()))
	}
	if count > 2*sitepath.MaxBatch {
		return fmt.Errorf("%d paths of sites are too many for one batch", count)
	}
	note := &statepb.NoteSitePaths{Sites: paths.GetSites()}
	op := &statepb.Operation{Operation: &statepb.Operation_NoteSitePaths{NoteSitePaths: note}}
	_, err := c.Store.Propose(ctx, &statepb.Command{Operations: []*statepb.Operation{op}})
	return err
}
