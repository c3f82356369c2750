package up

import (
	"context"
	"fmt"
	"strings"

	"suodi/control/cli/output"
	"suodi/control/client"
	"suodi/control/lib/qr"
)

// invitationLife is how long a sign-in URL is valid, in seconds.
const invitationLife = 24 * 60 * 60

// report prints all URLs, and invites the first admin of a new cluster. Neither later starts nor logs get an
// invitation: containers log their output, which many people may read.
func (u *up) report(ctx context.Context, public, isNew bool) error {
	console := "http://" + u.api
	if public {
		console = u.consoleURL()
	}
	if isNew && (u.JSON || output.IsTerminal(u.Stdout)) {
		return u.invite(ctx, console, public)
	}
	if u.JSON {
		return u.WriteJSON(map[string]any{"links": u.links, "console": console})
	}
	title := "Suodi is up."
	if u.behind {
		title = "Suodi is running, but its edge is not following it yet."
	}
	again := "suodi up --invite"
	if u.given("data") {
		again += " --data " + output.ShellQuote(u.data)
	}
	_, err := fmt.Fprintf(u.Stdout, "%s\n\n  links    %s/…\n  console  %s\n\nTo get a URL that signs in an admin, run %s.\n",
		u.Style(u.Stdout).Bold(title), u.links, console, again)
	return err
}

// inviteAgain invites another admin to a running cluster.
func (u *up) inviteAgain(ctx context.Context) error {
	at, _, err := u.findPlaces()
	if err != nil {
		return err
	}
	if err := u.adopt(at); err != nil {
		return err
	}
	if err := u.connect(at); err != nil {
		return err
	}
	list, _, err := u.session.ListDomains(ctx)
	if err != nil {
		return u.session.Explain(err)
	}
	for _, d := range list.Domains {
		if d.Name == u.domain {
			u.links = d.BaseURL
		}
	}
	if err := u.findConsole(ctx); err != nil {
		return err
	}
	if u.console == "" {
		return u.invite(ctx, "http://"+u.api, false)
	}
	return u.invite(ctx, u.consoleURL(), true)
}

// invite prints all URLs, and one that signs in an admin.
func (u *up) invite(ctx context.Context, console string, public bool) error {
	life := invitationLife
	made, _, err := u.session.CreateSessionCode(ctx, client.CreateSessionCodeRequest{Body: client.SessionCodeInput{ExpiresIn: &life}})
	if err != nil {
		return u.session.Explain(err)
	}
	invitation := console + made.Path
	if u.JSON {
		return u.WriteJSON(map[string]any{"links": u.links, "console": console, "invitation": invitation, "expires_at": made.ExpiresAt})
	}
	style := u.Style(u.Stdout)
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\n  links    %s/…\n  console  %s\n\n", style.Bold("Suodi is up."), u.links, console)
	if public {
		code, err := qr.Encode(invitation, qr.Options{})
		if err != nil {
			return err
		}
		if err := code.Terminal(&b, style.On); err != nil {
			return err
		}
		b.WriteByte('\n')
	} else {
		fmt.Fprintf(&b, "The console is only available on this machine. To open it from another machine, forward its port first:\n\n  ssh -L %s:%s %s\n\n", u.api, u.api, u.domain)
	}
	fmt.Fprintf(&b, "Sign in with this URL. It works once and expires in a day:\n\n  %s\n", style.Bold(invitation))
	_, err = u.Stdout.Write([]byte(b.String()))
	return err
}
