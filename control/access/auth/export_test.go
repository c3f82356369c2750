package auth

// Size returns how many entries a throttle holds.
func (t *Throttle) Size() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.addresses.byKey) + len(t.tokens.byKey) + len(t.passed)
}
