// Package buildinfo provides the version of the running program. Its number is in the file VERSION beside this one,
// and nowhere else: .ci/version reads it for packages.
package buildinfo

import (
	_ "embed" // for the number
	"runtime/debug"
	"strings"
	"time"
)

//go:embed VERSION
var number string

// version is the output of .ci/version, set by the linker.
var version string

// commitLength is how many digits of a commit's hash are in a version.
const commitLength = 8

// Version returns the program's version: the number alone for a release, and otherwise with the time and the hash of
// the commit, as in 1.2.3+20261224093000.gabcdef01.
func Version() string {
	if version != "" {
		return version
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	return versionOf(strings.TrimSpace(number), info)
}

// versionOf returns what .ci/version prints, from what the go command has recorded about a build without make.
func versionOf(number string, info *debug.BuildInfo) string {
	if info.Main.Version == "v"+number { // built at the release's tag, without changes
		return number
	}
	recorded := map[string]string{}
	for _, setting := range info.Settings {
		recorded[setting.Key] = setting.Value
	}
	commit := recorded["vcs.revision"]
	committed, err := time.Parse(time.RFC3339, recorded["vcs.time"])
	if err != nil || len(commit) < commitLength {
		return number + "+unknown"
	}
	full := number + "+" + committed.UTC().Format("20060102150405") + ".g" + commit[:commitLength]
	if recorded["vcs.modified"] == "true" {
		full += ".dirty"
	}
	return full
}
