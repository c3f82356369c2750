package blocklists

import (
	"context"
	"errors"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/client"
)

// previewPut shows the links that a list would block. A person at a terminal is asked, and a script gets a warning.
func previewPut(ctx context.Context, c *command.Line, put client.PutBlocklistRequest, text []byte) error {
	put.Body = client.Bytes(text, "text/plain")
	effect := effectOf(ctx, c, put)
	if effect == nil || effect.Blocked == 0 {
		return nil
	}
	if !c.IsAtTerminal() {
		c.Say("%s: warning: it blocks %s", output.Printable(put.Name), output.Count(effect.Blocked, "existing link"))
		return nil
	}
	if err := printEffect(c, effect); err != nil {
		return err
	}
	confirmation := &command.Confirmation{Line: c}
	isConfirmed, err := confirmation.Confirmed(effect.Blocked, "Block them?")
	if err == nil && !isConfirmed {
		return errNotConfirmed
	}
	return err
}

var errNotConfirmed = errors.New("the list was not replaced")

// effectOf returns nil if the dry run fails. The change itself then says what is wrong, or else it must not be stopped.
func effectOf(ctx context.Context, c *command.Line, put client.PutBlocklistRequest) *client.BlockEffect {
	put.DryRun = true
	list, _, err := command.Ask(ctx, c, (*client.Client).PutBlocklist, put)
	if err != nil {
		return nil
	}
	return list.Effect
}
