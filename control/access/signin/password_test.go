package signin_test

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"

	"suodi/control/access/signin"
)

func TestPasswords(t *testing.T) {
	t.Parallel()
	p := signin.NewPasswords(signin.Memory)
	hash, err := p.Hash(t.Context(), signin.Asker{}, "Gru\u0308n ist die Hoffnung")
	if err != nil {
		t.Fatal(err)
	}
	for password, want := range map[string]bool{"Gr\u00fcn ist die Hoffnung": true, "gr\u00fcn ist die Hoffnung": false, "": false} {
		if got, err := p.Verify(t.Context(), signin.Asker{}, password, hash); err != nil || got != want {
			t.Errorf("%q: %t, %v", password, got, err)
		}
	}
	if got, err := p.Verify(t.Context(), signin.Asker{}, "", ""); err != nil || got {
		t.Errorf("somebody without a password signs in: %t, %v", got, err)
	}
}

// Whoever sends many passwords loses places in the queue to others, and strangers lose them to colleagues.
func TestFullQueue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := signin.NewPasswords(signin.Memory)
		release := p.Hold()
		const cheap = "$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHRzb21lc2FsdA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
		var asking sync.WaitGroup
		var mu sync.Mutex
		busy := map[string]int{}
		var checked []string // in this order
		ask := func(times int, by signin.Asker) {
			for range times {
				asking.Go(func() {
					_, err := p.Verify(t.Context(), by, "guess", cheap)
					mu.Lock()
					defer mu.Unlock()
					if errors.Is(err, signin.ErrBusy) {
						busy[by.ID]++
					} else if checked = append(checked, by.ID); err != nil {
						t.Error(err)
					}
				})
				synctest.Wait()
			}
		}
		ask(40, signin.Asker{ID: "flood"})
		ask(1, signin.Asker{ID: "new place"})
		ask(1, signin.Asker{ID: "Anna", Known: true})
		if want := map[string]int{"flood": 10}; !maps.Equal(busy, want) {
			t.Errorf("turned away: %v; want %v", busy, want)
		}
		for i := range 40 { // from as many addresses
			ask(1, signin.Asker{ID: strconv.Itoa(i)})
		}
		clear(busy)
		ask(1, signin.Asker{ID: "Li", Known: true})
		release()
		asking.Wait()
		if len(busy) != 1 || busy["Li"] > 0 || busy["Anna"] > 0 {
			t.Errorf("for a colleague, %v made room", busy)
		}
		if i := slices.Index(checked, "Li"); i < 0 || i > len(checked)/2 {
			t.Errorf("a colleague waits for %d strangers", i)
		}
	})
}

func TestCheck(t *testing.T) {
	t.Parallel()
	for password, ok := range map[string]bool{
		"correct horse battery": true, "密码不要太简单了好吗": true, "anna likes tea": true,
		"short": false, "1234567890": false, "qwertyuiop": false, "Password123": false, "aaaaaaaaaaaa": false, "abcdefghijkl": false, "98765432100": false,
		"annaanna123": false, "line\nbreak here": false,
	} {
		if err := signin.Check(password, "Anna", "anna@example.com"); (err == nil) != ok {
			t.Errorf("%q: %v", password, err)
		}
	}
}

// Checking a password takes part of a second of one core.
func BenchmarkVerify(b *testing.B) {
	p := signin.NewPasswords(signin.Memory)
	hash, err := p.Hash(b.Context(), signin.Asker{}, "correct horse battery")
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if ok, err := p.Verify(b.Context(), signin.Asker{}, "correct horse battery", hash); err != nil || !ok {
			b.Fatal(ok, err)
		}
	}
}
