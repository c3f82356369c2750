package qr_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"testing"

	"suodi/control/lib/qr"
)

// Some pictures take more memory than their colors suggest. These have 6000 × 6000 pixels, but only headers.
func TestPictureMemory(t *testing.T) {
	t.Parallel()
	chunk := func(content string) string {
		b := binary.BigEndian.AppendUint32(nil, uint32(len(content)-4))
		b = append(b, content...)
		return string(binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE([]byte(content))))
	}
	gray := "\x89PNG\r\n\x1a\n" + chunk("IHDR\x00\x00\x17\x70\x00\x00\x17\x70\x10\x00\x00\x00\x01")
	const scan = "\xff\xda\x00\x02"
	jpeg := func(components string) string {
		count := byte(len(components))
		b := []byte{0xff, 0xd8, 0xff, 0xc0, 0, 8 + 3*count, 8, 0x17, 0x70, 0x17, 0x70, count}
		for _, name := range []byte(components) {
			b = append(b, name, 0x11, 0)
		}
		return string(b) + scan
	}
	for name, test := range map[string]struct {
		picture string
		want    error
	}{
		"gray PNG":                   {gray + chunk("IDAT"), qr.ErrNotPicture},
		"gray PNG with transparency": {gray + chunk("tRNS\x00\x00") + chunk("IDAT"), qr.ErrTooLarge},
		"JPEG":                       {jpeg("123"), qr.ErrNotPicture},
		"JPEG in RGB":                {jpeg("RGB"), qr.ErrTooLarge},
		"JPEG in CMYK":               {jpeg("CMYK"), qr.ErrTooLarge},
	} {
		if _, err := qr.ReadPicture(bytes.NewReader([]byte(test.picture)), qr.Limits{}); !errors.Is(err, test.want) {
			t.Errorf("%s: got %v, want %v", name, err, test.want)
		}
	}
}
