package state

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// LatestVersion is the newest cluster version that this program supports; the package comment says
// when to raise it.
const LatestVersion = 9

// What each cluster version introduced. Every change to how commands are applied gets a line here,
// which its operation refers to; the versions of link fields are in link.Fields.
const (
	trashVersion         = 2 // deleted links can be listed, restored and purged
	ownershipVersion     = 2 // resources belong to the declaration that manages them
	linkCheckVersion     = 2 // destinations of links are checked
	visitNumberVersion   = 2 // routes match on a visit's number
	blocklistEditVersion = 2 // block lists change entry by entry
	importExpectVersion  = 2 // imports name the version of a link that they replace, and count unchanged rows

	CatalogCheckVersion  = 3 // leaders refuse commands that were checked against a catalog that has changed since
	reservedSlugsVersion = 3 // domains reserve slugs
	blocklistNoteVersion = 3 // entries of block lists have a reason of their own
	importEndVersion     = 3 // imports mark rows that were completed from stored links

	timedChangelogVersion = 4 // the changelog is trimmed by time; before, by entries of the Raft log alone
	longPlatformVersion   = 4 // platforms match by more than shortList tokens
	firstAuditedVersion   = 4 // raising the cluster version is recorded in the audit log

	ClicksVersion      = 5 // clicks are counted
	aliasVersion       = 5 // links have aliases, and can be renamed
	PlaceholderVersion = 5 // links' targets have placeholders
	appSchemesVersion  = 5 // links of a domain may lead into apps
	boundedFoldVersion = 5 // a domain whose slugs would become longer than link.MaxSlug does not fold case; before, they are renamed

	LiveVersion          = 6 // live codes
	CertificatesVersion  = 6 // the cluster orders and keeps certificates
	ConfirmedTimeVersion = 6 // data expires by the time that a majority confirmed
	RecentClicksVersion  = 6 // each link's clicks of the last days are stored beside it
	webhookLinksVersion  = 6 // webhooks may be limited to some links

	foldedSlugVersion   = 7 // links remember their slugs from before their domain folded case, under which earlier clicks were counted
	countVersion        = 7 // how many objects there are of a kind is stored, see kind
	PeopleVersion       = 7 // users, roles and spaces; sessions have a table of their own, and may wait for a confirmation; guests make and report links
	FilterReturnVersion = 7 // any version of a filter can be promoted, and unused filters deleted

	ownedSecretsVersion = 7 // webhooks, block lists, tokens and campaigns may belong to a declaration

	CampaignVersion = 7 // campaigns, and their results shared
	saleVersion     = 7 // sales
	joinedVersion   = 7 // it is known how many people joined the groups of a live code
	listVersion     = 7 // there are named lists for rules

	formerTokensVersion = 7 // tokens know their former texts
	cardPictureVersion  = 7 // links have the pictures of their preview cards themselves
	kitVersion          = 7 // what was made from a template of several things is known; live codes have rules and a welcome for staff
	spentVersion        = 7 // leases know how many of their visits have been served
	labelsVersion       = 7 // edges know links' tags and campaigns, see linklabels.go; limits of rules are leased
	customerVersion     = 7 // customers, and partners

	groupPostVersion = 7 // it is known which entries of weeks were posted in which groups
	postOnlyVersion  = 7 // entries of weeks may lead nowhere

	LostEdgesVersion = 7 // edges that are lost stay listed
	ClickRowsVersion = 7 // clicks are stored one by one, too, until they are in files
	eventLogVersion  = 7 // all events are logged; webhooks get those of several links at once, or several in a request

	applicantVersion = 8 // people who have signed in at a provider may wait for an owner's approval
	erasureVersion   = 8 // it is recorded when somebody was last forgotten, so that nodes erase their files
	resetLinkVersion = 8 // links to reset a password end when the password or the address changes

	PlacesVersion = 8 // campaigns and partners belong to a place, and what acts later has an author

	RecipientsVersion  = 8 // campaigns have their own recipients; waiting reports to former ones are withdrawn
	formerTopicVersion = 8 // live codes know the former names of their topics
	OrderImportVersion = 8 // imports of orders are recorded and can be undone; they cancel orders and name partners
	MoveVersion        = 8 // the missing paths, pages and sitemaps of sites are kept
	GuardVersion       = 8 // risky changes raise events, and may need a confirmation from everybody
	haltedVersion      = 8 // the first rollback after a halted canary leaves the version in force
	AnswersVersion     = 8 // filters have answers, see all paths and read full versions; lists may hold parts of texts

	PathsVersion  = 8 // links have old addresses and lead to paths; loops among them are refused
	twinVersion   = 8 // a new slug must differ from others in more than variation selectors
	originVersion = 8 // domains have origins and headers

	appButtonVersion = 8 // buttons of pages may lead into apps, as with mailto: and tel:
	workerVersion    = 8 // there are workers

	followedVersion = 9 // rights hold for the links that one overrides or leads to; imported rules name their domain
	DigestVersion   = 9 // a sum of all writes is stored, by which nodes compare their states
	poolsVersion    = 9 // sites have pools and error pages; domains may be for HTTPS only, or lead to another

	SiteRulesVersion = 9 // rules may wait for the origin's answer, and merge slashes
)

