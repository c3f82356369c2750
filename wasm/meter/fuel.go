package meter

import "encoding/binary"

// ClaimSection is the custom section in which a compiled rule set says how much fuel it needs at worst, as a
// little-endian u64. Hosts that do not know it give the usual fuel. Changing it breaks compatibility.
const ClaimSection = "suodi.fuel"

// MaxClaim is the most fuel that a rule set gets. It uses that up in some milliseconds (see wasm/DESIGN.md), which a
// visitor can cause only with a request that is made for it.
const MaxClaim = 20_000_000

// readClaim returns the fuel in a ClaimSection, at most MaxClaim.
func readClaim(content []byte) int64 {
	if len(content) != 8 {
		return 0
	}
	return int64(min(binary.LittleEndian.Uint64(content), MaxClaim))
}

// Cost is the fuel that a function's own code is charged at most, without the functions that it calls.
type Cost struct {
	// Once is charged for a call.
	Once int64
	// Loops has what each round of a loop is charged, without the loops inside it, in the order of the code.
	Loops []int64
}

// Costs returns the cost of each function of a module that has code, so that a compiler which knows how often its
// loops run can work out the worst case. If the module is not valid, the error is an *Error.
func Costs(module []byte) ([]Cost, error) {
	m, err := decode(module, Options{Compiled: true}.WithDefaults().Limits)
	if err != nil {
		return nil, err
	}
	m.wantsCosts = true
	plans, err := m.validate()
	costs := make([]Cost, len(plans))
	for i := range plans {
		costs[i] = plans[i].cost
	}
	return costs, err
}

// costOf adds each region to the innermost loop that it is in.
func costOf(regions []region) Cost {
	const noLoop = -1
	var cost Cost
	loopOf := make([]int, len(regions))
	for i, r := range regions {
		switch {
		case r.loop:
			loopOf[i] = len(cost.Loops)
			cost.Loops = append(cost.Loops, 0)
		case i == 0:
			loopOf[i] = noLoop
		default:
			loopOf[i] = loopOf[r.parent]
		}
		if loopOf[i] == noLoop {
			cost.Once += r.cost
		} else {
			cost.Loops[loopOf[i]] += r.cost
		}
	}
	return cost
}
