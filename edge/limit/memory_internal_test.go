package limit

import (
	"math"
	"testing"
	"testing/fstest"
)

func TestGroupMemory(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		files map[string]string
		want  int64
	}{
		"no groups": {nil, math.MaxInt64},
		"a slice above the service": {map[string]string{
			"proc/self/cgroup":                           "0::/a.slice/b.service\n",
			"sys/fs/cgroup/a.slice/b.service/memory.max": "max\n",
			"sys/fs/cgroup/a.slice/memory.max":           "300\n",
			"sys/fs/cgroup/other.slice/memory.max":       "100\n",
		}, 300},
		"a soft limit": {map[string]string{
			"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "300\n", "sys/fs/cgroup/memory.high": "200\n",
		}, 200},
		"a container of version 1": {map[string]string{
			"proc/self/cgroup":                           "5:cpu:/docker/c\n4:memory:/docker/c\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "400\n",
		}, 400},
	} {
		root := fstest.MapFS{}
		for file, text := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := groupMemory(root); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}
