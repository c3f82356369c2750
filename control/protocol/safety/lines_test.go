package safety_test

import (
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/safety"
)

func TestLineEnds(t *testing.T) {
	t.Parallel()
	for _, end := range []string{"\n", "\r\n", "\r"} {
		text := strings.Join([]string{"# partners", "a.example", "", "not a host!", "b.example", ""}, end)
		list, wrong, _, err := safety.ParseText(text)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(list.Hosts, []string{"a.example", "b.example"}) || len(wrong) != 1 || wrong[0].Line != 4 {
			t.Errorf("with %q: %q, and the mistakes %v", end, list.Hosts, wrong)
		}
	}
}

// Lines loses nothing, and no line has a break before its end.
func FuzzLines(f *testing.F) {
	f.Add("a\rb\r\nc\n\r\r\nd")
	f.Fuzz(func(t *testing.T, text string) {
		lines := slices.Collect(safety.Lines(text))
		if strings.Join(lines, "") != text {
			t.Errorf("%q has the lines %q", text, lines)
		}
		for _, line := range lines {
			if strings.ContainsAny(strings.TrimSuffix(strings.TrimSuffix(line, "\n"), "\r"), "\r\n") {
				t.Errorf("%q has the line %q", text, line)
			}
		}
	})
}
