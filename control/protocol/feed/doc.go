// Package feed implements both ends of the protocol between the control plane
// and its edges: Server pushes every change to every edge, Follow is the edge's
// side. It must know neither how the control plane stores its state (it sees
// only a Source) nor what an edge does with the data (a Replica).
//
// The messages are in package feedpb, and the explanation of a visit is in package explain. Neither
// needs gRPC, whose service is in package feedrpc.
//
// # Buckets
//
// An edge's data consists of keys and values in numbered buckets. Buckets 0 to
// 4095 hold link records, by link.Bucket of their flat key; the buckets after
// them hold everything else. Changing these numbers breaks compatibility.
//
//	0…4095  link.Key            link.Record
//	4096    domain's name       feedpb.Domain
//	4097    platform's number   feedpb.Platform
//	4098    SHA-256 of module   the module's bytes; only those in the chain
//	4099    (empty)             feedpb.Chain
//	4099    "secret"            the fleet's secret, 32 random bytes; see DeriveKey
//	4099    "visitors"          VisitorKeys, with which edges tell visitors apart for a day
//	4099    "revoked"           identitypb.Revocations
//	4099    "signer"            the certificate of the cluster's signer, DER
//	4099    "certificate" 00 name  feedpb.ManagedCertificate, its key encrypted as package sealing does
//	4099    "challenge" 00 name    feedpb.AcmeChallenge
//	4100    block list's name   feedpb.Blocklist
//	4100    name 00 part(2)     a part of its entries, encoded by package safety
//	4100    "=" name 00 "kind"  the kind of a named list, whose parts are stored likewise, under "=" name
//
// # Conversation
//
// Each edge has one gRPC stream (feed.proto). The edge sends Hello: its ID, the
// cluster and revision of its data, the formats it supports. The server answers
// with Welcome, which the edge acknowledges with its revision, and then sends
// either the deltas that the edge does not have or, if those are no longer kept, a
// snapshot: every bucket, then SnapshotEnd. An edge can continue with deltas if
// the first one's previous revision is the edge's. This also works after the
// cluster was restored, unless the edge has changes that the restore lost: then it
// gets a snapshot.
//
// Deltas are sent in frames. An edge skips deltas that it has. If one does not
// follow its revision, it sends a Nack, disconnects and reconnects. The server
// sends up to 256 KiB of frames and waits for the Ack of the last one before it
// sends more, so a slow edge delays only itself, and costs a cursor instead of a
// queue. Each frame is encoded and signed once for all edges: the newest stay in
// memory, older ones are built from the source's deltas on demand, with aligned
// ends so that edges share them. An edge that takes too long, or needs deltas that
// the source no longer keeps, gets a Goodbye.
//
// A Heartbeat is sent every second with the head revision and the cluster's
// time.
//
// A snapshot's buckets are sent in order. Each is read separately, at its own
// revision, and shared by all edges that take a snapshot at about that time. Edges
// that support it learn of empty buckets from the one before them
// (Bucket.empty_after). SnapshotEnd contains the oldest of these revisions; deltas up
// to a bucket's revision are skipped for that bucket. If the stream breaks during a
// snapshot, the next hello contains the next bucket, and any server that has the
// deltas since the oldest received bucket resumes there. The number of concurrent
// snapshots is limited; Goodbye tells the other edges when to retry, and a slow edge
// loses its slot to a waiting one. An edge refuses a bucket, or an entry of a delta,
// with an unknown bucket number unless it is marked skippable.
//
// An edge that does not support frames gets Bucket, Delta and Heartbeat
// unsealed.
//
// # Signatures
//
// Frames, parts of buckets and heartbeats are sealed: encoded, with a signature
// of one of these texts followed by the encoding:
//
//	"suodi feed v1 frame\x00"
//	"suodi feed v1 bucket\x00"
//	"suodi feed v1 heartbeat\x00"
//
// A Certificate is sent before the first message that is signed with it; it is
// identified by the first 8 bytes of its SHA-256. The other messages (Welcome,
// SnapshotEnd, Goodbye) are not signed. Forging them can at worst withhold data
// from an edge, which missing signed heartbeats reveal: a bucket contains its
// number and revision, all buckets are required, and the revision of SnapshotEnd
// must not be newer than theirs.
//
// The chain thereby is a signed manifest of all filters: it contains each one's
// version and parameters and the SHA-256 of its module, which includes the
// filter's own manifest. An edge runs no module with another hash, wherever it
// comes from: a relay, or its own disk after a restart.
//
// # Hashes
//
// A bucket's hash is the sum of EntryHash of its entries, the root that of the
// buckets' hashes; see Root. A heartbeat contains the root at a revision, if it
// is known. An edge with another root at that revision requests the hashes of
// all buckets (Compare, Digest), and fetches the buckets that differ again
// (Fetch). They are sent like buckets of a snapshot, between frames. An edge that
// cannot read an entry from its disk fetches that bucket without comparing.
//
// # Other messages
//
// If an edge cannot load a filter, its Ack contains the error; the data counts
// as applied, and the last good version of the filter stays in use.
//
// An edge that counts its filters' decisions sends a Report when the counts have changed, at most once per
// second, and one that supports it answers each Ask with an Answer of the same id. Neither delays deltas. If
// the Welcome allows it, an edge leases visits of links that count them with a LeaseRequest, answered by a
// LeaseGrant of the same id, and returns unused ones with a LeaseReport, answered likewise. When the
// cluster's epoch has changed, these reports also say which visits were handed out before, as far as edges
// know. An edge sends aggregated clicks in a ClickBatch, answered by a ClickReceipt of the same id; package
// clicks describes how each click is counted once. An edge handles asks and these answers when they arrive,
// even while it is still installing a snapshot or applying a change that was sent before them.
//
// A SealingKey decrypts the private keys in the edge's data; it is not in a bucket, so that it is never beside
// them in a backup. None of these messages is signed: relays are trusted to forward them.
package feed
