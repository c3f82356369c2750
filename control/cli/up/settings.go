package up

import (
	"cmp"
	"net"
	"net/url"
	"strings"

	"suodi/control/cli/daemon"
	"suodi/control/cli/usage"
	"suodi/control/cluster"
	"suodi/control/lib/configfile"
)

// adopt takes values without a flag from the configuration files, so that manual settings
// stay.
func (u *up) adopt(at places) error {
	control, err := configfile.Values(at.controlFile)
	if err == nil {
		err = u.adoptServing(at)
	}
	if err != nil {
		return err
	}
	u.secure = u.certificates != "" || u.acme.email != ""
	if base, err := url.Parse(control["base-url"]); u.domain == "" && err == nil {
		u.domain = base.Hostname()
	}
	switch u.domain {
	case "":
		return usage.New("--domain is missing: give the domain name for short links, such as s.example.com")
	case u.console:
		return usage.New("--console: short links already use " + u.domain + "; the console needs a different name")
	}
	return nil
}

// adoptServing does this for the edge's settings.
func (u *up) adoptServing(at places) error {
	edge, err := configfile.Values(at.edgeFile)
	for name, to := range map[string]*string{"listen": &u.listen, "certificates": &u.certificates, "tls": &u.tls} {
		if edge[name] != "" && !u.given(name) {
			*to = edge[name]
		}
	}
	return err
}

// configureControl adds missing settings to the control node's file.
func (u *up) configureControl(at places) (err error) {
	has, err := configfile.Values(at.controlFile)
	if err != nil {
		return err
	}
	keys := []configfile.Key{{Name: "data", Value: cmp.Or(has["data"], at.controlData)}}
	_, holds, err := cluster.BelongsTo(keys[0].Value)
	if err != nil {
		return err
	}
	isFirst := !holds && has["join"] == "" && has["join-file"] == ""
	if isFirst && u.console != "" && u.acme.email == "" { // otherwise the cluster may have agreed to the terms
		return errConsoleEmail
	}
	if isFirst && has["voters"] == "" {
		// With certificates from the start, other nodes can join later.
		keys = append(keys, configfile.Key{Name: "voters", Value: "1"})
	}
	if has["base-url"] == "" {
		keys = append(keys, configfile.Key{Name: "base-url", Value: cmp.Or(u.base, u.baseURL())})
	}
	if u.console != "" && (has["console-url"] == "" || u.given("console")) { // otherwise messages to staff have this machine's own address
		keys = append(keys, configfile.Key{Name: "console-url", Value: u.consoleURL()})
	}
	u.controlFresh, err = configfile.Edit(at.controlFile, keys)
	return err
}

// baseURL returns the URL that short links begin with if visitors reach this
// machine's own ports.
func (u *up) baseURL() string {
	if u.secure {
		return address("https", u.domain, u.tls)
	}
	return address("http", u.domain, u.listen)
}

// consoleURL returns the public URL of the console.
func (u *up) consoleURL() string { return address("https", u.console, u.tls) }

// address returns the URL of a name with the port of a listen address.
func address(scheme, name, listen string) string {
	_, port, err := net.SplitHostPort(listen)
	if usual := map[string]string{"http": "80", "https": "443"}[scheme]; err == nil && port != usual {
		name = net.JoinHostPort(name, port)
	}
	return scheme + "://" + name
}

// configureEdge adds missing settings to the edge's file.
func (u *up) configureEdge(at places) error {
	has, err := configfile.Values(at.edgeFile)
	if err != nil {
		return err
	}
	value, err := daemon.Settings(u.Line, at.controlFile)
	if err != nil {
		return err
	}
	keys := []configfile.Key{
		{Name: "data", Value: cmp.Or(has["data"], at.edgeData)},
		{Name: "upstream", Value: cmp.Or(has["upstream"], strings.Join(append([]string{localFeed(value("feed"))}, u.feeds...), ","))},
	}
	keys = append(keys, configfile.Key{Name: "listen", Value: u.listen})
	if u.certificates != "" {
		keys = append(keys, configfile.Key{Name: "certificates", Value: u.certificates})
	}
	if u.secure {
		keys = append(keys, configfile.Key{Name: "tls", Value: u.tls})
	}
	if u.secure { // it forwards requests for the console's name
		keys = append(keys, configfile.Key{Name: "console", Value: u.api})
	}
	u.edgeFresh, err = configfile.Edit(at.edgeFile, keys)
	return err
}
