package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"suodi/control/client"
)

// checkRowsFile refuses to save the notes over the file that they are about.
func (m *importing) checkRowsFile() error {
	imported, importedErr := os.Stat(m.name)
	saved, savedErr := os.Stat(m.rowsFile)
	if importedErr == nil && savedErr == nil && os.SameFile(imported, saved) {
		return fmt.Errorf("--save-rows would overwrite %s, which is being imported; choose another file", m.name)
	}
	return nil
}

// saveRows writes all that the import says about rows to a file, if one was named.
func (m *importing) saveRows(ctx context.Context, job *client.ImportJob) error {
	if m.rowsFile == "" {
		return nil
	}
	rows, _, _, err := m.ListImportRows(ctx, client.ListImportRowsRequest{ID: job.ID, Format: "csv"})
	if err != nil {
		return fmt.Errorf("fetch the rows of import %s: %w", job.ID, m.Explain(err))
	}
	defer func() { _ = rows.Close() }() // It was only read.
	file, err := os.Create(m.rowsFile)
	if err == nil {
		_, err = io.Copy(file, rows)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		return fmt.Errorf("save the rows of import %s: %w", job.ID, err)
	}
	m.Say("all rows that failed or have a note are in %s", m.rowsFile)
	return nil
}
