package fleet

import (
	"context"
	"net/http"
	"time"
	"unicode/utf8"

	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// identityBody is a node that has joined.
type identityBody struct {
	Role         string            `json:"role"`
	Node         string            `json:"node"`
	JoinedAt     time.Time         `json:"joined_at"`
	JoinedBy     string            `json:"joined_by" doc:"Id of the join token; system for the control plane itself."`
	Serial       string            `json:"serial" doc:"Serial number of its newest certificate."`
	ExpiresAt    time.Time         `json:"expires_at" doc:"When that certificate expires, unless it is renewed."`
	Certificates []certificateBody `json:"certificates" doc:"Certificates that have not expired, oldest first."`
	RevokedAt    *time.Time        `json:"revoked_at,omitempty" doc:"When all of its certificates were revoked."`
	RevokedBy    string            `json:"revoked_by,omitempty"`
	Reason       string            `json:"reason,omitempty" doc:"Reason for revoking them."`
}

type certificateBody struct {
	Serial    string     `json:"serial"`
	IssuedAt  time.Time  `json:"issued_at"`
	ExpiresAt time.Time  `json:"expires_at"`
	RevokedAt *time.Time `json:"revoked_at,omitempty"`
}

type listIdentitiesOutput struct {
	Body struct {
		Identities []identityBody `json:"identities" doc:"Sorted by role and name."`
	}
}

// RevokeFields give the reason for revoking something.
type RevokeFields struct {
	Reason string `json:"reason,omitempty" maxLength:"200" doc:"Reason, for display."`
}

type revokeCertificateInput struct {
	endpoint.WriteInput
	Serial string `path:"serial" doc:"Serial number of a certificate."`
	Body   *RevokeFields
}

type revokeNodeInput struct {
	endpoint.WriteInput
	Role string `path:"role" enum:"voter,edge,relay"`
	Node string `path:"node" doc:"The node's name, percent-encoded."`
	Body *RevokeFields
}

func (s *Service) registerIdentities(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-identities", "GET /v1/identities", "cluster",
		"List the nodes that have joined the cluster",
	), s.listIdentities)
	endpoint.Register(to, endpoint.Operation(
		"revoke-certificate", "POST /v1/identities/{serial}/revoke", "cluster",
		"Revoke one certificate",
	), s.revokeCertificate)
	endpoint.Register(to, endpoint.Operation(
		"revoke-identity", "POST /v1/identities/{role}/{node}/revoke", "cluster",
		"Revoke all certificates of a node",
	), s.revokeNode)
}

func (s *Service) listIdentities(ctx context.Context, _ *struct{}) (*listIdentitiesOutput, error) {
	out := &listIdentitiesOutput{}
	out.Body.Identities = []identityBody{}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		nodes, err := state.Identities(r)
		for _, node := range nodes {
			out.Body.Identities = append(out.Body.Identities, showIdentity(node))
		}
		return err
	})
	return out, err
}

func showIdentity(node *statepb.NodeIdentity) identityBody {
	body := identityBody{
		Role:         node.GetRole(),
		Node:         node.GetNode(),
		JoinedAt:     endpoint.Time(node.GetJoinedAt()),
		JoinedBy:     node.GetJoinedBy(),
		Certificates: []certificateBody{},
		RevokedAt:    endpoint.OptionalTime(node.GetRevokedAt()),
		RevokedBy:    node.GetRevokedBy(),
		Reason:       node.GetReason(),
	}
	for _, certificate := range node.GetCertificates() {
		shown := certificateBody{
			Serial:    certificate.GetSerial(),
			IssuedAt:  endpoint.Time(certificate.GetIssuedAt()),
			ExpiresAt: endpoint.Time(certificate.GetNotAfter()),
			RevokedAt: endpoint.OptionalTime(certificate.GetRevokedAt()),
		}
		body.Certificates = append(body.Certificates, shown)
		// The last one is the newest.
		body.Serial = shown.Serial
		body.ExpiresAt = shown.ExpiresAt
	}
	return body
}

func (s *Service) revokeCertificate(
	ctx context.Context, in *revokeCertificateInput,
) (*endpoint.Output[identityBody], error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "revoke", in.Serial, in.Body.reason())
	return s.revoke(ctx, request, &statepb.RevokeIdentity{Serial: in.Serial, Reason: in.Body.reason()})
}

func (s *Service) revokeNode(ctx context.Context, in *revokeNodeInput) (*endpoint.Output[identityBody], error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "revoke", in.Role, in.Node, in.Body.reason())
	return s.revoke(ctx, request, &statepb.RevokeIdentity{Role: in.Role, Node: in.Node, Reason: in.Body.reason()})
}

func (f *RevokeFields) reason() string {
	if f == nil {
		return ""
	}
	return f.Reason
}

func (s *Service) revoke(
	ctx context.Context, request *endpoint.Request, revocation *statepb.RevokeIdentity,
) (*endpoint.Output[identityBody], error) {
	if !utf8.ValidString(revocation.GetSerial()) || !utf8.ValidString(revocation.GetNode()) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no such identity; GET /v1/identities lists them")
	}
	operation := &statepb.Operation{Operation: &statepb.Operation_RevokeIdentity{RevokeIdentity: revocation}}
	outcome, result, err := s.Change(ctx, request, operation)
	if err != nil {
		return nil, err
	}
	result.ETag = ""
	return endpoint.Answer(result, showIdentity(outcome.GetIdentity())), nil
}
