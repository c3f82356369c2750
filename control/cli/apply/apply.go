package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// ErrDrift reports differences from the declaration that were left as they are.
var ErrDrift = errors.New("the current state differs from the declaration")

// applying applies configuration from files.
type applying struct {
	*command.Line
	*command.Session
	*declaration
	roots              []string // folders and files
	owner              string
	domains            command.Domains
	dry, prune, adopt  bool
	caution            *command.Caution
	canary             string            // the share of visits that changed filters get; empty: all
	percent            float64           // the same as a number
	owned              map[string]string // the owning declaration, by thing
	existing           *existing
	api                *apiDescription // once something is to change
	trying             bool            // requests only ask whether a change would be accepted
	changes            []*change
	adopted            []string
	created, different int
	left               []string // things of this declaration that its files lack
}

// Actions of a change.
const (
	creation    = "create"
	restoration = "restore" // from the trash, then fields that differ are changed
	alteration  = "change"
	removal     = "delete"
)

// Command returns the command apply.
func Command(c *command.Line) *cobra.Command {
	a := &applying{Line: c, caution: &command.Caution{}}
	cmd := &cobra.Command{
		Use: "apply DIR|FILE...", Short: "Apply links, domains, filters, webhooks, tokens and more from files",
		Long: `Apply everything declared in a folder's files (*.yaml, *.yml, *.json): links, domains, platforms, templates, filters,
block lists, lists for rules, campaigns, partners, webhooks, tokens, users and spaces. For example:

    domains:
      - name: go.example.com
        page_name: Example
    templates:
      - name: poster
        fields: {tags: [print]}
    platforms:
      - id: myapp
        en: My App
        kind: app
        match: [MyApp/]
    links:
      - slug: sale                # on the default domain, unless you add domain:
        url: https://example.org/sale
        guard: [wechat]
      - slug: spring
        formerly: offer           # the link is renamed; its old slug keeps working
        url: https://example.org/spring
    blocklists:
      - name: phishing
        action: ban
        file: phishing.txt        # or entries: [evil.example]
    lists:
      - name: competitors         # used in rules: visit.referrer_host in lists.competitors
        file: competitors.txt     # or entries:, or url: to fetch the list
    webhooks:
      - name: team
        format: dingtalk
        url: {env: TEAM_ROBOT}    # the environment variable TEAM_ROBOT
        secret: {env: TEAM_KEY}
    tokens:
      - name: shop
        token: {env: SHOP_TOKEN}  # for example from openssl rand -hex 32
        scopes: [links:read]
    chain: [platform, campaign]   # or {name: campaign, params: {limit: 3}}

Fields have the same names as in the API. A field that is left out keeps its value. Secrets are never stored in the
files or shown: webhook secrets and tokens come from environment variables, and webhook URLs can too. If a token's secret
changes, a new token is created; the old one keeps working until --prune revokes it.

Each rule set and each module (*.wasm, with its manifest.json next to it) in the folder is activated as a filter. In a
project created with suodi filter new, this is the module that it builds. The chain lists the filters that run on every
visit, in order. Filters from other declarations keep their places in it. Declared filters that are not in the chain run
only for the links and domains that use them. If no chain is declared, new filters are appended to the current one;
suodi filter chain changes the order.

Everything applied belongs to the declaration, which is named after the folder unless --owner is set. Several folders or
files can be applied together as one declaration, which then needs --owner. Existing objects that belong to another
declaration, or to none, are never touched; --adopt takes over those that belong to none. If a declared link is in the
trash, it is restored, and fields that are not declared keep their old values.

Objects that belong to the declaration but are no longer in its files are reported. With --prune they are removed: links
go to the trash, platforms are retired, tokens are revoked, and templates, block lists and webhooks are deleted. Filters
are taken out of the chain and deleted, unless links or domains use them. Domains are kept. If the folder, or a file in
it, declares nothing at all, nothing is pruned unless it contains the line "links: []", which confirms that this is
intended.

All mistakes in the files, and all changes that the control plane would reject, are reported together before anything is
changed. --dry-run reports them too.

A change that would refuse or divert more than a fifth of people is treated as by suodi filter push: see its help. Each
change is judged when it is made, and by --dry-run as if it were the only one: a new filter that harms only with a new
list is noticed when the list has been stored. The changes and removals of existing links are judged together, under the
name links, if there are at least 20 recent visits; their destinations, routes, quotas, passwords and future ends are
not. A block list is questioned if it blocks any existing link.

Exit codes: 0 everything is as declared, 1 apply failed or the files have mistakes, 2 --dry-run found differences, or
something is left to prune.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if a.roots = append(a.roots, args...); len(a.roots) == 0 {
				return usage.Wrong(cmd, "specify a folder or file to apply")
			}
			if a.Key != "" {
				return usage.Wrong(cmd, "--idempotency-key is for commands that must run only once; apply can be repeated without it")
			}
			if err := a.nameOwner(); err != nil {
				return usage.Wrong(cmd, "%s", err)
			}
			if err := a.readCanary(); err != nil {
				return usage.Wrong(cmd, "--canary: %s", err)
			}
			return a.run(cmd.Context())
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVarP(&a.roots, "file", "f", nil, "`folder` or file to apply; the same as passing it as an argument")
	flags.StringVar(&a.owner, "owner", "", "`name` of the declaration (default: the name of the folder or file)")
	flags.BoolVar(&a.dry, "dry-run", false, "show what would change, without changing anything")
	flags.StringVar(&a.canary, "canary", "", "run changed filters on a `share` of the visits, such as 5%; apply again without it to activate them")
	a.caution.Register(cmd, "`names` of filters, lists, block lists, platforms or domains, or chain or links")
	flags.BoolVar(&a.prune, "prune", false, "remove objects that belong to the declaration but are no longer in its files")
	flags.BoolVar(&a.adopt, "adopt", false, "take over existing objects that do not belong to any declaration")
	usage.Complete(cmd, "owner", cobra.NoFileCompletions)
	usage.Complete(cmd, "canary", cobra.NoFileCompletions)
	return c.Remote(cmd)
}

func (a *applying) readCanary() (err error) {
	if a.canary != "" {
		a.percent, err = output.ParsePercent(a.canary)
	}
	return err
}

var ownerPattern = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]{0,62}$`)

func (a *applying) nameOwner() error {
	if a.owner == "" && len(a.roots) > 1 {
		return errors.New("set a name with --owner, because the declaration has several folders or files")
	}
	if a.owner == "" {
		path, err := filepath.Abs(a.roots[0])
		if err != nil {
			return err
		}
		name := filepath.Base(path)
		a.owner = strings.ToLower(strings.TrimSuffix(name, filepath.Ext(name)))
	}
	if !ownerPattern.MatchString(a.owner) {
		return fmt.Errorf("%q is not a valid name for a declaration; set one with --owner, using lower-case letters, digits, dots, hyphens and underscores", a.owner)
	}
	for _, root := range a.roots {
		if _, err := os.Stat(root); err != nil {
			return err
		}
	}
	return nil
}

func (a *applying) run(ctx context.Context) (err error) {
	if a.Session, err = a.Connect(); err != nil {
		return err
	}
	a.Again = func() string { return "run apply again to finish" }
	if err := a.read(ctx); err != nil {
		return err
	}
	if err := a.compareAll(ctx); err != nil {
		return err
	}
	if len(a.mistakes) == 0 { // otherwise it is not known what is not declared any more
		a.note(a.collectRemovals())
		if err := a.compareChain(ctx); err != nil {
			return err
		}
	}
	if err := a.dropSameSecrets(ctx); err != nil {
		return err
	}
	if err := a.checkRules(ctx); err != nil {
		return err
	}
	if err := a.try(ctx); err != nil {
		return err
	}
	if err := mistakes(a.mistakes); err != nil {
		return err
	}
	if err := a.show(ctx); err != nil {
		return err
	}
	if !a.dry {
		if err := a.execute(ctx); err != nil {
			return err
		}
	}
	if a.dry && len(a.changes) > 0 || len(a.left) > 0 && !a.prune {
		return ErrDrift
	}
	return nil
}

// read reads the files, and which declaration owns what.
func (a *applying) read(ctx context.Context) (err error) {
	if a.domains, err = a.Domains(ctx); err != nil {
		return err
	}
	a.declaration, err = readDeclared(a.roots, defaults{string(a.domains.Default), a.domains.TimeZones(), a.Getenv})
	if a.declaration == nil {
		return err // its mistakes are reported with those that the control plane finds
	}
	return a.readOwned(ctx)
}

// readOwned reads which declaration owns what.
func (a *applying) readOwned(ctx context.Context) error {
	a.owned = map[string]string{}
	for o, err := range a.AllOwnerships(ctx, client.ListOwnershipsRequest{Limit: 10_000}) {
		if err != nil {
			return a.Explain(err)
		}
		for _, thing := range o.Things {
			a.owned[thing] = o.Owner
		}
	}
	return nil
}

// show prints the planned changes.
func (a *applying) show(ctx context.Context) error {
	changes := a.shownChanges(ctx)
	if a.JSON {
		return a.WriteJSON(map[string]any{
			"owner": a.owner, "dry_run": a.dry, "declared": len(a.things),
			"left": append([]string{}, a.left...), "changes": changes,
		})
	}
	sign := map[string]string{creation: "+", restoration: "+", alteration: "~", removal: "-"}
	for _, c := range changes {
		line := sign[c.Action] + " " + output.Printable(c.Thing)
		switch d := c.declared; {
		case c.Action == restoration:
			line += " (from the trash)"
		case d != nil && d.title+d.formerly != "" && (d.title != "" || d.from != ""):
			line += " (" + output.Printable(cmp.Or(d.title, "formerly "+d.formerly)) + ")"
		}
		for _, f := range c.Fields {
			line += "\n    " + f.String()
		}
		if _, err := fmt.Fprintln(a.Stdout, line); err != nil {
			return err
		}
	}
	a.Say("%s declared: %d to create, %d to change, %d no longer declared", output.Count(len(a.things), "object"), a.created, a.different, len(a.left))
	if len(a.left) > 0 && !a.prune {
		a.Say("add --prune to remove what is no longer declared")
	}
	return nil
}
