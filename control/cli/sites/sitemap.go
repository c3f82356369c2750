package sites

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

func sitemapCommand(c *command.Line) *cobra.Command {
	cmd := &cobra.Command{
		Use: "sitemap HOST (FILE... | --delete)", Short: "Hand in the sitemap of the new pages, for suggestions",
		Long: "Hand in the sitemap of the site as it is after the move, in place of the earlier one. FILE is a file, a URL or -: XML, an index, or an address on each line, gzipped or not. The sitemaps that an index names are read from its folder, or else downloaded from HOST.",
		Args: func(cmd *cobra.Command, args []string) error {
			return usage.Args("HOST")(cmd, args[:min(len(args), 1)])
		},
	}
	deletes := cmd.Flags().Bool("delete", false, "delete the sitemap that was handed in")
	return onSite(c, cmd, func(site link.Domain, files []string) error {
		if *deletes == (len(files) > 0) {
			return usage.Wrong(cmd, "give a FILE, or else --delete")
		}
		if !*deletes {
			return putSitemap(cmd, c, site, files)
		}
		_, err := command.Send(
			cmd.Context(),
			c,
			(*client.Client).DeleteSitemap,
			client.DeleteSitemapRequest{Domain: site},
		)
		return err
	})
}

func putSitemap(cmd *cobra.Command, c *command.Line, site link.Domain, files []string) error {
	selection, err := (&addressReader{line: c, site: site}).readAll(cmd.Context(), files)
	if err != nil {
		return err
	}
	var body bytes.Buffer
	packer := gzip.NewWriter(&body)
	_, err = io.WriteString(packer, strings.Join(selection.Targets, "\n"))
	if err := errors.Join(err, packer.Close()); err != nil {
		return err
	}
	request := client.PutSitemapRequest{Domain: site}
	request.Body = client.Content{Reader: bytes.NewReader(body.Bytes()), Type: "application/octet-stream"}
	stored, _, err := command.Ask(cmd.Context(), c, (*client.Client).PutSitemap, request)
	if err != nil {
		return err
	}
	stored.Skipped += selection.Skipped
	stored.Host = selection.Host
	if c.JSON {
		return c.WriteJSON(stored)
	}
	line := output.Count(stored.Pages, "page") + " stored."
	if stored.Skipped > 0 {
		line += " " + output.Grouped(stored.Skipped) + " left out: on other hosts, with a query, or invalid."
	}
	return writeLines(c, []string{line})
}
