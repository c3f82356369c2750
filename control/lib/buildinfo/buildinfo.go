// Package buildinfo provides the version of the running program.
package buildinfo

import (
	"cmp"
	"runtime/debug"
)

// version is the output of .ci/version, set by the linker.
var version string

// Version returns the program's version. Without make, it is the revision that the go
// command recorded, if any.
func Version() string {
	if version != "" {
		return version
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "(devel)"
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" && len(s.Value) >= 12 && info.Main.Version == "(devel)" {
			return s.Value[:12]
		}
	}
	return cmp.Or(info.Main.Version, "(devel)")
}
