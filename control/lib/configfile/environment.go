package configfile

import (
	"errors"
	"io/fs"
	"os"
	"strings"
)

// Environment returns the variables that a service gets from the file beside its configuration, such as suodi.env, each
// as NAME=VALUE; none if there is no such file. A permission error means that only root may read it.
func Environment(config string) (variables []string, err error) {
	data, err := os.ReadFile(strings.TrimSuffix(config, ".yaml") + ".env")
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for line := range strings.Lines(string(data)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		if last := len(value) - 1; last > 0 && (value[0] == '"' || value[0] == '\'') && value[last] == value[0] {
			value = value[1:last]
		}
		variables = append(variables, name+"="+value)
	}
	return variables, err
}
