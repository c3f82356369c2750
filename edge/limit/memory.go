package limit

import (
	"io/fs"
	"math"
	"path"
	"runtime/debug"
	"strconv"
	"strings"
)

// Memory returns how many bytes the heap and the stacks of this process can have: the least that the machine, the
// process's control groups, its resource limits and the runtime's own limit allow.
// It is math.MaxInt64 if none is known.
func Memory() int64 { return min(systemMemory(), debug.SetMemoryLimit(-1)) }

// groupMemory returns the least limit of the control groups, of either version, that the process is in or below.
func groupMemory(root fs.FS) int64 {
	least := int64(math.MaxInt64)
	for line := range strings.Lines(textOf(root, "proc/self/cgroup")) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controller, group, _ := strings.Cut(rest, ":")
		switch controller {
		case "":
			least = min(least, leastAbove(root, "sys/fs/cgroup", group, "memory.max"))
			least = min(least, leastAbove(root, "sys/fs/cgroup", group, "memory.high"))
		case "memory":
			least = min(least, leastAbove(root, "sys/fs/cgroup/memory", group, "memory.limit_in_bytes"))
		}
	}
	return least
}

// leastAbove returns the least number in a file of a group and of those above it. A container has its own group at the
// top, whatever it is called outside.
func leastAbove(root fs.FS, mount, group, file string) int64 {
	least := int64(math.MaxInt64)
	for group = path.Join("/", group); ; group = path.Dir(group) {
		text := strings.TrimSpace(textOf(root, path.Join(mount, group, file)))
		if limit, err := strconv.ParseInt(text, 10, 64); err == nil { // else there is none, or it is "max"
			least = min(least, limit)
		}
		if group == "/" {
			return least
		}
	}
}

// sizeIn returns the bytes that a line such as "MemTotal: 512 kB" of a file says; 0 if it has none.
func sizeIn(root fs.FS, file, name string) int64 {
	for line := range strings.Lines(textOf(root, file)) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == name+":" {
			kilobytes, _ := strconv.ParseInt(words[1], 10, 64) // it is 0 after an error
			return kilobytes << 10
		}
	}
	return 0
}

// textOf returns what a file has; it is empty if the file cannot be read.
func textOf(root fs.FS, file string) string {
	text, _ := fs.ReadFile(root, file) // systems differ in which files they have
	return string(text)
}
