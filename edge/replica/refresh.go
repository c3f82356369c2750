package replica

import (
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
)

// parts is a set of what is built from the table, and must be rebuilt when its bucket changes.
type parts uint8

const (
	partDomains parts = 1 << iota
	partCatalog
	partChain
	partCertificates
	partChallenges
	partLists // all of them; Delta refreshes single ones

	allParts = partDomains | partCatalog | partChain | partCertificates | partChallenges | partLists
)

func (p parts) hasAny(of parts) bool { return p&of != 0 }

// partOf returns the part that an entry belongs to.
func partOf(entry *feedpb.Entry) parts {
	if entry.GetBucket() == feed.BucketChain {
		if _, isCertificate := feed.CertificateName(entry.GetKey()); isCertificate {
			return partCertificates
		}
		if _, isChallenge := feed.ChallengeName(entry.GetKey()); isChallenge {
			return partChallenges
		}
	}
	return partsIn(entry.GetBucket())
}

// partsIn returns the parts in a bucket.
func partsIn(bucket uint32) parts {
	switch bucket {
	case feed.BucketDomains:
		return partDomains
	case feed.BucketPlatforms:
		return partCatalog
	case feed.BucketChain:
		return partChain | partCertificates | partChallenges
	case feed.BucketModules:
		return partChain
	case feed.BucketBlocked:
		return partLists
	}
	return 0
}

// Refresh rebuilds everything from the table, as is needed after another process has changed it.
func (r *Replica) Refresh() {
	r.refresh(allParts)
	r.noteReplaced()
}

// quickInstall is how long a change of filters may hold up later changes. Modules of class go take 10 s and more to
// compile.
const quickInstall = 300 * time.Millisecond

// refresh rebuilds the parts that have changed.
func (r *Replica) refresh(changed parts) {
	if changed.hasAny(partCertificates) {
		if differ := r.openCertificates(); differ {
			changed |= partDomains // certificates decide which domains redirect to HTTPS
		}
	}
	if changed.hasAny(partChallenges) {
		r.refreshChallenges()
	}
	if changed.hasAny(partDomains | partCatalog) {
		r.refreshRouting(changed)
		r.installCertificates()
	}
	if changed.hasAny(partLists) {
		r.refreshAllLists()
	}
	if !changed.hasAny(partChain) {
		return
	}
	r.refreshSecret()
	r.refreshVisitorKeys()
	r.refreshRevoked()
	inForce := r.filterInstaller.submit(r.revision())
	if changed == allParts { // the edge may have no filters yet
		<-inForce
		return
	}
	select {
	case <-inForce:
	case <-time.After(quickInstall):
	}
}
