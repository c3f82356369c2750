// Package enroll issues certificates to nodes: the service that control nodes
// provide on the protocol suodi-join/1, and its clients. It must know neither
// how the cluster stores what it issues (it sees only a State) nor what nodes
// do with their identity.
//
// # Joining
//
// A joining node has a token and addresses. It verifies the cluster by the
// authority's pin in the token, sends the token and a certificate request, and gets
// a certificate with the token's role. The token is used up before the certificate
// is signed; if the response is lost, the same key can get another certificate
// until the token expires. An address may be a relay's, which forwards to a control
// node.
//
// Instead of a token a node may have the cluster's secret for its role. It then asks the node at an
// address which cluster it belongs to; the answer proves that the node has the secret,
// too. From the secret and that cluster's pin both derive the same token, so that the
// secret itself is never sent.
//
// # Renewing
//
// A node renews with its newest certificate. An edge or a relay that was offline
// may do so for 30 days after its certificate expired: the connection lasts for
// one call and yields only a certificate of the same name and role, and the
// state checks that the certificate is the newest of its node, so that an older
// copy is refused, and that it was not revoked meanwhile. After that, or when
// restored from a backup, the node joins again with a token that has its name.
//
// A cluster that was restored or recovered may lack certificates that it issued.
// So an edge or a relay may also renew with one that is newer than those known of
// its node, or whose node is unknown.
//
// Voters hold the authority's key and sign their own certificates, so that a
// cluster that was down for longer than a certificate's lifetime can reconnect.
package enroll
