package feed

import "slices"

// Level says what an edge can do that earlier ones would get wrong. Those that say nothing have level 0.
type Level uint32

const (
	// LevelAnswers runs filters with abi.Manifest.Novelties, and knows lists of parts.
	LevelAnswers Level = 1
	// LevelSites passes requests to domains' origins, and adds domains' headers.
	LevelSites Level = 2
	// LevelWorkers supplies workers.
	LevelWorkers Level = 3
	// LevelMethod answers the asks for method and scheme: see abi.AskedFact.
	LevelMethod Level = 4
	// LevelPools has several servers for a site, and the other settings that came with them: see NeedsPools.
	LevelPools Level = 5
	// LatestLevel is that of this program.
	LatestLevel = LevelPools
)

// Below returns the ids of those of some edges, which are sorted by id, that have less than this level.
func (l Level) Below(edges []Edge) (ids []string) {
	for i := range edges {
		if edges[i].Level < l {
			ids = append(ids, edges[i].ID)
		}
	}
	return slices.Compact(ids)
}
