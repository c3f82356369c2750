package state

import (
	"suodi/control/state/statepb"
)

// campaignOperations are those on campaigns and their shared pages.
var campaignOperations = operationTable{
	"put_campaign":    putCampaignRow,
	"delete_campaign": deleteRow(campaigns, (*statepb.Operation).GetDeleteCampaign).within(noDomain),
	"put_share":       putRow(shares, (*statepb.Operation).GetPutShare, (*statepb.PutShare).GetShare, nil).within(noDomain).needing(shareVersion),
	"delete_share":    deleteRow(shares, (*statepb.Operation).GetDeleteShare).within(noDomain),
	"adopt":           adoptRow,
	"announce": {
		apply: call((*statepb.Operation).GetAnnounce, (*applier).announce), unaudited: true,
		versionOf: announceVersion, domains: announceDomains,
	},
}
