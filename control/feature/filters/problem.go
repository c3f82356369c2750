package filters

import (
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/staging"
)

// refusalStatuses are the statuses for what staging refuses.
var refusalStatuses = map[staging.Kind]int{
	staging.Invalid:  http.StatusUnprocessableEntity,
	staging.Conflict: http.StatusConflict,
	staging.TooLarge: http.StatusRequestEntityTooLarge,
}

// problemOf returns the problem for an error of this feature, or nil.
func problemOf(err error) *huma.ErrorModel {
	if refusal, ok := errors.AsType[*staging.Refusal](err); ok {
		return endpoint.Problem(refusalStatuses[refusal.Kind], refusal.Reason, showRemarks(refusal.Remarks)...)
	}
	risk, ok := errors.AsType[*staging.RiskyChangeError](err)
	if !ok {
		return nil
	}
	field := &huma.ErrorDetail{
		Location: "body.confirm", Message: "must be " + risk.Filter, Value: endpoint.Finding{Found: risk.Forecast},
	}
	problem := endpoint.Problem(http.StatusConflict,
		risk.Reason+". Nothing was changed; to go ahead, confirm with the filter's name", field)
	problem.Type = NeedsConfirmation
	return problem
}

// showRemarks returns mistakes or warnings with their places in a request's body.
func showRemarks(remarks []staging.Remark) []*huma.ErrorDetail {
	var details []*huma.ErrorDetail
	for _, remark := range remarks {
		detail := &huma.ErrorDetail{Location: "body", Message: remark.Message, Value: remark.Found}
		if remark.Place != "" {
			detail.Location += ":" + remark.Place
		}
		if place, ok := remark.Found.(staging.ModulePlace); ok {
			detail.Value = endpoint.Finding{Found: place}
		}
		details = append(details, detail)
	}
	return details
}
