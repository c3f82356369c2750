package move

import (
	"encoding/csv"
	"encoding/json"
	"io"
	"strconv"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
)

// tableColumns are those of an export, which an import reads, and between them some that are only for people.
var tableColumns = []string{
	"domain", "slug", "url", "suggested_because", "requests_by_people", "requests_by_bots", "status", "tags", "more",
}

// WriteTable writes missing paths as CSV, for spreadsheets. An import makes the same links of it as accepting the
// suggestions does. A path without a suggestion has an empty url, and one that cannot be a link is left out.
func WriteTable(to io.Writer, domain link.Domain, paths []Missing) error {
	if _, err := io.WriteString(to, "\ufeff"); err != nil { // Without it Excel garbles what is not ASCII.
		return err
	}
	table := csv.NewWriter(to)
	table.UseCRLF = true
	if err := table.Write(tableColumns); err != nil {
		return err
	}
	for _, path := range paths {
		redirect, err := NewRedirect(domain, path.GetPath(), path.Page, path.GetQueried())
		if err != nil {
			continue
		}
		if err := writeRow(table, path, redirect); err != nil {
			return err
		}
	}
	table.Flush()
	return table.Error()
}

func writeRow(table *csv.Writer, path Missing, redirect Redirect) error {
	more, err := json.Marshal(struct {
		Forward   link.Forward `json:"forward,omitzero"`
		IfMissing bool         `json:"if_missing,omitempty"`
	}{redirect.Forward, redirect.IfMissing})
	if err != nil {
		return err
	}
	return table.Write([]string{
		string(redirect.Domain), exchange.EscapeText(string(redirect.Slug)), exchange.EscapeText(redirect.URL),
		string(path.Reason), strconv.FormatUint(path.GetPeople(), 10), strconv.FormatUint(path.GetBots(), 10),
		strconv.Itoa(redirect.Status), Tag, string(more),
	})
}
