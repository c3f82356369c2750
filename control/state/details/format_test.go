package details_test

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"flag"
	"hash/crc32"
	"os"
	"path/filepath"
	"testing"

	"suodi/control/protocol/clicks"
	"suodi/control/state/details"
)

var update = flag.Bool("update", false, "rewrite the golden file")

// dayFile returns a file with some clicks of day 100.
func dayFile(t testing.TB) []byte {
	t.Helper()
	l, s := newLog(), &details.Store{Dir: t.TempDir()}
	l.visit(100, 12)
	if err := errors.Join(s.Update(l.read), s.Keep(101)); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(filepath.Join(s.Dir, clicks.Day(100).String()+".0"))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// TestGolden holds the format: the file must never change.
func TestGolden(t *testing.T) {
	t.Parallel()
	got, path := hex.Dump(dayFile(t)), filepath.Join("testdata", "day.hex")
	if *update {
		if err := errors.Join(os.MkdirAll("testdata", 0o755), os.WriteFile(path, []byte(got), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

// FuzzFile checks that files with any contents behind a right checksum end no process, and that those which can be read
// have the clicks that they list.
func FuzzFile(f *testing.F) {
	const checked = 16 // from here on
	f.Add(dayFile(f)[checked:])
	head := dayFile(f)[:checked]
	f.Fuzz(func(t *testing.T, data []byte) {
		data = append(bytes.Clone(head), data...)
		binary.LittleEndian.PutUint32(data[12:], crc32.Checksum(data[checked:], crc32.MakeTable(crc32.Castagnoli)))
		s := &details.Store{}
		if err := s.Replace(100, [][]byte{data}); err != nil {
			return
		}
		for _, q := range questions()[:6] {
			q.Lists = 1<<clicks.Country | 1<<clicks.Referrer | 1<<clicks.Slug
			answer, err := s.Ask(t.Context(), q)
			if err != nil {
				return
			}
			counted, listed := uint64(0), uint64(0)
			for _, d := range answer.Days {
				counted += d.Total().All()
			}
			if s.Each(t.Context(), q, func(*details.Click) bool { listed++; return true }) == nil && listed != counted {
				t.Fatalf("%d clicks counted, %d listed", counted, listed)
			}
		}
	})
}
