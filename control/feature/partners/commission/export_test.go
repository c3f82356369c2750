package commission

// Len returns how many ledgers are kept.
func (l *Ledgers) Len() int { return len(l.byName) }
