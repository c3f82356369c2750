package endpoint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/access/signin"
	"suodi/control/cluster"
	"suodi/control/cluster/peer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// FromError converts an error to the problem that clients get. It is the only place that maps the errors of the state,
// the cluster and the feed to status codes; features know their own.
func FromError(err error, features ...ProblemFunc) *huma.ErrorModel {
	var model *huma.ErrorModel
	var problems link.Problems
	var field *link.FieldError
	var domain *auth.DomainError
	var place *auth.PlaceError
	var refused *state.RefusedError
	switch {
	case errors.As(err, &model):
		return model
	case errors.As(err, &problems):
		return fromProblems(problems)
	case errors.As(err, &field):
		return fromProblems(link.Problems{field})
	case errors.As(err, &domain):
		return Problem(http.StatusForbidden, err.Error())
	case errors.As(err, &place):
		return Problem(http.StatusForbidden,
			err.Error(), &huma.ErrorDetail{Location: "body." + place.Field, Message: err.Error(), Value: place.Value})
	case errors.As(err, &refused):
		return fromRefusal(refused)
	}
	for _, problemOf := range features {
		if model := problemOf(err); model != nil {
			return model
		}
	}
	switch {
	case errors.Is(err, signin.ErrBusy), errors.Is(err, catalog.ErrBusy), errors.Is(err, catalog.ErrManyPasswords):
		return Problem(http.StatusTooManyRequests, err.Error())
	case errors.Is(err, ErrDryRun):
		model = Problem(http.StatusPreconditionFailed, err.Error())
		model.Type = DryRun
		return model
	case errors.Is(err, ErrRevoked):
		return Problem(http.StatusUnauthorized, err.Error())
	case errors.Is(err, raftstore.ErrOutcomeUnknown):
		model = Problem(http.StatusServiceUnavailable, "it is not known whether the change was made")
		model.Type = OutcomeUnknown
		return model
	case errors.Is(err, cluster.ErrForming):
		return Problem(http.StatusServiceUnavailable,
			err.Error()+"; let the other nodes join (suodi cluster status), then try again")
	case errors.Is(err, cluster.ErrOlderNodes):
		return Problem(http.StatusServiceUnavailable, err.Error())
	case errors.Is(err, cluster.ErrNotFinalized):
		return Problem(http.StatusConflict, err.Error())
	case errors.Is(err, peer.ErrNoRoom):
		return Problem(http.StatusInsufficientStorage, err.Error())
	case errors.Is(err, peer.ErrBusy):
		return Problem(http.StatusServiceUnavailable, err.Error()+"; try again a little later")
	case errors.Is(err, peer.ErrInvalid), errors.Is(err, peer.ErrTaken):
		return Problem(http.StatusConflict, err.Error())
	case errors.Is(err, feed.ErrNoEdge), errors.Is(err, feed.ErrEdgeGone), errors.Is(err, feed.ErrBusy):
		return Problem(http.StatusServiceUnavailable, err.Error()+"; GET /v1/fleet lists the connected edges")
	case errors.Is(err, feed.ErrRefused):
		return Problem(http.StatusBadGateway, err.Error())
	case errors.Is(err, raftstore.ErrTooLarge):
		return Problem(http.StatusRequestEntityTooLarge, "the change is too large for one request; send it in parts")
	case isUnavailable(err):
		return Problem(http.StatusServiceUnavailable,
			"the control plane cannot respond right now ("+err.Error()+"); try again")
	case errors.Is(err, context.Canceled):
		return Problem(499, "the client disconnected")
	default:
		return Problem(http.StatusInternalServerError, err.Error())
	}
}

// isUnavailable reports whether an error means that the control plane cannot answer for the moment.
func isUnavailable(err error) bool {
	causes := []error{
		raftstore.ErrNotLeader, raftstore.ErrClosed, raftstore.ErrHalted, raftstore.ErrHung,
		cluster.ErrDiverged, peer.ErrUnreachable, context.DeadlineExceeded,
	}
	return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
}

