package secured

import "iter"

// maxIdleShakers is how many coroutines a loop keeps for later handshakes.
const maxIdleShakers = 256

// shaker is a coroutine that does handshakes, one after the other.
type shaker struct {
	// resume goes on with the channel's handshake until that is over or needs more bytes.
	resume func() (isOver, isRunning bool)
	// stop ends the coroutine. A handshake that waits for bytes fails.
	stop func()

	channel *channel
	err     error // of the last handshake
}

func newShaker() *shaker {
	s := &shaker{}
	s.resume, s.stop = iter.Pull(s.run)
	return s
}

func (s *shaker) run(yield func(isOver bool) bool) {
	awaitBytes := func() bool { return yield(false) }
	for {
		s.channel.transport.awaitBytes = awaitBytes
		s.err = s.channel.tls.Handshake()
		s.channel.transport.awaitBytes = nil
		s.channel = nil
		if !yield(true) {
			return
		}
	}
}

// shakers are the coroutines of a loop that have no handshake to do.
type shakers []*shaker

// take returns a coroutine for the handshake of a channel.
func (s *shakers) take(c *channel) *shaker {
	if len(*s) == 0 {
		*s = append(*s, newShaker())
	}
	last := len(*s) - 1
	taken := (*s)[last]
	(*s)[last] = nil
	*s = (*s)[:last]
	taken.channel = c
	return taken
}

// keep keeps a coroutine whose handshake is over.
func (s *shakers) keep(idle *shaker) {
	if len(*s) == maxIdleShakers {
		idle.stop()
		return
	}
	*s = append(*s, idle)
}

func (s *shakers) stop() {
	for _, idle := range *s {
		idle.stop()
	}
	*s = nil
}
