package main

import (
	"os"
	"strings"
)

// sharedMemory returns a folder in memory that outlives the process; it is empty if the system has none. systemd
// empties /dev/shm whenever a service with a dynamic user ends, so the folder that it offers comes first.
func sharedMemory() string {
	offered, _, _ := strings.Cut(os.Getenv("RUNTIME_DIRECTORY"), ":")
	for _, dir := range []string{offered, "/dev/shm"} {
		if info, err := os.Stat(dir); err == nil && info.IsDir() {
			return dir
		}
	}
	return ""
}
