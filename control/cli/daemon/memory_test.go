package daemon

import "testing"

// TestHeapKeeper checks that the GC target keeps garbage bounded, and that memory is released
// once after an import.
func TestHeapKeeper(t *testing.T) {
	const mega = 1 << 20
	k := &heapKeeper{}
	for i, step := range []struct {
		live, allocated uint64 // megabytes, allocated since the last step
		growth          int
		release         bool
	}{
		{30, 40, heapGrowth, false},
		{30, 1, heapGrowth, false},
		{32, 3000, heapGrowth, false},
		{100, 5000, 128, false}, // an import
		{100, 100, 64, false},
		{100, 1, 64, true},
		{100, 1, 64, false},
		{2000, 5000, minHeapGrowth, false},
		{2000, 1, minHeapGrowth, true},
	} {
		growth, release := k.look(step.live*mega, k.allocated+step.allocated*mega)
		if growth != step.growth || release != step.release {
			t.Errorf("step %d: growth %d %%, release %t", i, growth, release)
		}
		if garbage := step.live * uint64(growth) / 100; step.live < 160 && step.allocated < 1000 && garbage > maxGarbage/mega {
			t.Errorf("step %d: %d MB of garbage", i, garbage)
		}
	}
}

// A heap that grows between two checks does not take three times its size.
func TestHeapSurge(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		checked int
		live    uint64 // megabytes
		want    int
	}{{heapGrowth, 30, heapGrowth}, {heapGrowth, 160, 80}, {64, 100, 64}, {heapGrowth, 1000, minHeapGrowth}} {
		if got := duringSurge(test.checked, test.live<<20); got != test.want {
			t.Errorf("a target of %d%% becomes %d%% at %d MB, want %d%%", test.checked, got, test.live, test.want)
		}
	}
}
