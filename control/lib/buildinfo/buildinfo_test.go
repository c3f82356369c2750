package buildinfo

import (
	"regexp"
	"runtime/debug"
	"testing"
)

func TestVersionBeginsWithNumber(t *testing.T) {
	t.Parallel()
	if !regexp.MustCompile(`^\d+\.\d+\.\d+(\+[0-9a-z.]+)?$`).MatchString(Version()) {
		t.Errorf("%q is not a semantic version", Version())
	}
}

func TestVersionOf(t *testing.T) {
	t.Parallel()
	commit := func(modified string) []debug.BuildSetting {
		return []debug.BuildSetting{
			{Key: "vcs.revision", Value: "abcdef0123456789"},
			{Key: "vcs.time", Value: "2026-12-24T09:30:00Z"},
			{Key: "vcs.modified", Value: modified},
		}
	}
	for _, c := range []struct {
		name, module string
		settings     []debug.BuildSetting
		want         string
	}{
		{"release", "v1.2.3", commit("false"), "1.2.3"},
		{"changed release", "v1.2.3+dirty", commit("true"), "1.2.3+20261224093000.gabcdef01.dirty"},
		{"other commit", "(devel)", commit("false"), "1.2.3+20261224093000.gabcdef01"},
		{"no repository", "(devel)", nil, "1.2.3+unknown"},
	} {
		info := &debug.BuildInfo{Main: debug.Module{Version: c.module}, Settings: c.settings}
		if got := versionOf("1.2.3", info); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}
