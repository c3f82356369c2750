package domains

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

// maxDomainFile is how many bytes of a file for a domain are read: one more
// than it may have.
const maxDomainFile = 64<<10 + 1

// Command returns the command domain.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("domain", "Show, configure and check short domains",
		"Show, configure and check short domains: the hosts that short links are on. To register a domain, use `suodi domain set`."))
	cmd.AddCommand(listCommand(c), showCommand(c), setCommand(c), checkCommand(c), fileCommand(c))
	return cmd
}

func listCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the domains", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, got, err := command.Get(cmd.Context(), c, (*client.Client).ListDomains)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for _, d := range list.Domains {
				standard := ""
				if d.Default {
					standard = "default"
				}
				rows = append(rows, []string{link.Domain(d.Name).Unicode(), shownBase(d.Name, d.BaseURL), standard, d.PageName, d.TimeZone})
			}
			return c.Table("DOMAIN", "BASE URL", "", "NAME", "TIME ZONE").Write(rows)
		},
	}
}

// shownBase returns the base URL with the domain in Unicode.
func shownBase(name, base string) string {
	return strings.Replace(base, name, link.Domain(name).Unicode(), 1)
}

func showCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "show DOMAIN", Short: "Show a domain", Args: usage.Args("the domain"), ValidArgsFunction: c.CompleteDomains,
		RunE: func(cmd *cobra.Command, args []string) error {
			d, got, err := command.Ask(cmd.Context(), c, (*client.Client).GetDomain, client.GetDomainRequest{Domain: link.Domain(args[0])})
			if err != nil {
				return err
			}
			return showDomain(c, got, d, certificateOf(cmd.Context(), c, d.Name))
		},
	}
}

// certificateOf describes the state of the certificate that the cluster manages for a domain;
// empty if there is none or the token may not read it.
func certificateOf(ctx context.Context, c *command.Line, name string) string {
	if c.JSON {
		return ""
	}
	cert, _, err := command.Ask(ctx, c, (*client.Client).GetCertificate, client.GetCertificateRequest{Name: name})
	switch {
	case err != nil:
		return ""
	case cert.HeldUp != nil:
		return cert.State + ": " + output.Printable(cert.HeldUp.Detail) + "; " + cert.HeldUp.Hint
	case cert.NotAfter != nil:
		return cert.State + ", until " + output.Time(*cert.NotAfter)
	}
	return cert.State
}

func showDomain(c *command.Line, got *client.Response, d *client.Domain, certificate string) error {
	if c.JSON {
		return c.WriteAnswer(got)
	}
	yes := func(b bool, text string) string {
		if b {
			return text
		}
		return ""
	}
	number := func(n int) string { return yes(n != 0, strconv.Itoa(n)) }
	return c.Pairs(slices.Concat([][2]string{
		{"domain", link.Domain(d.Name).Unicode()},
		{"base URL", shownBase(d.Name, d.BaseURL)},
		{"default", yes(d.Default, "yes")},
	}, sitePairs(d), [][2]string{
		{"bare domain", d.RootURL},
		{"unknown links", d.NotFoundURL},
		{"ignores case", yes(d.FoldCase, "yes")},
		{"slug length", number(d.SlugLength)},
		{"reserved slugs", strings.Join(d.ReservedSlugs, ", ")},
		{"app schemes", strings.Join(d.AppSchemes, ", ")},
		{"status", number(d.DefaultStatus)},
		{"page name", d.PageName},
		{"logo colour", d.LogoColor},
		{"footer", strings.TrimSpace(d.FooterText + " " + d.FooterURL)},
		{"time zone", d.TimeZone},
		{"guest access", d.GuestURL},
		{"checks destinations", yes(d.CheckDestinations, "yes")},
		{"filters", usage.ShowBindings(d.Filters)},
		{"certificate", certificate},
	})...)
}

