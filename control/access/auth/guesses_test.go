package auth_test

import (
	"net/netip"
	"testing"
	"time"

	"suodi/control/access/auth"
)

// However fast or slowly an address guesses, it comes down to one password a minute, and stays there.
func TestGuessesOfAnAccount(t *testing.T) {
	t.Parallel()
	guesser, owner := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
	for _, pause := range []time.Duration{10 * time.Millisecond, 600 * time.Millisecond, 2 * time.Second} {
		var accounts auth.Accounts
		now := noon
		guessFor := func(period time.Duration) (checked int) {
			for end := now.Add(period); now.Before(end); now = now.Add(pause) {
				if accounts.Try("anna", guesser, now) == 0 {
					checked++
				}
			}
			return checked
		}
		if checked := guessFor(time.Minute); checked != 20 {
			t.Errorf("every %s: %d guesses were checked in the first minute, want 20", pause, checked)
		}
		if checked := guessFor(10 * time.Minute); checked != 10 {
			t.Errorf("every %s: %d guesses were checked in the next ten minutes, want 10", pause, checked)
		}
		for range 3 {
			if wait := accounts.Try("anna", owner, now); wait != 0 {
				t.Errorf("the right password from another address waits %s", wait)
			}
			accounts.Forgive("anna", owner, now)
		}
	}
}
