package identity

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Role determines what a certificate permits.
type Role string

// The roles. Changing their names breaks compatibility.
const (
	Voter Role = "voter"
	Edge  Role = "edge"
	Relay Role = "relay"

	// No process has these roles.
	signing   Role = "signer"
	authority Role = "authority"
)

// ParseRole returns the role of a node that joins a cluster.
func ParseRole(text string) (Role, error) {
	if r := Role(text); r.joins() {
		return r, nil
	}
	return "", fmt.Errorf("role %q: must be voter, edge or relay", text)
}

// joins reports whether nodes of the role join with a token.
func (r Role) joins() bool { return r == Voter || r == Edge || r == Relay }

// serves reports whether a node of the role answers connections.
func (r Role) serves() bool { return r == Voter || r == Relay }

// ID identifies the holder of a certificate.
type ID struct {
	Cluster string
	Role    Role
	Node    string
}

const (
	scheme     = "suodi"
	maxCluster = 63  // bytes, as a label of a host name
	maxNode    = 128 // bytes
)

// Check returns an error if the ID is invalid.
func (id ID) Check() error {
	return errors.Join(checkCluster(id.Cluster), checkRole(id.Role), CheckNode(id.Node))
}

func checkCluster(cluster string) error {
	bad := func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '-' }
	if cluster == "" || len(cluster) > maxCluster || strings.ContainsFunc(cluster, bad) || strings.Trim(cluster, "-") != cluster {
		return fmt.Errorf("cluster %q: must be 1 to %d characters from a-z, 0-9 and -, with no - at either end", cluster, maxCluster)
	}
	return nil
}

func checkRole(role Role) error {
	if !slices.Contains([]Role{Voter, Edge, Relay, signing, authority}, role) {
		return fmt.Errorf("role %q: must be voter, edge, relay or signer", role)
	}
	return nil
}

// CheckNode returns an error if a node's name is invalid.
func CheckNode(node string) error {
	if node == "" || len(node) > maxNode || !utf8.ValidString(node) || strings.ContainsFunc(node, unicode.IsControl) {
		return fmt.Errorf("node %q: must be 1 to %d bytes of UTF-8 without control characters", node, maxNode)
	}
	return nil
}

// String describes the ID for people.
func (id ID) String() string { return fmt.Sprintf("%s %q of cluster %s", id.Role, id.Node, id.Cluster) }

// URI returns the ID in the form used in certificates.
func (id ID) URI() *url.URL {
	return &url.URL{
		Scheme: scheme, Host: id.Cluster,
		Path:    "/" + string(id.Role) + "/" + id.Node,
		RawPath: "/" + string(id.Role) + "/" + url.PathEscape(id.Node),
	}
}

// ParseID is the inverse of ID.URI. Each ID has one form; any other is refused.
func ParseID(uri string) (ID, error) {
	u, err := url.Parse(uri)
	if err != nil || u.Scheme != scheme {
		return ID{}, fmt.Errorf("identity %q: must be suodi://CLUSTER/ROLE/NODE", uri)
	}
	role, escaped, _ := strings.Cut(strings.TrimPrefix(u.EscapedPath(), "/"), "/")
	node, err := url.PathUnescape(escaped)
	if err != nil {
		return ID{}, fmt.Errorf("identity %q: %w", uri, err)
	}
	id := ID{Cluster: u.Host, Role: Role(role), Node: node}
	if err := id.Check(); err != nil {
		return ID{}, fmt.Errorf("identity %q: %w", uri, err)
	}
	if id.URI().String() != uri {
		return ID{}, fmt.Errorf("identity %q: not in the form suodi://CLUSTER/ROLE/NODE that this program writes", uri)
	}
	return id, nil
}

// idOf returns the ID in a certificate. It does not verify the certificate.
func idOf(c *x509.Certificate) (ID, error) {
	if len(c.URIs) != 1 {
		return ID{}, fmt.Errorf("certificate has %d names of the form suodi://CLUSTER/ROLE/NODE instead of one", len(c.URIs))
	}
	return ParseID(c.URIs[0].String())
}
