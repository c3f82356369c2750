package workers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/worker"
)

const (
	defaultName   = "suodi-edge"
	defaultListen = "127.0.0.1:8787"
)

var workerName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,62}$`)

// builder is one run of the command build.
type builder struct {
	*command.Line
	to, modulePath string
	replaceToken   bool
	// deployment begins as what the flags say, and is completed from the folder and the cluster.
	deployment
}

// built is what build prints with --json.
type built struct {
	deployment
	Folder   string `json:"folder"`
	NewToken bool   `json:"new_token"`
}

func buildCommand(c *command.Line) *cobra.Command {
	b := &builder{Line: c}
	cmd := &cobra.Command{
		Use: "build --to FOLDER", Short: "Write a worker into a folder, ready to deploy, and make its token",
		Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Write all that a runtime needs into a folder: the module, its shell, the worker's token,
and configurations for Cloudflare Workers, workerd and Node.

To upgrade a worker or change it, build into the same folder again. It keeps its token,
the settings that you changed in wrangler.toml, and whatever you give no flag for.`,
		Example: "  suodi worker build --to worker\n" +
			"  suodi worker build --to worker --domain go.example.com --edge https://edge.example.com",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if b.to == "" {
				return usage.Wrong(cmd, "name the folder to write with --to")
			}
			if b.Name != "" && !workerName.MatchString(b.Name) {
				return usage.Wrong(cmd, "--name must be up to 63 lower-case letters, digits and -, starting with a letter")
			}
			return b.run(cmd.Context())
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&b.to, "to", "", "`folder` to write")
	flags.StringVar(&b.Name, "name", "", "the worker's `name`, here and at Cloudflare (default "+defaultName+")")
	flags.StringArrayVar(&b.Domains, "domain", nil,
		"a `domain` that it serves; may be repeated (default: all that there are now)")
	flags.StringArrayVar(&b.Edges, "edge", nil,
		"`URL` at which it reaches one of your edges; may be repeated (default: that of suodi dev)")
	flags.StringVar(&b.modulePath, "module", "", "the module's `file` (default: the "+moduleFile+" of this program)")
	flags.StringVar(&b.Listen, "listen", "", "`address` at which workerd and Node serve (default "+defaultListen+")")
	flags.BoolVar(&b.replaceToken, "replace-token", false,
		"give an existing worker a new token; the old one stops working at once")
	for _, name := range []string{"name", "domain", "edge", "listen"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	_ = cmd.MarkFlagDirname("to") // fails only for a flag that is not there
	return cmd
}

func (b *builder) run(ctx context.Context) error {
	m, err := readModule(b.modulePath)
	if err != nil {
		return err
	}
	f, err := readFolder(b.to, m)
	if err != nil {
		return err
	}
	if err := b.checkAddresses(f.settings); err != nil {
		return err
	}
	s, err := b.Connect()
	if err != nil {
		return err
	}
	list, _, err := s.ListWorkers(ctx)
	if err != nil {
		return s.Explain(err)
	}
	existing, err := b.identify(list.Workers, f.token)
	if err != nil {
		return err
	}
	if err := b.complete(ctx, s, existing); err != nil {
		return err
	}
	if err := f.writeProgram(m); err != nil {
		return err
	}
	token, err := b.register(ctx, s, existing, f.token)
	if err != nil {
		return s.Explain(err)
	}
	keepsEdits, err := f.writeDeployment(m, &b.deployment, token)
	if err != nil {
		return fmt.Errorf("worker %s exists, but its folder is incomplete; build it again: %w", b.Name, err)
	}
	if keepsEdits {
		b.Say("kept your changes to %s; check that its routes match the worker's domains", wranglerFile)
	}
	tellOldEdges(b.Line, list.OldEdges)
	return b.report(token != f.token)
}

// checkAddresses checks those of the flags, or else those of an earlier build.
func (b *builder) checkAddresses(earlier settings) error {
	if len(b.Edges) == 0 {
		b.Edges = earlier.Edges
	}
	for i, text := range b.Edges {
		edge, err := parseEdge(text)
		if err != nil {
			return err
		}
		b.Edges[i] = edge
	}
	b.Listen = cmp.Or(b.Listen, earlier.Listen, defaultListen)
	return checkListen(b.Listen)
}

