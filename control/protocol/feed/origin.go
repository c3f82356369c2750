package feed

// OriginTrouble returns the last error of an edge whose requests to a domain's origin fail. The control plane knows
// such an error by its beginning.
func OriginTrouble(domain, reason string) string {
	return "the origin of " + domain + " fails: " + reason
}
