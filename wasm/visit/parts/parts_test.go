package parts_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"suodi/wasm/visit/parts"
)

func randomText(random *rand.Rand, longest int) string {
	text := make([]byte, 1+random.IntN(longest))
	for i := range text {
		text[i] = "abAB\x00\xff"[random.IntN(6)]
	}
	return string(text)
}

func TestAgreesWithContains(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	lower := strings.NewReplacer("A", "a", "B", "b")
	for round := range 3000 {
		wanted := make([]parts.Part, 1+random.IntN(5))
		for i := range wanted {
			wanted[i] = parts.Part{Text: randomText(random, 5), Marks: 1}
		}
		fold := round%2 == 0
		automaton, err := parts.New(wanted, fold)
		if err != nil {
			t.Fatal(err)
		}
		text := randomText(random, 20)
		compared := text
		if fold {
			compared = lower.Replace(text)
		}
		want := slices.ContainsFunc(wanted, func(part parts.Part) bool { return strings.Contains(compared, part.Text) })
		if got := automaton.Any([]byte(text)); got != want {
			t.Fatalf("%+v in %q, folded %t: got %t", wanted, text, fold, got)
		}
	}
}

func TestEveryByteAndTheLimit(t *testing.T) {
	t.Parallel()
	var every []byte
	for b := range 256 {
		every = append(every, byte(b))
	}
	automaton, err := parts.New([]parts.Part{{Text: string(every), Marks: 1}}, false)
	if err != nil || !automaton.Any(every) || automaton.Any(every[1:]) {
		t.Errorf("a part with all 256 bytes is not told from its end: %v", err)
	}
	long := strings.Repeat("a", parts.MaxBytes)
	if automaton, err = parts.New(
		[]parts.Part{{Text: long, Marks: 1}},
		false,
	); err != nil ||
		!automaton.Any([]byte(long)) {
		t.Errorf("the longest part is not found: %v", err)
	}
	if _, err := parts.New([]parts.Part{{Text: long + "a"}}, false); !errors.Is(err, parts.ErrTooLong) {
		t.Errorf("a longer one: %v", err)
	}
}
