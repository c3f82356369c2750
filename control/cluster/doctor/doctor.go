// Package doctor examines the machine that a control node runs on. It must not know HTTP or the
// cluster.
package doctor

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"
)

const (
	// minFiles is enough for some thousands of connections at a time.
	minFiles = 10_000
	// minFree is the free disk space, in bytes, below which a node will soon treat its disk as full.
	minFree = 1 << 30
	// slowSync is how long writing 4 KiB durably may take on a disk that is not busy: each change waits for it.
	slowSync = 20 * time.Millisecond
)

// Finding is something that needs attention.
type Finding struct {
	Where string `json:"where"` // empty: the machine
	What  string `json:"what"`
	Mend  string `json:"mend"`
}

// Examine returns what a node whose data is on a disk with free bytes left, and whose process may open some files, will
// lack, each with what to do about it; 0 files: unknown.
func Examine(data string, free uint64, files float64) (problems []string) {
	if files > 0 && files < minFiles {
		problems = append(problems, fmt.Sprintf("a process can have only %.0f files and connections open; raise the limit: LimitNOFILE=1048576 in the unit file, or ulimit -n", files))
	}
	if free < minFree {
		problems = append(problems, fmt.Sprintf("%s has %d MiB free; free up some space: nodes stop accepting changes before their disk is full", data, free>>20))
	}
	return problems
}

// TryDisk returns the problem, if any, of writing to the disk that holds a node's data.
func TryDisk(data string) (problems []string) {
	switch took, err := syncTime(data); {
	case errors.Is(err, syscall.ENOSPC): // Examine says so
	case err != nil:
		problems = append(problems, err.Error()+"; give the service's user write access")
	case took > slowSync:
		problems = append(problems, fmt.Sprintf("the disk holding %s takes %s to write 4 KiB durably, which delays every change; use a local SSD for --data", data, took.Round(time.Millisecond)))
	}
	return problems
}

// syncTime returns the time of the fastest of some small durable writes in a folder: others may be busy with its disk.
func syncTime(dir string) (fastest time.Duration, err error) {
	file, err := os.CreateTemp(dir, ".doctor-")
	if err != nil {
		return 0, err
	}
	block := make([]byte, 4<<10)
	for i := range 10 {
		began := time.Now()
		if _, err = file.Write(block); err == nil {
			err = file.Sync()
		}
		if err != nil {
			break
		}
		if took := time.Since(began); i == 0 || took < fastest {
			fastest = took
		}
	}
	return fastest, errors.Join(err, file.Close(), os.Remove(file.Name()))
}
