package links

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/lib/qr"
)

// QRCommand returns the command qr.
func QRCommand(c *command.Line) *cobra.Command {
	cmd := usage.Group("qr", "Read QR codes", "Read the QR codes in pictures. `suodi link qr LINK` draws a link's code.")
	cmd.AddCommand(decodeCommand(c))
	return cmd
}

// codeReply is a code in the output of `qr decode --json`.
type codeReply struct {
	Text     string   `json:"text"`
	Kind     qr.Kind  `json:"kind"`
	Level    qr.Level `json:"level"`
	ShortURL string   `json:"short_url,omitempty"`
}

func decodeCommand(c *command.Line) *cobra.Command {
	shorten := false
	cmd := &cobra.Command{
		Use: "decode FILE", Short: "Print the contents of the QR codes in a picture", Args: usage.Args("the file"),
		Long: "Print the contents of the QR codes in a picture, one per line, from top to bottom. The picture can be a PNG, JPEG, GIF or WebP file, even a " +
			"rotated or tilted photo; - reads standard input. Decoding happens on this machine; only --shorten needs a control plane.",
		Example: `  suodi qr decode poster.jpg
  suodi qr decode poster.jpg --shorten`,
		RunE: func(cmd *cobra.Command, args []string) error {
			return decodePicture(cmd.Context(), c, args[0], shorten)
		},
	}
	cmd.Flags().BoolVar(&shorten, "shorten", false, "create a link for each URL and print the short URL instead")
	return c.Remote(cmd)
}

// decodeTime is how long a picture is searched for codes: longer than in the API,
// as no other requests wait.
const decodeTime = 10 * time.Second

func decodePicture(ctx context.Context, c *command.Line, name string, shorten bool) error {
	in := c.Stdin
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return err
		}
		defer func() { _ = f.Close() }() // it is only read
		in = f
	}
	results, err := qr.Decode(ctx, in, qr.Limits{Time: decodeTime})
	if err != nil {
		return fmt.Errorf("%s: %w", output.Printable(name), err)
	}
	codes := make([]codeReply, len(results))
	for i, r := range results {
		codes[i] = codeReply{Text: r.Text, Kind: r.Kind, Level: r.Level}
		if r.Kind != qr.URL || !shorten {
			continue
		}
		body := client.NewLink{URL: r.Address, FindOrCreate: new(true)}
		made, _, err := command.Ask(ctx, c, (*client.Client).CreateLink, client.CreateLinkRequest{Body: body})
		if err != nil {
			return err
		}
		codes[i].ShortURL = made.ShortURL
	}
	if c.JSON {
		return c.WriteJSON(map[string]any{"codes": codes})
	}
	addresses := false
	for _, code := range codes {
		addresses = addresses || code.Kind == qr.URL
		if _, err := fmt.Fprintln(c.Stdout, output.Printable(cmp.Or(code.ShortURL, code.Text))); err != nil {
			return err
		}
	}
	if addresses && !shorten {
		c.Say("suodi: use --shorten to create a link for each URL")
	}
	return nil
}

// qrFlags are the flags for drawing a code.
type qrFlags struct {
	out, format, level, style, dark, light, logo string
	sources                                      []string
	size, margin, logoShare                      int
}

