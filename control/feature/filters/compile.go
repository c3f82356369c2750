package filters

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/rollout"
	"suodi/control/state"
	"suodi/wasm/rules"
)

// compile compiles a rule set and runs its tests.
func compile(ctx context.Context, name string, source []byte, platforms []state.Platform) (*rollout.RuleSet, error) {
	catalog, err := catalogOf(platforms)
	if err != nil {
		return nil, err
	}
	set, err := rollout.Compile(source, catalog)
	if err != nil {
		return nil, rulesProblem(err)
	}
	if set.Name != name {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf("the rule set is named %q, but was pushed as %q; use the same name in both places", set.Name, name))
	}
	failures, err := set.Test(ctx)
	if err != nil {
		return nil, rulesProblem(err)
	}
	if len(failures) == 0 {
		return set, nil
	}
	model := endpoint.Problem(http.StatusUnprocessableEntity, "the rule set fails its own tests")
	for _, f := range failures {
		model.Detail += "; " + f.String()
		model.Errors = append(model.Errors, &huma.ErrorDetail{
			Location: fmt.Sprintf("body:%d", f.Line), Message: fmt.Sprintf("test %q: expected %s, got %s", f.Name, f.Want, f.Got),
		})
	}
	return nil, model
}

// rulesProblem reports mistakes in a rule set with their places.
func rulesProblem(err error) *huma.ErrorModel {
	model := endpoint.Problem(http.StatusUnprocessableEntity, err.Error())
	mistakes := rules.Errors(err)
	var wrong *rollout.Mistake
	if errors.As(err, &wrong) && len(mistakes) > 0 {
		model.Detail = wrong.What // the details are in Errors
	}
	model.Errors = mistakeDetails(mistakes)
	return model
}

// mistakeDetails returns mistakes with their places.
func mistakeDetails(mistakes []*rules.Error) (details []*huma.ErrorDetail) {
	for _, m := range mistakes {
		details = append(details, &huma.ErrorDetail{
			Location: fmt.Sprintf("body:%d:%d", m.Line, m.Column), Message: m.Message, Value: m.Snippet,
		})
	}
	return details
}
