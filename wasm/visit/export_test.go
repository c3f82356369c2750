package visit

// VersionsOf parses a user agent, unless it is longer than MaxParsed.
func VersionsOf(userAgent string) Versions {
	if len(userAgent) > MaxParsed {
		return Versions{}
	}
	return versionsOf(rules().Parse(userAgent))
}
