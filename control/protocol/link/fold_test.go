package link_test

import (
	"hash/crc32"
	"testing"
	"unicode"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

func TestFold(t *testing.T) {
	for slug, want := range map[link.Slug]link.Slug{
		"Hello/World-9": "hello/world-9", "ÄÖÜ": "äöü", "ΣΊΣΥΦΟΣ": "σίσυφοσ", "σίσυφος": "σίσυφοσ", "Straße": "straße", "STRAẞE": "straße",
		"ſ": "s", "K": "k", "春天": "春天", "🎉A": "🎉a", "İ": "İ", "ı": "ı", "Ǆ": "ǆ", "ǅ": "ǆ", "docs/*": "docs/*", "Ⱥ": "ⱥ",
	} {
		if got := slug.Fold(); got != want {
			t.Errorf("%q folds to %q, want %q", slug, got, want)
		}
	}
	room, slug := make([]byte, 0, 64), []byte("Hello/World")
	if n := testing.AllocsPerRun(100, func() { room = link.AppendFold(room[:0], slug) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

// Characters that differ only by case fold to the same one, and folding is
// idempotent. The checksum over all characters is frozen: keys depend on it.
func TestFoldEveryCharacter(t *testing.T) {
	sum := crc32.NewIEEE()
	for r := rune(1); r <= 0x1ffff; r++ { // no cased letters exist beyond
		if !utf8.ValidRune(r) {
			continue
		}
		folded := link.Slug(string(r)).Fold()
		if again := folded.Fold(); again != folded {
			t.Fatalf("%U folds to %q and then %q", r, folded, again)
		}
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			if link.Slug(string(other)).Fold() != folded {
				t.Fatalf("%U and %U differ", r, other)
			}
		}
		sum.Write([]byte(folded))
	}
	if got := sum.Sum32(); got != frozenFold {
		t.Errorf("folding changed: %#x, want %#x", got, frozenFold)
	}
}

const frozenFold = 0x3418ab54

func FuzzFold(f *testing.F) {
	f.Add("Hello")
	f.Add("ᾼ\u0345Σ")
	f.Fuzz(func(t *testing.T, text string) {
		slug, err := link.ParseSlug(text)
		if err != nil {
			return
		}
		folded := slug.Fold()
		if again := folded.Fold(); again != folded {
			t.Fatalf("%q folds to %q and then %q", slug, folded, again)
		}
	})
}
