package workbook

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

// excelSheet is a sheet of an .xlsx file.
type excelSheet struct {
	file *excelize.File
	rows *excelize.Rows
}

// openExcel opens an archive of a size in bytes.
func openExcel(archive *zip.Reader, size int) (sheet *Sheet, err error) {
	defer func() {
		if cause := recover(); cause != nil { // as in fill
			err = fmt.Errorf("is an Excel workbook that is damaged: %v", cause)
		}
	}()
	parts, err := measureParts(archive, size)
	if err != nil {
		return nil, err
	}
	inMemory, err := parts.largestInMemory()
	if err != nil {
		return nil, err
	}
	needed, err := parts.pack()
	if err != nil {
		return nil, fmt.Errorf("is an Excel workbook that cannot be read: %w", err)
	}
	file, err := excelize.OpenReader(needed, excelize.Options{UnzipSizeLimit: maxUnpacked, UnzipXMLSizeLimit: inMemory})
	if err != nil {
		return nil, fmt.Errorf("is an Excel workbook that cannot be read: %w", err)
	}
	names := file.GetSheetList()
	if len(names) == 0 {
		return nil, fmt.Errorf("is an Excel workbook without sheets")
	}
	if len(names) > maxSheets {
		return nil, errors.Join(errComplex, file.Close())
	}
	name := names[0]
	for _, other := range names {
		if visible, err := file.GetSheetVisible(other); err == nil && visible {
			name = other
			break
		}
	}
	if err := showDates(file); err != nil {
		return nil, fmt.Errorf("is an Excel workbook that cannot be read: %w", err)
	}
	rows, err := file.Rows(name)
	if err != nil {
		return nil, fmt.Errorf("is an Excel workbook that cannot be read: %w", err)
	}
	sheet = &Sheet{Name: name, Others: len(names) - 1, rows: &excelSheet{file, rows}}
	if props, err := file.GetWorkbookProps(); err == nil && props.Date1904 != nil && *props.Date1904 { // as Excel for Mac had it
		sheet.DayZero = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	return sheet, nil
}

func (s *excelSheet) next() ([]string, error) {
	if !s.rows.Next() {
		if err := s.rows.Error(); err != nil {
			return nil, err
		}
		return nil, io.EOF
	}
	return s.rows.Columns()
}

func (s *excelSheet) Close() error {
	_ = s.rows.Close() // closing the file reports errors
	return s.file.Close()
}

// showDates sets an unambiguous format for all cells with dates or times:
// 05/06/27 means different days in different countries.
func showDates(file *excelize.File) error {
	if _, err := file.GetStyle(0); err != nil || file.Styles == nil || file.Styles.CellXfs == nil {
		return nil // a workbook without styles shows no dates
	}
	formats := map[string]int{} // by pattern
	for _, pattern := range []string{"yyyy-mm-dd", "yyyy-mm-dd hh:mm:ss"} {
		id, err := file.NewStyle(&excelize.Style{CustomNumFmt: &pattern})
		if err != nil {
			return err
		}
		formats[pattern] = *file.Styles.CellXfs.Xf[id].NumFmtID
	}
	for i := range file.Styles.CellXfs.Xf {
		style, err := file.GetStyle(i)
		if err != nil {
			return err
		}
		pattern := dateShown(style)
		if pattern == "" {
			continue
		}
		id := formats[pattern]
		file.Styles.CellXfs.Xf[i].NumFmtID = &id
	}
	return nil
}

var quotedFormat = regexp.MustCompile(`"[^"]*"|\\.|\[[^\]]*\]|_.|\*.`)

// dateShown returns the pattern for a style that shows dates, "" for any other.
func dateShown(style *excelize.Style) string {
	if style.CustomNumFmt != nil {
		format := strings.ToLower(quotedFormat.ReplaceAllString(*style.CustomNumFmt, ""))
		switch {
		case !strings.ContainsAny(format, "yd年日"):
			return ""
		case strings.Contains(format, "h"):
			return "yyyy-mm-dd hh:mm:ss"
		}
		return "yyyy-mm-dd"
	}
	switch id := style.NumFmt; { // ECMA-376, part 1, 18.8.30
	case id == 22:
		return "yyyy-mm-dd hh:mm:ss"
	case id >= 14 && id <= 17, id >= 27 && id <= 31, id == 36, id >= 50 && id <= 54, id == 57, id == 58:
		return "yyyy-mm-dd"
	}
	return ""
}
