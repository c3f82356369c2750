package link

import "strings"

// Limits of the headers that a domain adds to its answers.
const (
	MaxHeaders     = 32
	maxHeaderName  = 64   // bytes
	maxHeaderValue = 4096 // bytes; content security policies are long
)

// CheckHeader returns why a domain cannot add a header to its answers, or nil.
func CheckHeader(name, value string) *FieldError {
	isNotToken := func(r rune) bool {
		isLetter := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
		return !isLetter && (r < '0' || r > '9') && r != '-' && r != '_'
	}
	isNotVisible := func(r rune) bool { return r < ' ' || r > '~' }
	switch {
	case name == "" || len(name) > maxHeaderName || strings.ContainsFunc(name, isNotToken):
		return Refuse("headers", name, "is not the name of a header", "use at most 64 letters, digits, - and _")
	case describesMessage(name):
		return Refuse("headers", name, "frames or describes a single message", "leave it to the edge and the origin")
	case len(value) > maxHeaderValue:
		return Refuse("headers", name, "has a value of more than 4096 bytes", "shorten it")
	case strings.TrimSpace(value) == "" || strings.ContainsFunc(value, isNotVisible):
		return Refuse("headers", name, "needs a value of ASCII characters on one line", "percent-encode other characters")
	}
	return nil
}

// describesMessage reports whether a header can only be right for the one message that it was written for.
func describesMessage(name string) bool {
	switch strings.ToLower(name) {
	case "connection", "keep-alive", "proxy-connection", "te", "trailer", "transfer-encoding", "upgrade",
		"content-length", "content-encoding", "content-range", "content-type", "date", "location":
		return true
	}
	return false
}
