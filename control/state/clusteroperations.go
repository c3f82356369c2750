package state

import (
	"suodi/control/protocol/identity"
	"suodi/control/state/statepb"
)

// clusterOperations are those on the cluster: its members, edges and identities.
var clusterOperations = operationTable{
	"put_cluster": {
		apply:   call((*statepb.Operation).GetPutCluster, (*applier).putCluster),
		forming: true,
	},
	"confirm_time": silent((*statepb.Operation).GetConfirmTime, (*applier).confirmTime, ConfirmedTimeVersion),
	"note_edges":   silent((*statepb.Operation).GetNoteEdges, (*applier).noteEdges, LostEdgesVersion),
	"forget_edge": {
		apply:   call((*statepb.Operation).GetForgetEdge, (*applier).forgetEdge),
		touches: func(op *statepb.Operation) entity { return named("edge " + op.GetForgetEdge().GetId()) },
		version: LostEdgesVersion,
	},
	"raise_cluster_version": {
		apply:     call((*statepb.Operation).GetRaiseClusterVersion, (*applier).raiseClusterVersion),
		unaudited: true, // it writes its record itself

		changesChain: true, // Edges learn more about filters from followedVersion on.
	},
	"put_member": {
		apply:   call((*statepb.Operation).GetPutMember, (*applier).putMember),
		forming: true,
	},
	"remove_member": {
		apply:   call((*statepb.Operation).GetRemoveMember, (*applier).removeMember),
		touches: func(op *statepb.Operation) entity { return named(op.GetRemoveMember().GetId()) },
		forming: true,
	},
	"put_secret": {
		apply:   call((*statepb.Operation).GetPutSecret, (*applier).putSecret),
		touches: func(*statepb.Operation) entity { return named("fleet") },
		forming: true,
	},
	"put_authority": {
		apply:   call((*statepb.Operation).GetPutAuthority, (*applier).putAuthority),
		forming: true,
	},
	"put_signer": {
		apply:   call((*statepb.Operation).GetPutSigner, (*applier).putSigner),
		forming: true,
	},
	"put_join_token": {
		apply: call((*statepb.Operation).GetPutJoinToken, (*applier).putJoinToken),
		touches: func(op *statepb.Operation) entity {
			return named(identity.TokenID(op.GetPutJoinToken().GetToken().GetHash()))
		},
		forming: true,
	},
	"redeem_join_token": {
		apply:   call((*statepb.Operation).GetRedeemJoinToken, (*applier).redeemJoinToken),
		touches: func(op *statepb.Operation) entity { return named(op.GetRedeemJoinToken().GetNode()) },
		forming: true,
	},
	"delete_join_token": {
		apply:   call((*statepb.Operation).GetDeleteJoinToken, (*applier).deleteJoinToken),
		touches: func(op *statepb.Operation) entity { return named(op.GetDeleteJoinToken().GetId()) },
		forming: true,
	},
	"issue_certificate": {
		apply:   call((*statepb.Operation).GetIssueCertificate, (*applier).issueCertificate),
		touches: func(op *statepb.Operation) entity { return named(op.GetIssueCertificate().GetNode()) },
		forming: true,
	},
	"revoke_identity": {
		apply:   call((*statepb.Operation).GetRevokeIdentity, (*applier).revokeIdentity),
		touches: func(op *statepb.Operation) entity { return named(op.GetRevokeIdentity().GetNode()) },
		forming: true,
	},
}
