package domainfile_test

import (
	"errors"
	"strings"
	"testing"

	"suodi/control/feature/domains/domainfile"
)

func TestCheck(t *testing.T) {
	t.Parallel()
	const text = "text/plain; charset=utf-8"
	for _, test := range []struct {
		path, content string
		want          string // the content type, or the field that is refused
	}{
		{"apple-app-site-association", `{}`, "application/json"},
		{".well-known/apple-app-site-association", `[]`, "content"},
		{".well-known/assetlinks.json", `[{}]`, "application/json"},
		{".well-known/assetlinks.json", `{}`, "content"},
		{"google1a2b.html", "<b>verified</b>", text},
		{"baidu_verify_code-1.html", "1", text},
		{strings.Repeat("a", 32) + ".txt", "1", text},
		{"MP_verify_1.txt", strings.Repeat("a", 4096), text},
		{"MP_verify_1.txt", strings.Repeat("a", 4097), "content"},
		{"MP_verify_1.txt", "", "content"},
		{"WW_verify_1.txt", "\xff", "content"},
		{"index.html", "1", "path"},
		{"docs/google1a2b.html", "1", "path"},
	} {
		got, err := domainfile.Check(test.path, []byte(test.content))
		if refused, ok := errors.AsType[*domainfile.Error](err); ok {
			got = refused.Field
		}
		if got != test.want {
			t.Errorf("%s with %.20q: got %q, %v; want %q", test.path, test.content, got, err, test.want)
		}
	}
}
