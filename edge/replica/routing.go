package replica

import (
	"cmp"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
	"suodi/wasm/visit"
)

// refreshRouting rebuilds the routing, and the catalog only if that may have changed: a new catalog empties the
// classifier's cache. If the catalog cannot be read, the last good one stays active and the domains are updated all the
// same.
func (r *Replica) refreshRouting(changed parts) {
	if changed.hasAny(partCatalog) || r.catalogErr != nil {
		r.catalogErr = r.refreshCatalog()
	}
	domains, readErr := r.readDomains()
	routing, err := answer.NewRouting(domains, r.config.Classifier.Catalog())
	err = cmp.Or(err, readErr)
	if routing != nil || err == nil { // a default domain that cannot be read must not empty the edge
		if r.config.PrepareRouting != nil {
			r.config.PrepareRouting(routing)
		}
		r.config.Settings.Routing.Store(routing)
	}
	err = errors.Join(r.catalogErr, err)
	r.mu.Lock()
	r.routingErr = err
	r.mu.Unlock()
	if err != nil {
		r.logger.Error("cannot apply domains or platforms", "error", err)
	}
}

// readDomains returns the domains in the table that can be read, and an error if one cannot.
func (r *Replica) readDomains() (domains []answer.Domain, err error) {
	r.table.Each(feed.BucketDomains, func(name string, value []byte) bool {
		message := &feedpb.Domain{}
		if unreadable := proto.Unmarshal(value, message); unreadable != nil {
			err = fmt.Errorf("domain %q: %w", name, unreadable)
			return true
		}
		domains = append(domains, answer.Domain{Name: name, Message: message, HTTPSUntil: r.httpsUntil(name)})
		return true
	})
	return domains, err
}

// refreshCatalog gives the classifier the catalog of platforms in the table, or the shipped one if the table has none.
func (r *Replica) refreshCatalog() (err error) {
	var entries []visit.Entry
	r.table.Each(feed.BucketPlatforms, func(id string, value []byte) bool {
		message := &feedpb.Platform{}
		if unreadable := proto.Unmarshal(value, message); unreadable != nil {
			err = fmt.Errorf("platform %q: %w", id, unreadable)
			return false
		}
		entries = append(entries, feed.ToEntry(message))
		return true
	})
	if err != nil {
		return err
	}
	catalog := visit.Shipped()
	if len(entries) > 0 {
		catalog, err = visit.NewCatalog(entries)
		if err != nil {
			return err
		}
	}
	r.config.Classifier.Swap(catalog)
	return nil
}
