package move_test

import (
	"bytes"
	"encoding/csv"
	"strings"
	"testing"

	"suodi/control/feature/sites/move"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// Visitors choose the paths. No spreadsheet runs or converts them, and an import gets them back.
func TestTableIsImportedAgain(t *testing.T) {
	t.Parallel()
	var paths []move.Missing
	for _, path := range []string{
		"/=1+1", "/@SUM(A1)", "/a;-2", "/007", "/2-3", "/'007", `/a,"b"`, "/tours/", "/?p=12", "/茶", "/%D6%D0",
		"/shop.example/tea",
	} {
		paths = append(paths, move.Missing{
			MissingPath: &feedpb.MissingPath{Path: path, People: 5},
			Suggestion:  move.Suggestion{Page: "/new", Reason: move.Alike},
		})
	}
	var file bytes.Buffer
	if err := move.WriteTable(&file, "shop.example", paths); err != nil {
		t.Fatal(err)
	}
	cells, err := csv.NewReader(bytes.NewReader(file.Bytes())).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range cells[1:] {
		if slug := row[1]; strings.ContainsAny(slug[:1], "=@+-0123456789") || strings.Contains(slug, ";-") {
			t.Errorf("a spreadsheet would change %s", slug)
		}
	}
	reader, err := exchange.NewReader(&file, exchange.Options{IsSite: func(link.Domain) bool { return true }})
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		want, _ := move.NewRedirect("shop.example", path.GetPath(), path.Page, false)
		row, err := reader.Read()
		got := row.Link
		if err != nil || len(row.Lost) > 0 || got.Slug != want.Slug || got.URL != want.URL ||
			got.Status != want.Status || got.Forward != want.Forward || got.IfMissing != want.IfMissing ||
			got.ImportedClicks != 0 {
			t.Errorf("%s is read as %+v, error %v", path.GetPath(), row, err)
		}
	}
}
