package links

import (
	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// TemplateCommand returns the command template.
func TemplateCommand(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("template", "Save sets of link fields under a name",
		"Save sets of link fields under a name, for `suodi link create --template NAME`. Flags override the template's fields.\n"+
			"`use`, `undo` and `export` work with template files, which create several links, groups and texts at once."))
	templates := command.Objects[client.Template]{One: "template", Many: "templates", Complete: c.CompleteTemplates}
	cmd.AddCommand(
		templates.List(c, "List the templates", func(t *client.Template) []string {
			return []string{t.Name, t.Title, output.Shorten(string(t.Fields), output.URLWidth)}
		}, "NAME", "TITLE", "FIELDS"),
		templates.Show(c, "Show a template", func(t *client.Template) [][2]string {
			return [][2]string{{"name", t.Name}, {"title", t.Title}, {"fields", string(t.Fields)}, {"updated", output.Time(t.UpdatedAt) + " by " + output.Who(t.UpdatedBy, t.UpdatedByName)}}
		}),
		setTemplateCommand(c, templates),
		templates.Delete(c, "Delete a template; links created from it stay as they are"),
	)
	cmd.AddCommand(useKitCommand(c), undoKitCommand(c), exportKitCommand(c))
	return cmd
}

func setTemplateCommand(c *command.Line, templates command.Objects[client.Template]) *cobra.Command {
	f := &linkFlags{cli: c}
	cmd := templates.Set(c, &cobra.Command{
		Use: "set NAME", Short: "Save a template, using the same flags as link create", Args: usage.Args("the template's name"),
		Long: "Save a template, using the same flags as `suodi link create`. Settings that are not given as flags stay the same.\n" +
			"Times such as +30d count from now, not from when a link is created.",
		Example: `  suodi template set poster --tag print --utm-source poster --utm-medium qr --guard wechat
  suodi link create https://example.org/ --template poster`,
	}, func(cmd *cobra.Command, _ []string, template command.Fields) (client.Change, error) {
		given, err := f.fields(cmd)
		template.Merge(map[string]any{"fields": given})
		template.Take(cmd, map[string]string{"name": "title"})
		return f.Change(), err
	}, func(t *client.Template) string { return "saved template " + t.Name })
	f.register(cmd)
	usage.GroupFlags(cmd, flagGroups())
	cmd.Flags().String("name", "", "`text` that describes the template")
	usage.Complete(cmd, "name", cobra.NoFileCompletions)
	return cmd
}
