package platforms

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/wasm/visit"
)

func addCommand(c *command.Line) *cobra.Command {
	var zh, en, kind string
	var order int
	var match, packages []string
	w := &command.Waiting{}
	caution := &command.Caution{}
	cmd := &cobra.Command{
		Use: "add ID", Short: "Add a platform that links can allow or guard against", Args: usage.Args("the platform's id"),
		Long: `Add a platform that links can allow or guard against. When the command returns, every connected edge recognises it.

--match identifies the platform by tokens in the user agent, separated by +. A user agent must contain every token, except
those with a ! before them, which must not occur. If the first token has a ^ before it, the user agent must start with it.
If --match is given more than once, one match is enough. Case matters.`,
		Example: `  suodi platform add newapp --name-zh 新应用 --name-en NewApp --match NewApp/
  suodi platform add newapp --name-en NewApp --match 'NewApp/+Mobile+!NewAppLite' --match '^NewApp-iOS' --package com.example.newapp`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if zh == "" && en == "" {
				return usage.Wrong(cmd, "--name-zh or --name-en is required")
			}
			ways := make([]visit.Alternative, len(match))
			for i, text := range match {
				ways[i] = parseAlternative(text)
			}
			s, err := c.Connect()
			if err != nil {
				return err
			}
			existing, etag, err := s.ReadWhole(cmd.Context(), platformPath(args[0]), platformShown...)
			switch {
			case err != nil && !errors.Is(err, client.ErrNotFound):
				return s.Explain(err)
			case err == nil && existing["retired"] != true:
				return fmt.Errorf("the platform %s already exists; change it with `suodi apply`, or run `suodi platform retire %s` first", args[0], args[0])
			}
			return putPlatform(
				cmd.Context(),
				c,
				caution,
				args[0],
				client.Call{Change: w.Change(), IfMatch: etag, Body: map[string]any{
					"zh": cmp.Or(
						zh,
						en,
					),
					"en":       cmp.Or(en, zh),
					"kind":     kind,
					"order":    order,
					"match":    ways,
					"packages": usage.Words(packages),
				}},
			)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&zh, "name-zh", "", "`name` in Chinese; default: the English one")
	flags.StringVar(&en, "name-en", "", "`name` in English; default: the Chinese one")
	flags.StringVar(&kind, "kind", string(visit.App), "`kind` of platform: app, os, form, general or crawler")
	flags.IntVar(&order, "order", 0, "priority `number` among matching platforms of the same kind: the lowest wins")
	flags.StringArrayVar(&match, "match", nil, "`TOKEN[+TOKEN]` in the platform's user agents; can be repeated")
	flags.StringSliceVar(&packages, "package", nil, "`names` of the platform's Android packages, separated by commas")
	w.Register(cmd)
	caution.Register(cmd, "the platform's `id`")
	for _, name := range []string{"name-zh", "name-en", "order", "match", "package"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	usage.Complete(cmd, "kind", cobra.FixedCompletions([]string{"app", "os", "form", "general", "crawler"}, cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

// parseAlternative parses TOKEN+TOKEN, with ^ before a prefix and ! before tokens
// that must not occur.
func parseAlternative(text string) (alternative visit.Alternative) {
	text, begins := strings.CutPrefix(text, "^")
	for i, token := range strings.Split(text, "+") {
		if not, found := strings.CutPrefix(token, "!"); found {
			alternative.None = append(alternative.None, not)
		} else if i == 0 && begins {
			alternative.Prefix = token
		} else {
			alternative.All = append(alternative.All, token)
		}
	}
	return alternative
}

func retireCommand(c *command.Line) *cobra.Command {
	w := &command.Waiting{}
	caution := &command.Caution{}
	cmd := &cobra.Command{
		Use: "retire ID", Short: "Retire a platform", Args: usage.Args("the platform's id"),
		Long:              "Retire a platform: it no longer matches any visitor, and links can no longer use it. Its number stays reserved, and `suodi platform add` restores it.",
		ValidArgsFunction: c.CompletePlatforms,
		RunE: func(cmd *cobra.Command, args []string) error {
			s, err := c.Connect()
			if err != nil {
				return err
			}
			fields, etag, err := s.ReadWhole(cmd.Context(), platformPath(args[0]), platformShown...)
			if err != nil {
				return s.Explain(err)
			}
			fields["retired"] = true
			return putPlatform(
				cmd.Context(),
				c,
				caution,
				args[0],
				client.Call{Change: w.Change(), IfMatch: etag, Body: fields},
			)
		},
	}
	w.Register(cmd)
	caution.Register(cmd, "the platform's `id`")
	return cmd
}

// putPlatform creates or replaces a platform.
func putPlatform(ctx context.Context, c *command.Line, caution *command.Caution, id string, put client.Call) error {
	put.Method, put.Path = http.MethodPut, platformPath(id)
	var now client.Platform
	got, err := caution.Send(c, id, func(guard command.Guard) (*client.Response, error) {
		put.Query = guard.AddTo(nil)
		return c.Do(ctx, put, &now)
	})
	if err != nil {
		return err
	}
	c.TellBehind(got)
	switch {
	case c.JSON:
		return c.WriteAnswer(got)
	case now.Retired:
		c.Say("retired platform %s", now.ID)
	default:
		c.Say("added platform %s; `suodi link create URL --guard %s` creates a link with this guard", now.ID, now.ID)
	}
	return nil
}

func platformPath(id string) string { return "/v1/platforms/" + url.PathEscape(id) }

// platformShown are the read-only fields of a platform.
var platformShown = []string{"id", "number", "revision"}
