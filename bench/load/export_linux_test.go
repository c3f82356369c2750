package load

// Presence is a loop's presence, for tests.
type Presence struct{ p presence }

// NewPresence returns a presence with a fake clock for the thread's processor time.
func NewPresence(clock func() int64) *Presence { return &Presence{presence{clock: clock}} }

// Look, Sleep and Idle simulate the loop, at times in nanoseconds.
func (p *Presence) Look(now int64)          { p.p.look(now) }
func (p *Presence) Sleep(from, until int64) { p.p.sleep(from, until) }
func (p *Presence) Idle(now int64)          { p.p.idle(now) }

// Undisturbed reports whether no interruption of the thread affected a visit that should have begun
// at intended and is answered now.
func (p *Presence) Undisturbed(intended, now int64) bool { return p.p.undisturbed(intended, now) }
