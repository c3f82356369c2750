// Package backup keeps encrypted backups of a cluster in a folder or an object store, and restores them
// to any moment. It must not know HTTP.
//
// A store has a folder for each cluster, named by its id. The names of its files have their time, the
// cluster's epoch and the indexes of the Raft entries that they cover:
//
//	20261224T093000Z-3-120345.full              everything, as raftstore.Store.Backup returns it
//	20261224T093000Z-3-120345.full.checked      it was restored; empty: and compared with the cluster's state
//	20261224T093000Z-3-120345.key               the key for secrets, if the operator wants it there
//	20261224T093030Z-3-120346-120399.changes    entries: index, term, length + 1 and data of each, the
//	                                            numbers as varints; length + 1 = 0: no command
//
// The times are the cluster's. Everything but the marks is encrypted with age (https://age-encryption.org/v1),
// which also notices files that were changed or cut. A full backup may cover some entries after its index, so
// changes may overlap with it, but never leave a gap.
package backup
