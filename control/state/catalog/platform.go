package catalog

import (
	"cmp"

	"suodi/control/protocol/link"
	"suodi/wasm/visit"
)

// NearestPlatform returns the one of ids that an unknown id was probably meant to be: by a common
// name of the platform, such as twitter for x, else by spelling. It is "" when there is none.
func NearestPlatform(id string, ids []string) string {
	return cmp.Or(visit.Meant(id, ids), link.Nearest(id, ids))
}