var clusterVersionKey = key(prefixCluster, []byte{'l'})

// ClusterVersion returns the cluster version in force, which decides how every node
// applies operations. Clusters that never raised it have version 1.
func ClusterVersion(r raftstore.Reader) (uint32, error) {
	in := &statepb.RaiseClusterVersion{Version: 1}
	_, err := getPlain(r, clusterVersionKey, in)
	return in.GetVersion(), err
}

// hasVersion reports whether the cluster version is at least a given one.
func hasVersion(r raftstore.Reader, least uint32) (bool, error) {
	version, err := ClusterVersion(r)
	return version >= least, err
}

// raiseClusterVersion puts a version in force, which never falls.
func (a *applier) raiseClusterVersion(to *statepb.RaiseClusterVersion) (*statepb.Outcome, error) {
	if to.GetVersion() > LatestVersion {
		return nil, tooOld(to.GetVersion())
	}
	now, err := ClusterVersion(a.batch)
	if err != nil || to.GetVersion() <= now {
		return a.done(), errors.Join(err, a.labelLinks())
	}
	a.cache.retention = nil
	if now < PeopleVersion && to.GetVersion() >= PeopleVersion {
		if err := errors.Join(a.adoptPeople(), a.beginLabels()); err != nil {
			return nil, err
		}
	}
	if now >= PeopleVersion && now < erasureVersion && to.GetVersion() >= erasureVersion {
		a.markForgetting() // for those who were forgotten before
	}
	if now < PlacesVersion && to.GetVersion() >= PlacesVersion {
		if err := a.placeCampaigns(); err != nil {
			return nil, err
		}
	}
	if to.GetVersion() >= firstAuditedVersion {
		a.audit.Entities = append(a.audit.Entities, &statepb.AuditEntity{
			Action: "raise-cluster-version", Name: strconv.Itoa(int(to.GetVersion())),
		})
		a.audit.Done++
	}
	return a.done(), a.setPlain(clusterVersionKey, to)
}

// supportedClusterVersion returns the cluster version, or an error when that is newer than this
// program.
func supportedClusterVersion(r raftstore.Reader) (uint32, error) {
	version, err := ClusterVersion(r)
	if err == nil && version > LatestVersion {
		err = tooOld(version)
	}
	return version, err
}

func tooOld(version uint32) error {
	return fmt.Errorf("the cluster has version %d and this program supports versions up to %d: upgrade this node; it will then continue where it stopped", version, LatestVersion)
}

// RequiredVersion returns the cluster version that must be in force before a command is proposed.
// If the command itself raises the version, that applies to its later operations.
func RequiredVersion(command *statepb.Command) uint32 {
	required := uint32(1)
	if command.GetOwner() != "" {
		required = ownershipVersion
	}
	raised := uint32(0)
	for _, op := range command.GetOperations() {
		row := operationOf(op)
		version := row.version
		if command.GetOwner() != "" && slices.Contains(lateKinds, row.about(op).kind) {
			version = ownedSecretsVersion
		}
		if row.versionOf != nil {
			version = max(version, row.versionOf(op))
		}
		if version > raised {
			required = max(required, version)
		}
		raised = max(raised, op.GetRaiseClusterVersion().GetVersion())
	}
	return required
}

// versionedFields are the fields of links that require a cluster version.
var versionedFields = func() (fields []versionedField) {
	stored := (&statepb.Link{}).ProtoReflect().Descriptor().Fields()
	for _, f := range link.Fields {
		if f.Version != 0 {
			fields = append(fields, versionedField{stored.ByName(protoreflect.Name(f.Name)), f.Version})
		}
	}
	return fields
}()

type versionedField struct {
	protoreflect.FieldDescriptor
	version uint32
}

