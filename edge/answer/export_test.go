package answer

// HoldTraces occupies all places for visits that are being explained, until release.
func (a *Answerer) HoldTraces() (release func()) {
	for range maxExplained {
		a.explaining <- struct{}{}
	}
	return func() {
		for range maxExplained {
			<-a.explaining
		}
	}
}

// HoldPasswords blocks the checking of passwords until release.
func (a *Answerer) HoldPasswords() (release func()) {
	a.passwords.turn <- struct{}{}
	return func() { <-a.passwords.turn }
}

// Codes exports codeCache.
type Codes = codeCache

// Picture returns the code of a text.
func (c *codeCache) Picture(text string) ([]byte, error) { return c.picture([]byte(text)) }
