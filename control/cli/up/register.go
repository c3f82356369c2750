package up

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"suodi/control/cli/command"
	"suodi/control/cli/daemon"
	"suodi/control/client"
	"suodi/control/lib/configfile"
	"suodi/control/protocol/feed"
)

// registerDomain registers the domain and sets its base URL to the one that visitors reach. Later
// changes by an admin take precedence over unchanged flags.
func (u *up) registerDomain(ctx context.Context, at places) error {
	has, err := configfile.Values(at.controlFile)
	if err != nil {
		return err
	}
	list, _, err := u.session.ListDomains(ctx)
	if err != nil {
		return u.session.Explain(err)
	}
	is := "" // the present base URL
	for _, d := range list.Domains {
		if d.Name == u.domain {
			is = d.BaseURL
		}
	}
	isAsked := u.base != "" && u.base != has["base-url"]
	isSecured := u.base == "" && u.secure && is == address("http", u.domain, u.listen)
	if u.links = is; is == "" || isAsked || isSecured {
		u.links = cmp.Or(u.base, u.baseURL())
	}
	if u.links != is {
		if err := u.setBaseURL(ctx); err != nil {
			return err
		}
		u.Say("short links on %s begin with %s", u.domain, u.links)
	}
	if isAsked { // so that the next run does not set it again
		_, err = configfile.Edit(at.controlFile, []configfile.Key{{Name: "base-url", Value: u.base}})
	}
	return err
}

// setBaseURL registers the domain if it is new, which may take their links from visitors who use its name already.
func (u *up) setBaseURL(ctx context.Context) error {
	send := func(guard command.Guard) (*client.Domain, *client.Response, error) {
		return u.session.ChangeDomainUnder(ctx, guard, u.domain, map[string]any{"base_url": u.links}, client.Change{})
	}
	_, _, err := command.Guarded(u.Line, &command.Caution{}, u.domain, send)
	if risks := command.Risks(err); len(risks) > 0 {
		return fmt.Errorf("%s; to go ahead, run `suodi domain set %s --yes %[2]s`, and then this again",
			strings.Join(risks, "; "), u.domain)
	}
	return err
}

// joinToken returns a join token for the edge; empty if it has joined.
func (u *up) joinToken(ctx context.Context, at places) (string, error) {
	has, err := configfile.Values(at.edgeFile)
	if err != nil || joined(has["data"]) {
		return "", err
	}
	body := client.CreateJoinTokenInput{Role: "edge"}
	value, err := daemon.Settings(u.Line, at.controlFile)
	if err != nil {
		return "", err
	}
	if feed.CheckLoopback(value("feed")) == nil { // the only machine: no other edge has the name
		body.Node = new(string)
		*body.Node = "edge-1"
	}
	made, _, err := u.session.CreateJoinToken(ctx, client.CreateJoinTokenRequest{Body: body})
	if err != nil {
		return "", u.session.Explain(err)
	}
	return made.Token, nil
}
