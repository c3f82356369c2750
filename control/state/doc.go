// Package state is the control plane's replicated state machine: the commands, how they
// are applied, and the queries that the API and the feed run. It must know nothing of
// HTTP, of clocks or of how entries are replicated. Applying is deterministic: the same
// entries produce the same keys on every node.
//
// # Files
//
// It is one package, because subjects change each other within one entry, and the order in which they do decides the
// stored bytes. machine.go applies an entry, and operation.go says what an operation is. Most other files begin with
// their subject: link, visit, group, click, import, domain, site, campaign, sale, filter, blocklist, webhook, people,
// mandate, audit, search, worker or cluster.
//
// # Cluster version
//
// While a cluster is upgraded, nodes that run an older and a newer program apply the same entries
// and must end up with the same state. To add an operation, add a field that changes what an
// operation does, or change the outcome of an existing one, therefore raise LatestVersion and
// record the required version in the operation's row, or in that of the link's field in package
// link; TestReplicatedFields finds fields without one. Such a command is not proposed before the
// cluster version is in force, and a node halts at an entry that it does not know.
//
// # Keys
//
// Numbers in keys are big-endian. Values are messages of state.proto; where the table
// says "rev", the revision of the last change (epoch u32, index u64) precedes them.
// Changing a line breaks compatibility.
//
//	L bucket(2) flat-key      rev Link          the links, by bucket for the feed
//	N ^id(8)                  flat-key          the links not in the trash, newest first
//	r ^number(8)              flat-key          the links in the trash, last deleted first
//	F fingerprint(32) flat-key                  links that are equal except for their slugs
//	D name                    rev Domain
//	P number(1)               rev feed.Platform the catalog
//	Q id                      number(1)         numbers by platform id
//	A name                    rev Filter
//	V name 00 number(4)       FilterVersion
//	M sha256(32)              a module's or a source's bytes
//	U sha256(32)              Upload, of a module that arrives in chunks and that no version uses yet
//	u sha256(32) offset(4)    its chunks until all have arrived
//	E name 00 number(8)       FilterEvent
//	B name 00 flat-key        the links that bind a filter
//	O external-id 00 domain   flat-key          links by their external ids
//	X name                    rev Template      saved sets of link fields
//	% name                    rev Campaign      saved choices of links
//	& name                    rev Share         results shown to people who do not sign in
//	$ d day(2) link.Key 00 id(16) feed.Sale     orders and other conversions, by the domain's day
//	$ s day(2) link.Key 00 campaign 00 route 00 currency
//	                          SaleSum           of that day and link
//	$ i id(16)                day(2) link.Key 00
//	$ c domain 00 id          number(4)         of a customer, by the operator's id
//	$ n number(4)             Customer
//	$ m                       CustomerBook
//	$ t domain                Tiers
//	$ k domain                                  domains whose customers' ids are made with a key of their own
//	$ p name 00 day(2) id(16) Commission        of a partner, by the order
//	$ u id(8)                 OrderImport
//	$ v                       id(8)             of the last import of orders
//	$ j id(8) s id(16)        SaleBefore        what undoing that import restores
//	$ j id(8) t number(4)     CustomerBefore
//	= name                    rev Partner
//	/ domain 00 m bucket(2) path feed.MissingPath that the site's origin answered with 404
//	/ domain 00 p bucket(2) path feed.MissingPath that it answered with 200: how often, and when last
//	/ domain 00 v             rev               at which such a page was last added or removed
//	/ domain 00 s             Sitemap           that was handed in
//	/ domain 00 t id(8) part(1) its paths, as package sitemap packs them
//	d name 00 path            rev feed.DomainFile served by a domain at a path
//	p name                    number(8)         number of a domain's links that match paths below their slugs
//	p name 00 link.Form       number(8)         number of its old addresses of that form
//	S                         the fleet's secret, 32 bytes
//	S 76                      feed.VisitorKeys  with which edges distinguish the visitors of a day
//	S 76 64                   rev               of the delta that contains them
//	H                         rev Chain
//	T sha256(32)              Token, by the hash of its text
//	I a                       Authority
//	I s                       SigningKey
//	I n role 00 node          NodeIdentity
//	I r                       rev               of the last change to the revocations
//	J sha256(32)              JoinToken, by the hash of its text
//	R serial                  Revoked, a certificate by its number
//	R n role 00 node          Revoked, all certificates of a node
//	K sha256(32)              CachedResult      by idempotency key
//	k time(8) sha256(32)      the same keys by age
//	a number(8)               AuditRecord       the audit log, hash-chained as package auth says
//	t                         AuditLog          its first and last record
//	G k                       count(8) bytes(8) of cached results
//	G c                       Cluster, the cluster's desired configuration
//	G l                       RaiseClusterVersion, the cluster version; absent: 1
//	G f                       rev of the last entry that forgot a person or a customer
//	G h                       sum(8)            of the hashes of all writes since version 9: see digest.go
//	G t                       ConfirmedTime, by which things expire
//	G m node-id               Member
//	G r                       rev KeepTrash     how long links stay in the trash
//	G g                       PutGuard          whether risky changes need a confirmation from everybody
//	G w name                  rev Worker
//	G R                       DeletionNotes, until when links were moved to the trash
//	G d zone                  RemindLive        the last reminder sent to staff of a time zone
//	G a about                 Announce          the day on which something was last announced
//	G s                       the secret that links for staff are signed with
//	C epoch(4) index(8)       feed.Delta        the changelog that edges follow
//	c                         rev               of the last delta
//	b                         size(8)           of the changelog, in bytes
//	b time(8)                 rev               of the changelog at some times of the last day
//	Y flat-key 00             count(4) bytes(4) of a link's versions before this one
//	Y flat-key 00 epoch(4) index(8) LinkVersion at its own revision
//	q                         rev VisitEpoch    the start of handing out visits in the epoch
//	q flat-key                rev VisitCounter  of a link whose visits are counted
//	q flat-key 00 group       rev VisitCounter  of the places of a live code's group: see link.AppendPlaces
//	j flat-key                                  links that staff maintain: live codes, and those with a week
//	W id(8)                                     of a link that has any of the next three
//	W id(8) 6c                names of its pictures, sha256(32) each; the longest unused first
//	W id(8) 70 sha256(32)     a picture for the link's week
//	W id(8) 6d group(4)       the members of a group of the live code, as in PutGroupMembers
//	W id(8) 6a hour(4)        how many people joined its groups in an hour since 1970
//	+ id                      rev KitUse        what was made from a template of several things
//	l 00 name                 rev Blocklist     destinations that links must not lead to
//	l 01 name 00 part(2)      a part of its entries, as package safety encodes them
//	l 02                      rev               of the last change to any of them
//	l 03 name 00 entry        BlockNote         of an entry that was added individually
//	l 00 3d name              rev Blocklist     a named list for rules; its parts and notes are like those above
//	l 04 3d name 00 number(8) ListChange        of a named list
//	l 05 3d name 00 number(8) part(2) PartEdit  what the change did to a part
//	w 00 name                 rev Webhook       endpoints that events are sent to
//	w 01 name                 Outbox            how far each has been delivered
//	w 02 name 00 number(8)    Delivery          the last attempts
//	w 03 name 00 domain 00 slug EventLink       clicks for an event after those that are waiting
//	w 04 id(8) number(4)      Event             of the last days, by the parts of its id
//	w 05                      EventLog          how far that log reaches
//	o name 00 number(8)       Event             to be sent
//	z time(8) flat-key                          links that have not expired, by when they do
//	z time(8) 00 flat-key                       links by when the last of their quotas' leases may have expired
//	h ^id(8)                  rev Health        links whose destinations are gone
//	x ^id(8)                  flat-key          dead links, newest first
//	n head epoch(4) index(8)  clicks.Body       clicks not yet added to their day's record; the value may begin with 00 minute(4), in which they arrived
//	v head                    clicks.Body       the clicks of a subject's day; package clicks specifies the head
//	y head without its day    ClickTotal        of a link's slug
//	s spool(16)               ClickSpool        how far an edge's clicks are counted
//	s u                       day(2)            before which all sums have been added to records
//	e id(8)                   clicks.Recent     how often a link was clicked on each of the last days
//	g head without its day    clicks.Recent     how often a subject was clicked in each of the last minutes, without the clicks not yet added
//	s                         count(8) window(4) number of sums ever added; seconds for which edges aggregate clicks
//	f day(2) epoch(4) index(8) number(2) spool(16) and a block of rows, which package clicks specifies
//	m s                       rev Acme          the ACME server that certificates are ordered from
//	m a                       AcmeAccount       the cluster's account there
//	m c name                  rev ManagedCertificate
//	m h name                  feed.AcmeChallenge that edges answer for a name
//	i 00 id                   rev Import        import and bulk edit jobs
//	i 01 id 00 number(8)      RowNote           notes on their rows
//	i 03 resource             owner             the declaration that a resource belongs to
//	i 04 id 00 flat-key       rev kind(1)       of the links that an edit changed
package state
