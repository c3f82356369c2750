// Package domainfile says which files a domain may serve beside its links: those that associate it with an app, and
// those by which services verify who owns it. Nothing else is accepted, because an uploaded file must not become a
// page on the domain. It knows no HTTP.
package domainfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"unicode/utf8"
)

// The limits of a domain's files, in bytes.
const (
	MaxAssociation  = 64 << 10
	maxVerification = 4 << 10
)

const (
	jsonType = "application/json"
	textType = "text/plain; charset=utf-8"
)

// verificationNames are the names of files by which services verify the ownership of a domain.
var verificationNames = regexp.MustCompile(`^(` +
	`(MP|WW)_verify_[0-9A-Za-z]{1,64}\.txt|` + // Tencent
	`google[0-9a-z]{1,64}\.html|` +
	`baidu_verify_[0-9A-Za-z-]{1,64}\.html|` +
	`[0-9A-Fa-f]{32}\.txt` + // payment services
	`)$`)

// Error refuses a file.
type Error struct {
	Field  string // path or content
	Value  string // the path, if it is at fault
	Reason string
}

func (e *Error) Error() string { return e.Field + " " + e.Reason }

// Check validates a file, and returns the content type that it is served with.
func Check(path string, content []byte) (contentType string, err error) {
	switch {
	case path == "apple-app-site-association" || path == ".well-known/apple-app-site-association":
		if json.Unmarshal(content, new(map[string]any)) != nil {
			return "", &Error{Field: "content", Reason: path + " must be a JSON object in Apple's format"}
		}
		return jsonType, checkSize(content, MaxAssociation)
	case path == ".well-known/assetlinks.json":
		if json.Unmarshal(content, new([]map[string]any)) != nil {
			return "", &Error{Field: "content", Reason: path + " must be a JSON array of statements in Google's format"}
		}
		return jsonType, checkSize(content, MaxAssociation)
	case verificationNames.MatchString(path):
		if !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0 {
			return "", &Error{Field: "content", Reason: "must be UTF-8 text"}
		}
		return textType, checkSize(content, maxVerification)
	}
	return "", &Error{
		Field: "path",
		Value: path,
		Reason: "is not a file that a domain can serve; it can serve apple-app-site-association and .well-known/apple-app-site-association, " +
			".well-known/assetlinks.json, MP_verify_….txt, WW_verify_….txt, google….html, baidu_verify_….html and .txt files named with 32 hexadecimal digits",
	}
}

func checkSize(content []byte, limit int) error {
	if len(content) == 0 || len(content) > limit {
		return &Error{Field: "content", Reason: fmt.Sprintf("is %d bytes long; use 1 to %d bytes", len(content), limit)}
	}
	return nil
}
