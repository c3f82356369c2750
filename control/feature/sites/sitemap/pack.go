package sitemap

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/klauspost/compress/flate"

	"suodi/control/protocol/sitepath"
)

// partBytes is how many bytes of paths are packed together. With MaxBytes, it bounds the number of parts.
const partBytes = 400 << 10

func sortedOnce(texts []string) []string {
	slices.Sort(texts)
	return slices.Compact(texts)
}

// Pages returns the paths that visitors can be sent to, and how many targets have none: see sitepath.PageOf.
func Pages(targets []string) (pages []string, skipped int) {
	for _, target := range targets {
		if page := sitepath.PageOf(target); page != "" {
			pages = append(pages, page)
		} else {
			skipped++
		}
	}
	return sortedOnce(pages), skipped
}

// Pack returns paths in parts for storing. Each is DEFLATE of paths that end in a line feed. Changing that breaks
// compatibility.
func Pack(paths []string) (parts [][]byte, err error) {
	for len(paths) > 0 {
		var text []byte
		for len(paths) > 0 && len(text) < partBytes {
			text = append(append(text, paths[0]...), '\n')
			paths = paths[1:]
		}
		var packed bytes.Buffer
		packer, err := flate.NewWriter(&packed, flate.DefaultCompression)
		if err != nil {
			return nil, err
		}
		_, err = packer.Write(text)
		if err := errors.Join(err, packer.Close()); err != nil {
			return nil, err
		}
		parts = append(parts, packed.Bytes())
	}
	return parts, nil
}

// Unpack returns the paths in a part.
func Unpack(part []byte) ([]string, error) {
	text, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(part)), 2*partBytes))
	if err != nil {
		return nil, fmt.Errorf("unpack a part of the sitemap: %w", err)
	}
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n"), nil
}
