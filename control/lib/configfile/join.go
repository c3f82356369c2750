package configfile

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// JoinEnv is the environment variable with the value of --join.
const JoinEnv = "SUODI_JOIN"

// Join has the possible sources of a node's join token and addresses. Command lines
// are visible in the list of processes, so that a file or the environment may provide
// them instead.
type Join struct {
	Flag string // value of --join; takes precedence
	File string // path of a file with the value; empty: none
	Env  string // value of JoinEnv
	Data string // data folder of the node
}

// Read returns the value, "" if there is none. The file may be deleted once the node
// has joined.
func (j Join) Read() (string, error) {
	if j.Flag != "" || j.File == "" {
		return cmp.Or(j.Flag, j.Env), nil
	}
	text, err := os.ReadFile(j.File)
	if errors.Is(err, fs.ErrNotExist) {
		if _, joined := os.Stat(filepath.Join(j.Data, "identity")); joined == nil {
			return "", nil
		}
	}
	if err != nil {
		return "", fmt.Errorf("join-file: %w", err)
	}
	if text := strings.TrimSpace(string(text)); text != "" {
		return text, nil
	}
	return "", fmt.Errorf("join-file: %s is empty", j.File)
}
