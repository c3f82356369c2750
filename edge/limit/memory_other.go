//go:build !linux

package limit

import "math"

func systemMemory() int64 { return math.MaxInt64 }
