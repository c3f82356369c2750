package links

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/feature/kits/kit"
)

func useKitCommand(c *command.Line) *cobra.Command {
	var answers []string
	domain, dry := "", false
	cmd := &cobra.Command{
		Use: "use FILE|NAME", Short: "Create all links, groups and texts from a template file", Args: usage.Args("a file, or benefits, flash-sale, branches, course or neighbours"),
		Example: "  suodi template use benefits --dry-run\n  suodi template use tea.yaml --answer shop='Riverside Tea' --answer site=https://shop.example.com",
		RunE: func(cmd *cobra.Command, args []string) error {
			if !slices.Contains([]string{"", "en", "zh"}, c.Language) {
				return usage.New("--language " + c.Language + ": must be en or zh")
			}
			if c.Language == "" && strings.HasPrefix(cmp.Or(c.Getenv("LC_ALL"), c.Getenv("LC_MESSAGES"), c.Getenv("LANG")), "zh") {
				c.Language = "zh"
			}
			body := client.KitUseInput{Answers: map[string]string{}, Domain: &domain, DryRun: &dry}
			for _, answer := range answers {
				name, text, _ := strings.Cut(answer, "=")
				body.Answers[name] = text
			}
			info, err := os.Stat(args[0])
			switch {
			case errors.Is(err, os.ErrNotExist) && !strings.ContainsAny(args[0], "./"):
				body.Kit = &args[0]
			case err != nil:
				return err
			case info.Size() > kit.MaxSize:
				return fmt.Errorf("%s is %d KB, but a template file can be at most %d KB; export it with fewer pictures", args[0], info.Size()>>10, kit.MaxSize>>10)
			default:
				text, err := os.ReadFile(args[0])
				if err == nil && len(text) == 0 {
					err = fmt.Errorf("%s is empty; export the template again", args[0])
				}
				if err != nil {
					return err
				}
				body.File = new(string(text))
				for _, field := range []string{"template", "name", "title"} { // not flags of this command
					c.Labels["body."+field] = "the file's " + field
				}
			}
			made, got, err := command.Ask(cmd.Context(), c, (*client.Client).CreateKitUse, client.CreateKitUseRequest{Body: body})
			if err == nil {
				warnOfOriginals(c, body)
			}
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for _, l := range made.Links {
				rows = append(rows, []string{l.ShortURL, l.Title})
			}
			if dry {
				for _, q := range made.Kit.Questions {
					c.Say("--answer %s=…  %s", q.Name, output.Printable(strings.ReplaceAll(q.Ask, "\n", " ")))
				}
			} else {
				c.Say("created; `suodi template undo %s` deletes everything again", made.ID)
			}
			return c.Table("LINK", "TITLE").Write(rows)
		},
	}
	cmd.Flags().StringArrayVar(&answers, "answer", nil, "answer to one of the template's questions, as `key=value`; can be repeated")
	cmd.Flags().StringVar(&domain, "domain", "", "`host` for the links (default: the default domain)")
	cmd.Flags().StringVar(&c.Language, "language", "", "`language` of the templates that come with Suodi: en or zh (default: the terminal's)")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "only show the template's questions and what it would create")
	usage.Complete(cmd, "answer", cobra.NoFileCompletions)
	usage.Complete(cmd, "language", cobra.FixedCompletions([]string{"en", "zh"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "domain", c.CompleteDomains)
	return cmd
}

// warnOfOriginals names the addresses and branches of a template's maker that a use has kept.
func warnOfOriginals(c *command.Line, use client.KitUseInput) {
	if use.File == nil {
		return
	}
	used, err := kit.Read([]byte(*use.File))
	if err != nil { // The control plane has read it, and may be newer.
		return
	}
	for _, q := range used.Questions {
		if q.KeepsOriginal(use.Answers) {
			c.Say("warning: kept the template's own %s; to replace it, add --answer %s=…",
				output.Printable(q.Example), q.Name)
		}
	}
}

func undoKitCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "undo ID", Short: "Delete what `template use` created, unless it has been changed since", Args: usage.Args("the id that `suodi template use` printed"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			undone, got, err := command.Ask(cmd.Context(), c, (*client.Client).DeleteKitUse, client.DeleteKitUseRequest{Name: args[0]})
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			for _, left := range undone.Left {
				c.Say("%s was kept because it has been changed since", output.Printable(left))
			}
			return nil
		},
	}
}

func exportKitCommand(c *command.Line) *cobra.Command {
	body := client.PackKitInput{Title: new("")}
	var asks []string
	cmd := &cobra.Command{
		Use: "export NAME", Short: "Write a template file from the links with the tag NAME, or from those given with --link", Args: usage.Args("the template's name"), ValidArgsFunction: cobra.NoFileCompletions,
		Long:    "Write a template file from the links with the tag NAME, or from those given with --link.\nPictures are included. Group codes, passwords, notes and past dates are left out.\nWhoever uses it is asked for every address, and for the branches of live codes.",
		Example: "  suodi template export tea --link go.example.com/tea --ask 'What is your shop called?=Riverside Tea' > tea.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			body.Name = args[0]
			for _, ask := range asks {
				question, text, _ := strings.Cut(ask, "=")
				body.Questions = append(body.Questions, client.Question{Ask: question, Example: text})
			}
			if len(body.Links) == 0 {
				tagged, _, err := command.Ask(cmd.Context(), c, (*client.Client).ListLinks, client.ListLinksRequest{Tag: args[0], Limit: 100})
				if err != nil {
					return err
				}
				for _, l := range tagged.Links {
					body.Links = append(body.Links, string(l.Domain)+"/"+string(l.Slug))
				}
			}
			packed, _, err := command.Ask(cmd.Context(), c, (*client.Client).ExportKit, client.ExportKitRequest{Body: body})
			if err == nil {
				if n := strings.Count(packed.File, "data:image/"); n > 0 {
					c.Say("the file contains %d pictures and is %d KB in size", n, (len(packed.File)+1023)>>10)
				}
				sayWhatTravels(c, packed)
				_, err = fmt.Fprint(c.Stdout, packed.File)
			}
			return err
		},
	}
	cmd.Flags().StringVar(body.Title, "title", "", "`text` to show as its title")
	cmd.Flags().StringArrayVar(&body.Links, "link", nil, "include this `link`; can be repeated")
	cmd.Flags().StringArrayVar(&body.Campaigns, "campaign", nil, "include this `campaign`; can be repeated")
	cmd.Flags().StringArrayVar(&asks, "ask", nil, "`question=text` to ask whoever uses the template; their answer replaces your text; can be repeated")
	for _, name := range []string{"title", "link", "campaign", "ask"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	return cmd
}

// sayWhatTravels says what a template asks for, and what it leaves out.
func sayWhatTravels(c *command.Line, packed *client.PackedKit) {
	for _, q := range packed.Questions {
		c.Say("asks: %s", output.Printable(strings.TrimSpace(q.Ask+" "+q.Example)))
	}
	for _, one := range packed.LeftOut {
		what := strings.TrimSpace(strings.ReplaceAll(one.What, "_", " ") + " " + one.Name)
		c.Say("left out of %s: %s", output.Printable(one.Of), output.Printable(what))
	}
}