// domainTexts are the text flags of domain set, with their fields.
var domainTexts = []struct{ flag, field, usage string }{
	{"base-url", "base_url", "`URL` that short links on the domain start with; empty: https:// and the domain"},
	{"root-url", "root_url", "`URL` that visitors to the bare domain are redirected to; empty: they see a page"},
	{"not-found-url", "not_found_url", "`URL` that visitors to unknown links are redirected to; empty: they see a page"},
	{"origin-name", "origin_name", "`name` that the origin's certificate must have; empty: the host of --origin"},
	{"redirect-to", "redirect_to", "`URL` of a host to which every path of the domain is redirected; empty: none"},
	{"page-name", "page_name", "`name` shown on the domain's pages"},
	{"logo-color", "logo_color", "`colour` of the logo on the domain's pages, such as '#1f6feb'"},
	{"footer", "footer_text", "`text` at the bottom of every page, such as an ICP licence number"},
	{"footer-url", "footer_url", "`URL` that the footer links to"},
	{"guest-url", "guest_url", "`URL` of the console, to let anybody create and report links there without signing in; empty: nobody can"},
	{"time-zone", "time_zone", "`name` of the domain's time zone, such as Asia/Shanghai; empty: UTC"},
}

func setCommand(c *command.Line) *cobra.Command {
	w := &command.Waiting{}
	var robots string
	var reserved, schemes []string
	site := &siteFlags{}
	caution := &command.Caution{}
	cmd := &cobra.Command{
		Use: "set DOMAIN", Short: "Register a domain or change its settings", Args: usage.Args("the domain"),
		Long: "Register a domain or change its settings. Settings that are not given as flags stay the same, and an empty value removes a setting.",
		Example: `  suodi domain set go.example.com --page-name Example --footer 'ICP备12345678号' --footer-url https://beian.miit.gov.cn/
  suodi domain set go.example.com --fold-case --slug-length 6 --reserve admin,login --time-zone Asia/Shanghai
  suodi domain set go.example.com --robots-txt robots.txt
  suodi domain set shop.example.com --origin http://10.0.0.5:8080 --header 'X-Frame-Options: DENY'
  suodi domain set shop.example.com --origin http://10.0.0.5:8080 --origin http://10.0.0.6:8080 --https-only
  suodi domain set shop.example.com --origin-for /blog=http://10.0.0.7:2368
  suodi domain set www.shop.example.com --redirect-to https://shop.example.com`,
		ValidArgsFunction: c.CompleteDomains,
		RunE: func(cmd *cobra.Command, args []string) error {
			fields := map[string]any{}
			var wrong error
			cmd.Flags().Visit(func(f *pflag.Flag) {
				switch f.Name {
				case "default", "fold-case", "check-destinations":
					fields[strings.ReplaceAll(f.Name, "-", "_")] = f.Value.String() == "true"
				case "slug-length", "default-status":
					n, _ := strconv.Atoi(f.Value.String())
					fields[strings.ReplaceAll(f.Name, "-", "_")] = n
				case "app-schemes":
					fields["app_schemes"] = usage.Words(schemes)
				case "reserve":
					fields["reserved_slugs"] = usage.Words(reserved)
				case "robots-txt":
					fields["robots_txt"] = ""
					if robots != "" {
						var text []byte
						text, wrong = readFile(c, robots)
						fields["robots_txt"] = string(text)
					}
				}
				for _, t := range domainTexts {
					if t.flag == f.Name {
						fields[t.field] = f.Value.String()
					}
				}
			})
			if wrong != nil {
				return usage.Wrong(cmd, "--robots-txt: %s", wrong)
			}
			if err := site.read(c, cmd, args[0], fields); err != nil {
				return err
			}
			return setDomain(cmd.Context(), c, caution, args[0], fields, w.Change())
		},
	}
	flags := cmd.Flags()
	for _, t := range domainTexts {
		flags.String(t.flag, "", t.usage)
		c.Labels["body."+t.field] = "--" + t.flag
		usage.Complete(cmd, t.flag, cobra.NoFileCompletions)
	}
	flags.Bool("default", false, "use this domain for links that do not specify one, and for visits to unregistered hosts")
	flags.Bool("fold-case", false, "ignore case in slugs")
	flags.Bool("check-destinations", false, "check every eight hours whether destinations still exist; suodi link list --dead lists links with dead destinations")
	flags.Int("slug-length", 0, "`length` of generated slugs; 0: the default of 7")
	flags.StringSliceVar(&schemes, "app-schemes", nil, "URL `schemes` of apps that links can open, separated by commas, such as mailto,tel,weixin; visitors get a button that opens the app")
	flags.StringSliceVar(&reserved, "reserve", nil, "`slugs` that new links cannot use, separated by commas; this includes paths below them")
	flags.Int("default-status", 0, "default redirect status `code` of new links: 301, 302, 307 or 308; 0: the default of 302")
	flags.StringVar(&robots, "robots-txt", "", "`file` to serve as /robots.txt, or - for standard input; empty: the default")
	site.register(c, cmd)
	caution.Register(cmd, "the `domain`")
	w.Register(cmd)
	return cmd
}

