package peer

// Pass returns an error of one node as another node receives it.
func Pass(err error) error { return fromStatus(toStatus(err), true) }