// linkVersion returns the cluster version that a link requires.
func linkVersion(l *statepb.Link) uint32 {
	required := uint32(1)
	if slices.ContainsFunc(l.GetRoutes(), func(r *statepb.Route) bool { return r.GetVisit() != "" }) {
		required = visitNumberVersion
	}
	if l.GetPlaceholders() {
		required = PlaceholderVersion
	}
	if l.GetLastSlot() != 0 || l.GetPassKey() != "" {
		required = LiveVersion
	}
	if l.GetLive().GetRules()+l.GetLive().GetWelcome() != "" {
		required = kitVersion
	}
	if slices.ContainsFunc(l.GetWeek().GetEntries(), func(e *statepb.Entry) bool { return e.GetUrl() == "" }) {
		required = postOnlyVersion
	}
	if strings.HasPrefix(l.GetPreview().GetImage(), "data:") {
		required = cardPictureVersion
	}
	if len(l.GetLive().GetFormerTopics()) > 0 {
		required = formerTopicVersion
	}
	if slices.ContainsFunc(l.GetPage().GetButtons(), opensApp) {
		required = appButtonVersion
	}
	if needsPathsVersion(l) {
		required = PathsVersion
	}
	for _, f := range versionedFields {
		if f.version > required && l.ProtoReflect().Has(f.FieldDescriptor) {
			required = f.version
		}
	}
	return required
}

func opensApp(button *statepb.Button) bool {
	return !strings.HasPrefix(button.GetUrl(), "https:") && !strings.HasPrefix(button.GetUrl(), "http:")
}

// deliveryVersion is the cluster version required by a delivery's event, which may contain groups.
func deliveryVersion(op *statepb.Operation) uint32 {
	event := op.GetNoteDelivery().GetDelivery().GetEvent()
	if event.GetMailTo()+event.GetCampaign() != "" {
		return RecipientsVersion
	}
	if len(event.GetAll()) > 0 || slices.ContainsFunc(event.GetLinks(), func(l *statepb.EventLink) bool { return l.GetId() != 0 || l.GetText()+l.GetChinese() != "" }) {
		return eventLogVersion
	}
	for _, l := range event.GetLinks() {
		if len(l.GetSlots())+len(l.GetPosts()) > 0 || l.GetTimeZone() != "" {
			return LiveVersion
		}
	}
	return 1
}

func importVersion(op *statepb.Operation) uint32 {
	required := uint32(1)
	switch {
	case op.GetImportLinks().GetCompleted():
		required = importEndVersion
	case op.GetImportLinks().GetUnchanged() > 0:
		required = importExpectVersion
	}
	for _, row := range op.GetImportLinks().GetLinks() {
		if row.GetExpected() != nil {
			required = max(required, importExpectVersion)
		}
		required = max(required, linkVersion(row.GetLink()))
	}
	return required
}

func domainVersion(op *statepb.Operation) uint32 {
	switch d := op.GetPutDomain().GetDomain(); {
	case feed.NeedsPools(d):
		return poolsVersion
	case d.GetOrigin() != nil || len(d.GetHeaders()) > 0:
		return originVersion
	case d.GetGuestUrl() != "":
		return PeopleVersion
	case len(d.GetAppSchemes()) > 0:
		return appSchemesVersion
	case len(d.GetReserved()) > 0:
		return reservedSlugsVersion
	case d.GetCheckDestinations():
		return linkCheckVersion
	}
	return 1
}

// shortList is how many tokens a list of a platform could have before longPlatformVersion.
const shortList = 8

func platformVersion(op *statepb.Operation) uint32 {
	for _, a := range op.GetPutPlatform().GetPlatform().GetMatch() {
		if len(a.GetAll()) > shortList || len(a.GetNone()) > shortList {
			return longPlatformVersion
		}
	}
	return 1
}

// retiredOperation is the number of an operation that programs of version 1 may have left in the
// log. It is refused.
const retiredOperation = 48

// checkKnown returns an error when a command has fields or operations that this program does not
// know. Skipping them would lose a change that other nodes have made: with the error, the entry
// waits for a program that knows them.
func checkKnown(command *statepb.Command) error {
	if unknown := command.ProtoReflect().GetUnknown(); len(unknown) > 0 {
		return newer("field", unknown)
	}
	for _, op := range command.GetOperations() {
		unknown := op.ProtoReflect().GetUnknown()
		if number, _, _ := protowire.ConsumeTag(unknown); len(unknown) > 0 && number != retiredOperation {
			return newer("operation", unknown)
		}
	}
	for _, one := range command.GetBatch() {
		if err := checkKnown(one); err != nil {
			return err
		}
	}
	return nil
}

func newer(what string, unknown []byte) error {
	number, _, _ := protowire.ConsumeTag(unknown)
	return fmt.Errorf("%s %d of a command is unknown: a newer version wrote it; upgrade this node; it will then continue where it stopped", what, number)
}
