package peer

import (
	"cmp"
	"context"
	"debug/buildinfo"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

var (
	versionNumber = regexp.MustCompile(`\d+[.-]\d+[.-]\d+[^ )\n]*`)
	tlsLibrary    = regexp.MustCompile(`(?:OpenSSL|LibreSSL|AWS-LC|BoringSSL) \d[\d.]*`)
)

// Note returns the server's version and TLS library, and its remark for reports.
func (p *Process) Note(ctx context.Context) string {
	var said []byte
	if flag := p.Server.versionFlag; flag != "" {
		said, _ = exec.CommandContext(ctx, p.Setup.Program, flag).CombinedOutput() // Its version is unknown then.
	}
	version := "version " + cmp.Or(string(versionNumber.Find(said)), "unknown")
	library := "an unknown TLS library"
	if named := tlsLibrary.FindAll(said, 2); len(named) > 0 {
		library = string(named[len(named)-1]) // That which it was built with comes before that which it runs with.
	} else if info, err := buildinfo.ReadFile(p.Setup.Program); err == nil {
		library = "the TLS of " + info.GoVersion
	} else if strings.HasPrefix(string(said), "workerd") {
		library = "its own BoringSSL"
	}
	parts := []string{version + " with " + library, p.Server.Note}
	if p.Server.versionFlag == "" {
		parts[0] = "with " + library
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}
