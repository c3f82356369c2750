package filters

import (
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/guard"
	"suodi/control/feature/filters/vetting"
)

// refusalStatuses are the statuses for what is not admitted.
var refusalStatuses = map[vetting.Kind]int{
	vetting.Invalid:  http.StatusUnprocessableEntity,
	vetting.Conflict: http.StatusConflict,
	vetting.TooLarge: http.StatusRequestEntityTooLarge,
}

// problemOf returns the problem for an error of this feature, or nil.
func problemOf(err error) *huma.ErrorModel {
	if refusal, ok := errors.AsType[*vetting.Refusal](err); ok {
		return endpoint.Problem(refusalStatuses[refusal.Kind], refusal.Reason, showRemarks(refusal.Remarks)...)
	}
	risk, ok := errors.AsType[*guard.RiskyVersionError](err)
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
func showRemarks(remarks []vetting.Remark) []*huma.ErrorDetail {
	var details []*huma.ErrorDetail
	for _, remark := range remarks {
		detail := &huma.ErrorDetail{Location: "body", Message: remark.Message, Value: remark.Found}
		if remark.Place != "" {
			detail.Location += ":" + remark.Place
		}
		if place, ok := remark.Found.(vetting.ModulePlace); ok {
			detail.Value = endpoint.Finding{Found: place}
		}
		details = append(details, detail)
	}
	return details
}