func setDomain(
	ctx context.Context, c *command.Line, caution *command.Caution,
	name string, fields map[string]any, change client.Change,
) error {
	s, err := c.Connect()
	if err != nil {
		return err
	}
	send := func(guard command.Guard) (*client.Domain, *client.Response, error) {
		return s.ChangeDomainUnder(ctx, guard, name, fields, change)
	}
	d, got, err := command.Guarded(c, caution, name, send)
	if err != nil {
		return err
	}
	c.TellBehind(got)
	return showDomain(c, got, d, "")
}

// readFile reads a file, or standard input for "-".
func readFile(c *command.Line, path string) ([]byte, error) {
	in := c.Stdin
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer func() { _ = file.Close() }() // it was only read
		in = file
	}
	data, err := io.ReadAll(io.LimitReader(in, maxDomainFile))
	if err == nil && len(data) == maxDomainFile {
		err = fmt.Errorf("%s is larger than %d bytes", path, maxDomainFile-1)
	}
	return data, err
}

func checkCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "check DOMAIN", Short: "Check a domain's DNS, certificate and pages", Args: usage.Args("the domain"), ValidArgsFunction: c.CompleteDomains,
		Long: "Check a domain's DNS records, its certificate and the text on its pages. The command fails if visitors would notice that something is missing.",
		RunE: func(cmd *cobra.Command, args []string) error {
			checked, got, err := command.Ask(cmd.Context(), c, (*client.Client).CheckDomain, client.CheckDomainRequest{Domain: link.Domain(args[0])})
			if err != nil {
				return err
			}
			if c.JSON {
				err = c.WriteAnswer(got)
			} else {
				var rows [][]string
				for _, one := range checked.Checks {
					rows = append(rows, []string{one.Name, one.Result, one.Detail})
				}
				err = c.Table("CHECK", "RESULT", "").Write(rows)
			}
			if err == nil && !checked.OK {
				err = fmt.Errorf("%s is not ready for visitors", args[0])
			}
			return err
		},
	}
}

func fileCommand(c *command.Line) *cobra.Command {
	cmd := usage.Group("file", "Manage a domain's files for app association and site verification",
		"Upload files that apps and services look for on a domain: apple-app-site-association, .well-known/assetlinks.json, MP_verify_….txt, WW_verify_….txt, google….html.")
	put := &cobra.Command{
		Use: "put DOMAIN PATH FILE", Short: "Upload a file to a domain; - reads it from standard input", Args: usage.Args("the domain", "the path", "the file"),
		Example: "  suodi domain file put go.example.com .well-known/assetlinks.json assetlinks.json",
		RunE: func(cmd *cobra.Command, args []string) error {
			data, err := readFile(c, args[2])
			if err != nil {
				return err
			}
			_, err = command.Send(cmd.Context(), c, (*client.Client).PutDomainFile, client.PutDomainFileRequest{
				Domain: link.Domain(args[0]), Path: filePath(args[1]), Body: client.Bytes(data, ""),
			})
			return err
		},
	}
	list := &cobra.Command{
		Use: "list DOMAIN", Short: "List a domain's files", Args: usage.Args("the domain"), ValidArgsFunction: c.CompleteDomains,
		RunE: func(cmd *cobra.Command, args []string) error {
			list, got, err := command.Ask(cmd.Context(), c, (*client.Client).ListDomainFiles, client.ListDomainFilesRequest{Domain: link.Domain(args[0])})
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for _, f := range list.Files {
				rows = append(rows, []string{f.Path, f.Type, strconv.Itoa(f.Size)})
			}
			return c.Table("PATH", "TYPE", "BYTES").Write(rows)
		},
	}
	remove := &cobra.Command{
		Use: "delete DOMAIN PATH", Short: "Delete one of a domain's files", Args: usage.Args("the domain", "the path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			_, err := command.Send(cmd.Context(), c, (*client.Client).DeleteDomainFile, client.DeleteDomainFileRequest{Domain: link.Domain(args[0]), Path: filePath(args[1])})
			return err
		},
	}
	cmd.AddCommand(list, put, remove)
	return cmd
}

// filePath returns the path of a domain's file without a leading slash.
func filePath(path string) string { return strings.TrimPrefix(path, "/") }
