package usage

import (
	"encoding/json"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/output"
	"suodi/control/protocol/link"
)

// ParseBindings parses the values of a flag, NAME or NAME={…}. Empty ones are
// dropped, so that an empty flag means none.
func ParseBindings(cmd *cobra.Command, flag string, values []string) ([]link.Binding, error) {
	bindings := []link.Binding{}
	for _, value := range values {
		name, params, given := strings.Cut(strings.TrimSpace(value), "=")
		if name == "" && !given {
			continue
		}
		b := link.Binding{Filter: strings.TrimSpace(name)}
		if given {
			var object map[string]json.RawMessage
			if err := json.Unmarshal([]byte(params), &object); err != nil || object == nil || b.Filter == "" {
				return nil, Wrong(cmd, `--%s %q: must be NAME={…} with a JSON object, such as campaign='{"limit": 3}'`, flag, output.Shorten(value, output.ValueWidth))
			}
			b.Params = json.RawMessage(params)
		}
		bindings = append(bindings, b)
	}
	return bindings, nil
}

// ShowBindings formats filter bindings as flags take them.
func ShowBindings(bindings []link.Binding) string {
	var texts []string
	for _, b := range bindings {
		text := b.Filter
		if len(b.Params) > 0 {
			text += "=" + string(b.Params)
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ", ")
}