// fromRefusal returns the problem for a change that the state refused, for FromError only.
func fromRefusal(refused *state.RefusedError) *huma.ErrorModel {
	name := refused.Detail
	switch refused.Refusal {
	case statepb.Refusal_REFUSAL_LOOP, statepb.Refusal_REFUSAL_LONG_CHAIN,
		statepb.Refusal_REFUSAL_FORMS_FULL, statepb.Refusal_REFUSAL_TWIN:
		field, text := state.AddressProblem(refused.Refusal, name)
		return FieldProblem(http.StatusUnprocessableEntity, field, "", text)
	case statepb.Refusal_REFUSAL_OVERRIDE:
		field, text := state.AddressProblem(refused.Refusal, name)
		return FieldProblem(http.StatusConflict, field, name, text)
	case statepb.Refusal_REFUSAL_EXISTS:
		return FieldProblem(http.StatusConflict, "slug", name,
			"is taken; choose another, or leave it out to have one generated")
	case statepb.Refusal_REFUSAL_ALIAS:
		return FieldProblem(http.StatusConflict, "slug", name,
			"is taken: "+name+"; choose another, or remove the alias")
	case statepb.Refusal_REFUSAL_EXTERNAL_ID:
		return FieldProblem(http.StatusConflict, "external_id", "",
			"belongs to "+cmp.Or(name, "another link")+"; POST with find_or_create returns that link")
	case statepb.Refusal_REFUSAL_CYCLE:
		return FieldProblem(http.StatusUnprocessableEntity, "live.next", "",
			"would send members in a circle: "+name+"; choose another group")
	case statepb.Refusal_REFUSAL_RESERVED:
		return FieldProblem(http.StatusConflict, "slug", name,
			"belongs to a deleted link; DELETE /v1/trash/{domain}/{slug}?release=true frees it")
	case statepb.Refusal_REFUSAL_NOT_FOUND:
		if strings.HasPrefix(name, state.SupersededDelivery) {
			return Problem(http.StatusNotFound,
				"the clicks in this delivery have already been included in a later event")
		}
		return Problem(http.StatusNotFound, "there is no "+name)
	case statepb.Refusal_REFUSAL_CHANGED:
		return Problem(http.StatusPreconditionFailed,
			"this has been changed in the meantime; read it again and send its new ETag as If-Match")
	case statepb.Refusal_REFUSAL_UNKNOWN_DOMAIN:
		return FieldProblem(http.StatusUnprocessableEntity, "domain", name,
			"is not registered; PUT /v1/domains/{domain} registers it")
	case statepb.Refusal_REFUSAL_COLLISION:
		return FieldProblem(http.StatusConflict, "fold_case", "true",
			"would make some slugs too long or identical: "+name+"; delete or rename them first")
	case statepb.Refusal_REFUSAL_TOO_MANY_FILES:
		return Problem(http.StatusConflict,
			fmt.Sprintf("domain %s already has %d files, the maximum; delete one first", name, state.MaxDomainFiles))
	case statepb.Refusal_REFUSAL_FULL:
		return full(name)
	case statepb.Refusal_REFUSAL_BLOCKLIST_FULL:
		return Problem(http.StatusConflict, "there would be too many "+name+"; delete unused lists")
	case statepb.Refusal_REFUSAL_WEBHOOKS_FULL:
		return Problem(http.StatusConflict,
			fmt.Sprintf("there are already %d webhooks, the maximum; delete one first", state.MaxWebhooks))
	case statepb.Refusal_REFUSAL_CERTIFICATES_FULL:
		return Problem(http.StatusConflict,
			fmt.Sprintf("the cluster already manages certificates for %d names, the maximum; delete one first", state.MaxCertificates))
	case statepb.Refusal_REFUSAL_CONSOLE_NAME:
		return Problem(http.StatusConflict,
			name+" cannot be the name of both the console and short links; use a different name for each")
	case statepb.Refusal_REFUSAL_NO_VERSION:
		return Problem(http.StatusConflict,
			"filter "+name+" has no such version: nothing is staged, or there is nothing to go back from; push a version, or use one that GET /v1/filters/{name}/versions lists (suodi filter promote NAME --version N)")
	case statepb.Refusal_REFUSAL_KEPT:
		return Problem(http.StatusConflict, name+" is required: it cannot be removed or moved")
	case statepb.Refusal_REFUSAL_IN_USE:
		return Problem(http.StatusConflict, "filter "+name+"; it can be deleted when nothing uses it")
	case statepb.Refusal_REFUSAL_UNKNOWN_FILTER:
		return Problem(http.StatusNotFound, "there is no filter "+name+"; check its name, or push it first")
	case statepb.Refusal_REFUSAL_KEY_REUSED:
		return Problem(http.StatusUnprocessableEntity,
			"the Idempotency-Key was used with a different request; use a new one")
	case statepb.Refusal_REFUSAL_UNKNOWN_PLATFORM:
		return Problem(http.StatusUnprocessableEntity, "platform "+name+" is unknown; GET /v1/platforms lists them")
	case statepb.Refusal_REFUSAL_BUDGET:
		name = strings.Replace(name, "in force", "active", 1) // as nodes of all versions store it
		return Problem(http.StatusConflict,
			name+"; roll back unused filters with POST /v1/filters/{name}/rollback, or push this one with less memory")
	case statepb.Refusal_REFUSAL_REVOKED:
		return Problem(http.StatusUnauthorized,
			"the token has been revoked or has expired in the meantime; nothing was changed")
	case statepb.Refusal_REFUSAL_FORBIDDEN:
		return Problem(http.StatusForbidden, "the token does not cover the domains that this affects"+ofDomain(name))
	case statepb.Refusal_REFUSAL_NOT_YOURS:
		return FromError(NotYoursProblem(name))
	case statepb.Refusal_REFUSAL_SOMEBODY:
		return FieldProblem(http.StatusConflict, "name", name,
			"belongs to somebody else; choose another, or add something to it")
	case statepb.Refusal_REFUSAL_LAST_OWNER:
		return Problem(http.StatusConflict, name+" is the last owner; make somebody else an owner first")
	case statepb.Refusal_REFUSAL_INVITATION_SPENT:
		return ErrInvitationSpent
	case statepb.Refusal_REFUSAL_SPACE_DELETED:
		return Problem(http.StatusConflict,
			"a deleted space was called "+name+", and its links still refer to it; choose another name")
	case statepb.Refusal_REFUSAL_NO_IMPORT:
		return Problem(http.StatusConflict, "import "+name+" is not running")
	case statepb.Refusal_REFUSAL_OTHER_IMPORT:
		return Problem(http.StatusConflict,
			"import "+name+" is for a different file or has different parameters; use another id, or the original file and parameters")
	case statepb.Refusal_REFUSAL_OWNED:
		return Problem(http.StatusConflict,
			name+", and was not changed; PATCH /v1/ownerships/{owner} gives it to another declaration")
	case statepb.Refusal_REFUSAL_UNKNOWN_MODULE:
		return Problem(http.StatusServiceUnavailable, "parts of the uploaded module are missing; push it again")
	default:
		return Problem(http.StatusInternalServerError, "the change was refused: "+refused.Refusal.String())
	}
}

// ofDomain returns ": " and the domain's name, if there is one.
func ofDomain(name string) string {
	if name == "" {
		return ""
	}
	return ": " + name
}

// full returns the problem for a limit that has been reached.
func full(name string) *huma.ErrorModel {
	switch name {
	case "join tokens":
		return Problem(http.StatusConflict,
			"there are too many join tokens; revoke unused ones with DELETE /v1/join-tokens/{id}")
	case "uploads":
		return Problem(http.StatusTooManyRequests, "there are too many unfinished uploads; try again in an hour")
	case "tokens":
		return Problem(http.StatusConflict, "the maximum number of tokens has been reached; revoke unused ones")
	case "users":
		return Problem(http.StatusConflict,
			"the maximum number of users has been reached; remove those who no longer need access")
	}
	return Problem(http.StatusConflict, "the maximum number of "+name+" has been reached; delete unused ones")
}
