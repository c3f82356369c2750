package workbook

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
)

// Limits of an Excel workbook, most of which package excelize would hold in memory.
const (
	// maxEntries is the number of files in the archive, each of which has an entryMark.
	maxEntries = 1 << 16
	entryMark  = "PK\x01\x02"
	maxSheets  = 5000
	// maxInMemory bounds the unpacked parts that are not in temporary files, in bytes.
	maxInMemory = 32 << 20
	// maxDecoded is the number of elements of parts that are decoded as a whole, such as styles.
	maxDecoded = 600_000
	// maxRowValues bounds the texts that the cells of one row can refer to, in bytes.
	maxRowValues = 64 << 20
	// A workbook may have baseTexts shared texts, and one more for every bytesPerText of its size.
	baseTexts, bytesPerText = 1 << 20, 16
)

// unneeded are the beginnings of the names of parts that hold nothing that cells show.
var unneeded = []string{
	"customxml/", "docprops/", "xl/calcchain", "xl/chart", "xl/comments", "xl/drawings/", "xl/externallinks/",
	"xl/pivot", "xl/revisions/", "xl/tables/", "xl/threadedcomments/", "xl/worksheets/_rels/",
}

// part is a file of an Excel workbook.
type part struct {
	*zip.File
	name string // in lower case, with slashes
	counts
}

// isSheet and isShared tell the parts that package excelize can keep in temporary files.
func (p *part) isSheet() bool  { return strings.HasPrefix(p.name, "xl/worksheets/sheet") }
func (p *part) isShared() bool { return p.name == "xl/sharedstrings.xml" }

func (p *part) isNeeded() bool {
	isXML := path.Ext(p.name) == ".xml" || path.Ext(p.name) == ".rels"
	return isXML && !slices.ContainsFunc(unneeded, func(start string) bool { return strings.HasPrefix(p.name, start) })
}

// measure unpacks the part once, without keeping it.
func (p *part) measure() error {
	content, err := p.Open()
	if err != nil {
		return fmt.Errorf("is a workbook that is damaged: %w", err)
	}
	defer func() { _ = content.Close() }() // it is only read
	m := &markup{from: content}
	_, err = io.Copy(io.Discard, m)
	if err != nil && !errors.Is(err, errComplex) {
		return fmt.Errorf("is a workbook that is damaged: %w", err)
	}
	p.counts = m.counts
	return err
}

// parts are those of a workbook that are needed to read its cells.
type parts []*part

// measureParts returns the needed parts of an archive of a size in bytes, unless they exceed a limit.
func measureParts(archive *zip.Reader, size int) (parts, error) {
	var needed parts
	var unpacked uint64
	for _, file := range archive.File {
		p := &part{File: file, name: strings.ToLower(strings.ReplaceAll(file.Name, `\`, "/"))}
		if p.isNeeded() {
			needed = append(needed, p)
			unpacked += min(p.UncompressedSize64, maxUnpacked+1) // package zip holds the file to it
		}
	}
	if unpacked > maxUnpacked {
		return nil, errComplex
	}
	if _, err := needed.largestInMemory(); err != nil { // known from the sizes alone
		return nil, err
	}
	var all counts
	for _, p := range needed {
		if err := p.measure(); err != nil {
			return nil, err
		}
		if !p.isShared() && !strings.HasPrefix(p.name, "xl/worksheets/") {
			all.elements += p.elements
		}
		all.sharedTexts += p.sharedTexts
		all.mostValues = max(all.mostValues, p.mostValues)
		all.longestShared = max(all.longestShared, p.longestShared)
		tooWide := int64(all.mostValues)*all.longestShared > maxRowValues
		if tooWide || all.elements > maxDecoded || all.sharedTexts > baseTexts+size/bytesPerText {
			return nil, errComplex
		}
	}
	return needed, nil
}

// largestInMemory returns the size in bytes above which sheets and shared texts go to temporary files.
// It is as high as memory allows, because there may be no room for such files.
func (all parts) largestInMemory() (int64, error) {
	for largest := uint64(16 << 20); largest > 0; largest /= 4 {
		var size uint64
		fits := true
		for _, p := range all {
			if p.UncompressedSize64 > largest && (p.isSheet() || p.isShared()) {
				continue
			}
			size += p.UncompressedSize64
			fits = fits && (!p.isShared() || p.elements <= maxDecoded)
		}
		if fits && size <= maxInMemory {
			return int64(largest), nil
		}
	}
	return 0, errComplex
}

// pack returns an archive of the parts.
func (all parts) pack() (io.Reader, error) {
	var size uint64
	for _, p := range all {
		size += min(p.CompressedSize64, MaxSize+1) + 2*uint64(len(p.Name)+len(p.Extra)) + 128
	}
	if size > 2*MaxSize { // the parts overlap
		return nil, errComplex
	}
	packed := bytes.NewBuffer(make([]byte, 0, size+128))
	archive := zip.NewWriter(packed)
	for _, p := range all {
		if err := archive.Copy(p.File); err != nil {
			return nil, err
		}
	}
	return packed, archive.Close()
}
