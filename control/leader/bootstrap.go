package leader

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"suodi/control/cluster"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/filters"
	"suodi/wasm/meter"
	"suodi/wasm/visit"
)

// system is who did what nobody asked for.
const system = "system"

// ensure returns the operations that give the cluster something it should have; none
// when it has that.
type ensure func(raftstore.Reader) ([]*statepb.Operation, error)

// bootstrap gives the cluster what it begins with, as far as that is missing.
func (l *Leader) bootstrap(ctx context.Context) error {
	err := l.ensure(ctx, l.ensureCluster, l.ensureClusterVersion, l.ensureMember, l.ensureDomain, l.ensurePlatforms, ensurePlatformFilter, ensureSecret)
	return errors.Join(err, l.config.Node.EnsureAuthority(ctx), l.config.Node.EnsureAddress(ctx))
}

// ensure proposes what is missing, all in one command.
func (l *Leader) ensure(ctx context.Context, all ...ensure) error {
	if err := l.config.Node.ReadIndex(ctx); err != nil {
		return err
	}
	var missing []*statepb.Operation
	err := l.config.Node.View(func(r *raftstore.View) error {
		for _, operations := range all {
			more, err := operations(r)
			if err != nil {
				return err
			}
			missing = append(missing, more...)
		}
		return nil
	})
	if err != nil || len(missing) == 0 {
		return err
	}
	result, err := l.config.Node.ProposeForming(ctx, &statepb.Command{Actor: system, Operations: missing})
	if err != nil {
		return err
	}
	for _, out := range result.GetOutcomes() {
		switch out.GetRefusal() {
		case statepb.Refusal_REFUSAL_UNSPECIFIED, statepb.Refusal_REFUSAL_EXISTS, statepb.Refusal_REFUSAL_CHANGED:
		default:
			return fmt.Errorf("%s: %s", out.GetRefusal(), out.GetDetail())
		}
	}
	return nil
}

// ensureCluster says how many voters there are to be. A cluster of one takes changes
// at once.
func (l *Leader) ensureCluster(r raftstore.Reader) ([]*statepb.Operation, error) {
	c, err := state.GetCluster(r)
	if err != nil || c != nil {
		return nil, err
	}
	voters := l.config.Node.InitialVoters()
	return []*statepb.Operation{cluster.PutCluster(&statepb.Cluster{Voters: uint32(voters), Formed: voters == 1}, true)}, nil
}

// ensureClusterVersion lets a new cluster begin with the newest version. One that was
// upgraded waits until somebody finalizes that, or goes back.
func (l *Leader) ensureClusterVersion(r raftstore.Reader) ([]*statepb.Operation, error) {
	c, err := state.GetCluster(r)
	if err != nil || c != nil && !l.config.FinalizeAtStart || len(l.config.Node.Members()) > 1 {
		return nil, err
	}
	version, err := state.ClusterVersion(r)
	if err != nil || version >= l.config.Node.LatestVersion() {
		return nil, err
	}
	return []*statepb.Operation{cluster.RaiseVersion(l.config.Node.LatestVersion())}, nil
}

// ensureMember notes this node: the first one does not join.
func (l *Leader) ensureMember(r raftstore.Reader) ([]*statepb.Operation, error) {
	self := l.config.Node.Self()
	if self == nil {
		return nil, nil // a cluster of one that nobody can join
	}
	members, err := state.Members(r)
	if err != nil || slices.ContainsFunc(members, func(m *statepb.Member) bool { return m.GetId() == self.GetId() }) {
		return nil, err
	}
	return []*statepb.Operation{{Operation: &statepb.Operation_PutMember{PutMember: &statepb.PutMember{Member: self}}}}, nil
}

func (l *Leader) ensureDomain(r raftstore.Reader) ([]*statepb.Operation, error) {
	domains, err := state.Domains(r)
	if err != nil || len(domains) > 0 {
		return nil, err
	}
	base, err := url.Parse(l.config.BaseURL)
	if err != nil {
		return nil, fmt.Errorf("base URL: %w", err)
	}
	name, err := link.ParseDomain(base.Hostname())
	if err != nil {
		return nil, fmt.Errorf("base URL: %w", err)
	}
	return []*statepb.Operation{{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{
		Domain: &statepb.Domain{Name: string(name), BaseUrl: base.Scheme + "://" + base.Host, Default: true},
	}}}}, nil
}

// ensurePlatforms adds what a newer program ships. Entries that are there belong to the
// admins, and a shipped one that does not go with them is left out. One that needs a later
// cluster version comes when a leader begins under that.
func (l *Leader) ensurePlatforms(r raftstore.Reader) ([]*statepb.Operation, error) {
	platforms, err := state.Platforms(r)
	if err != nil {
		return nil, err
	}
	existing := map[string]bool{}
	var entries []visit.Entry
	for _, p := range platforms {
		existing[p.GetId()] = true
		entries = append(entries, feed.ToEntry(p.Platform))
	}
	isNew := len(entries) == 0
	version, err := state.ClusterVersion(r)
	if err != nil {
		return nil, err
	}
	if isNew {
		version = max(version, l.config.Node.LatestVersion()) // which ensureClusterVersion raises it to
	}
	var ops []*statepb.Operation
	for _, e := range visit.Shipped().Entries() {
		if existing[e.ID] {
			continue
		}
		put := &statepb.Operation{Operation: &statepb.Operation_PutPlatform{PutPlatform: &statepb.PutPlatform{
			Platform: feed.FromEntry(e), Expected: &feedpb.Revision{},
		}}}
		if state.RequiredVersion(&statepb.Command{Operations: []*statepb.Operation{put}}) > version {
			continue
		}
		if !isNew { // the shipped catalog goes with itself
			if _, err := visit.NewCatalog(append(slices.Clone(entries), e)); err != nil {
				l.config.Logger.Warn("platform conflicts with the catalog and was not added", "platform", e.ID, "error", err)
				continue
			}
			entries = append(entries, e)
		}
		ops = append(ops, put)
	}
	return ops, nil
}

func ensurePlatformFilter(r raftstore.Reader) ([]*statepb.Operation, error) {
	_, found, err := state.GetFilter(r, state.PlatformFilter)
	if err != nil || found {
		return nil, err
	}
	module, err := meter.Admit(filters.Platform, meter.Options{})
	if err != nil {
		return nil, fmt.Errorf("shipped platform filter: %w", err)
	}
	manifest, err := json.Marshal(module.Manifest)
	if err != nil {
		return nil, fmt.Errorf("shipped platform filter: %w", err)
	}
	return []*statepb.Operation{{Operation: &statepb.Operation_StageFilter{StageFilter: &statepb.StageFilter{
		Name: state.PlatformFilter, Module: filters.Platform, Source: []byte(filters.PlatformSource), Manifest: manifest,
		Memory: vetting.Memory(module), Promote: true,
	}}}}, nil
}

// ensureSecret gives the fleet its secret. Whoever proposes first has made it.
func ensureSecret(r raftstore.Reader) ([]*statepb.Operation, error) {
	secret, err := state.Secret(r)
	if err != nil || secret != nil {
		return nil, err
	}
	secret = make([]byte, feed.SecretSize)
	if _, err := rand.Read(secret); err != nil {
		return nil, fmt.Errorf("fleet secret: %w", err)
	}
	return []*statepb.Operation{{Operation: &statepb.Operation_PutSecret{PutSecret: &statepb.PutSecret{Secret: secret}}}}, nil
}