// identify settles the worker's name, given the folder's token. It returns the worker if that exists already.
func (b *builder) identify(workers []client.Worker, token string) (existing *client.Worker, err error) {
	id := worker.TokenID(worker.TokenHash(token))
	if i := slices.IndexFunc(workers, func(w client.Worker) bool { return w.TokenID == id }); i >= 0 {
		existing = &workers[i]
		if b.Name != "" && b.Name != existing.Name {
			return nil, fmt.Errorf("%s has the token of worker %s; leave --name out, or choose another folder",
				b.to, existing.Name)
		}
		b.Name = existing.Name
		return existing, nil
	}
	b.Name = cmp.Or(b.Name, defaultName)
	i := slices.IndexFunc(workers, func(w client.Worker) bool { return w.Name == b.Name })
	switch {
	case i < 0:
		return nil, nil
	case b.replaceToken:
		return &workers[i], nil
	}
	return nil, fmt.Errorf("there is a worker %s already, and %s does not have its token; choose another --name, "+
		"or add --replace-token, which stops that worker's token at once", b.Name, b.to)
}

// complete settles the domains and edges that no flag has named.
func (b *builder) complete(ctx context.Context, s *command.Session, existing *client.Worker) error {
	domains, err := s.Domains(ctx)
	if err != nil {
		return err
	}
	if len(b.Edges) == 0 {
		address, err := b.Addr()
		if err != nil {
			return err
		}
		edge := localEdge(domains.All)
		if edge == "" || !command.IsLoopback(address.Hostname()) {
			return usage.New("the control plane does not know where a worker can reach your edges; " +
				"name them with --edge, such as --edge https://edge.example.com")
		}
		b.Edges = []string{edge}
	}
	switch {
	case len(b.Domains) > 0:
	case existing != nil:
		b.Domains = existing.Domains
	case len(domains.All) == 0:
		return errors.New("there is no domain for a worker to serve; register one with `suodi domain set`")
	default:
		for i := range domains.All {
			b.Domains = append(b.Domains, domains.All[i].Name)
		}
		b.Say("without --domain, the worker may read all domains that there are now")
	}
	return nil
}

// register creates or changes the worker, and returns its token: the folder's, if that stays valid.
func (b *builder) register(
	ctx context.Context, s *command.Session, existing *client.Worker, folderToken string,
) (token string, err error) {
	b.Labels["body.domains"] = "--domain"
	wait := client.Change{WaitEdges: true}
	if existing == nil || b.replaceToken {
		body := client.CreateWorkerInput{Name: b.Name, Domains: b.Domains, ReplaceToken: &b.replaceToken}
		created, got, err := s.CreateWorker(ctx, client.CreateWorkerRequest{Change: wait, Body: body})
		if err != nil {
			return "", err
		}
		b.TellEdgesBehind(got)
		b.Domains = created.Worker.Domains
		return created.Token, nil
	}
	if slices.Equal(b.Domains, existing.Domains) {
		return folderToken, nil
	}
	body := client.WorkerFields{Domains: b.Domains}
	changed, got, err := s.PutWorker(ctx, client.PutWorkerRequest{Name: b.Name, Change: wait, Body: body})
	if err != nil {
		return "", err
	}
	b.TellEdgesBehind(got)
	b.Domains = changed.Domains
	return folderToken, nil
}

const nextSteps = `
In that folder, deploy it to Cloudflare:
  npx wrangler deploy
  npx wrangler secret put SUODI_TOKEN < token

Or run it at http://%s with one of these:
  npx workerd serve workerd.capnp
  node serve.mjs
`

func (b *builder) report(hasNewToken bool) error {
	if b.JSON {
		return b.WriteJSON(built{deployment: b.deployment, Folder: b.to, NewToken: hasNewToken})
	}
	token := "kept"
	if hasNewToken {
		token = "new, in the file " + tokenFile
	}
	err := b.Pairs(
		[2]string{"worker", b.Name},
		[2]string{"folder", output.Printable(b.to)},
		[2]string{"domains", strings.Join(b.Domains, " ")},
		[2]string{"edges", strings.Join(b.Edges, " ")},
		[2]string{"token", token},
	)
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintf(b.Stdout, nextSteps, b.Listen); err != nil {
		return err
	}
	if slices.ContainsFunc(b.Edges, isLocal) {
		b.Say("Cloudflare cannot reach an edge on this machine; before you deploy, build again with --edge https://…")
	}
	return nil
}