func drawCommand(c *command.Line) *cobra.Command {
	f := &qrFlags{}
	cmd := &cobra.Command{
		Use: "qr LINK", Short: "Draw a link's QR code in the terminal or to a file", Args: usage.Args("the link"),
		Example: `  suodi link qr hello
  suodi link qr hello -o hello.svg --style rounded --dark 1a2b6c
  suodi link qr hello -o poster-3.png --size 1200 --source poster-3 --logo logo.png
  suodi link qr hello -o posters.zip --source station --source airport --source 'shop window'`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := refuseNoMargin(cmd); err != nil {
				return err
			}
			options, err := f.options()
			if err != nil {
				return usage.Wrong(cmd, "%s", err)
			}
			return drawLink(c, cmd, args[0], f, options)
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.out, "out", "o", "", "`file` to write, ending in .png, .svg or, for several placements, .zip; default: the code is drawn in the terminal")
	flags.StringArrayVar(&f.sources, "source", nil, "`name` of the place where the code will be displayed, recorded with each click; can be repeated if the file is a .zip")
	flags.StringVar(&f.format, "format", "", "`format` of the pictures in a .zip: png or svg (default png)")
	flags.IntVar(&f.size, "size", 0, "width and height of the picture in `pixels` (default 512)")
	flags.IntVar(&f.margin, "margin", 0, "quiet zone in `modules`, at least 1 (default 4)")
	flags.StringVar(&f.level, "level", "", "error correction `level`: L, M, Q or H (default M; H with a logo)")
	flags.StringVar(&f.style, "style", "", "`shape` of the modules: square, rounded or dots (default square)")
	flags.StringVar(&f.dark, "dark", "", "colour of the modules as `rrggbb` (default black)")
	flags.StringVar(&f.light, "light", "", "colour of the background as `rrggbb` (default white)")
	flags.StringVar(&f.logo, "logo", "", "picture `file` drawn in the middle")
	flags.IntVar(&f.logoShare, "logo-share", 0, "width of the logo as a `percentage` of the code's width (default: as wide as the level allows)")
	usage.Complete(cmd, "format", cobra.FixedCompletions([]string{"png", "svg"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "level", cobra.FixedCompletions([]string{"L", "M", "Q", "H"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "style", cobra.FixedCompletions([]string{"square", "rounded", "dots"}, cobra.ShellCompDirectiveNoFileComp))
	for _, name := range []string{"source", "size", "margin", "dark", "light", "logo-share"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	return cmd
}

// refuseNoMargin refuses a 0 that was typed, as the API does: package qr would take it for the default.
func refuseNoMargin(cmd *cobra.Command) error {
	if flag := cmd.Flags().Lookup("margin"); flag.Changed && flag.Value.String() == "0" {
		return usage.Wrong(cmd, "--margin 0: use at least 1, as scanners need a quiet zone")
	}
	return nil
}

func (f *qrFlags) options() (o qr.Options, err error) {
	o = qr.Options{Size: f.size, Margin: f.margin, LogoShare: f.logoShare}
	if err := errors.Join(o.Level.UnmarshalText([]byte(f.level)), o.Style.UnmarshalText([]byte(f.style))); err != nil {
		return o, err
	}
	for _, c := range []struct {
		flag, text string
		to         *qr.Color
	}{{"--dark", f.dark, &o.Dark}, {"--light", f.light, &o.Light}} {
		if c.text == "" {
			continue
		}
		parse := qr.ParseColor
		if c.to == &o.Light {
			parse = qr.ParseLight
		}
		if *c.to, err = parse(c.text); err != nil {
			return o, fmt.Errorf("%s: %w", c.flag, err)
		}
	}
	return o, f.checkFile()
}

// checkFile checks the file's name, and the flags that depend on its extension.
func (f *qrFlags) checkFile() error {
	end := f.fileKind()
	switch {
	case f.out != "" && end != ".png" && end != ".svg" && end != ".zip":
		return fmt.Errorf("-o %s: must end in .png, .svg or .zip", f.out)
	case f.format != "" && end != ".zip":
		return errors.New("--format is only for the pictures in a .zip; other files use the format of their extension")
	case f.format != "" && f.format != "png" && f.format != "svg":
		return fmt.Errorf("--format %q: must be png or svg", f.format)
	case len(f.sources) > 1 && end != ".zip":
		return errors.New("each --source gets a code of its own; write them all to a .zip with -o FILE.zip")
	case len(f.sources) == 0 && end == ".zip":
		return errors.New("a .zip contains a code for each placement; name at least one with --source")
	}
	return nil
}

// fileKind returns the file's extension in lower case.
func (f *qrFlags) fileKind() string { return strings.ToLower(filepath.Ext(f.out)) }

// drawLink fetches the link's short URL and draws its code.
func drawLink(c *command.Line, cmd *cobra.Command, name string, f *qrFlags, options qr.Options) error {
	if f.logo != "" {
		picture, err := os.Open(f.logo)
		if err != nil {
			return err
		}
		options.Logo, err = qr.ReadPicture(picture, qr.Limits{})
		_ = picture.Close() // it is only read
		if err != nil {
			return fmt.Errorf("%s: %w", output.Printable(f.logo), err)
		}
	}
	s, key, err := c.FindLink(cmd.Context(), name)
	if err != nil {
		return err
	}
	l, _, err := getLink(cmd.Context(), s.Client, key)
	if err != nil {
		return s.Explain(err)
	}
	address := l.ShortURL
	if f.fileKind() == ".zip" {
		return drawPlacements(c, cmd, address, f, options)
	}
	if len(f.sources) > 0 {
		if address, err = qr.WithPlacement(address, f.sources[0]); err != nil {
			return usage.Wrong(cmd, "--%s", err)
		}
	}
	code, err := qr.Encode(address, options)
	if err != nil {
		return usage.Wrong(cmd, "%s", err)
	}
	if f.out == "" {
		return code.Terminal(c.Stdout, c.Style(c.Stdout).On)
	}
	format := qr.PNG
	if f.fileKind() == ".svg" {
		format = qr.SVG
	}
	var b bytes.Buffer
	if err := code.Draw(&b, format); err != nil {
		return err
	}
	if err := os.WriteFile(f.out, b.Bytes(), 0o644); err != nil {
		return err
	}
	c.Say("wrote %s, which opens %s", f.out, address)
	return nil
}

// drawPlacements writes an archive with a code for each placement.
func drawPlacements(c *command.Line, cmd *cobra.Command, address string, f *qrFlags, options qr.Options) error {
	p := qr.Placements{ShortURL: address, Names: f.sources, Options: options}
	if f.format == "svg" {
		p.Format = qr.SVG
	}
	if err := p.Check(); err != nil {
		return usage.Wrong(cmd, "%s", err)
	}
	out, err := os.Create(f.out)
	if err != nil {
		return err
	}
	if err := errors.Join(p.WriteZIP(out), out.Close()); err != nil {
		return err
	}
	c.Say("wrote %s with codes for %s and a list of them in placements.csv", f.out, output.Count(len(f.sources), "placement"))
	return nil
}
