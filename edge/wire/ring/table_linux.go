package ring

// enrol adds a connection to the loop's table, if it is not there. It keeps its
// slot until its descriptor is closed.
func (l *loop) enrol(c *Conn) {
	if c.enrolled {
		return
	}
	c.enrolled = true
	if n := len(l.free); n > 0 {
		c.slot = l.free[n-1]
		l.free = l.free[:n-1]
	} else {
		c.slot = uint32(len(l.conns))
		l.conns, l.alarms = append(l.conns, nil), append(l.alarms, never)
	}
	l.conns[c.slot] = c
	c.moved.Store(true)
	if c.listener.closed.Load() {
		l.dismiss(c)
	}
}

// forget removes a connection from the table.
func (l *loop) forget(c *Conn) {
	c.gone = true
	l.conns[c.slot], l.alarms[c.slot] = nil, never
	l.free = append(l.free, c.slot)
	if c.channel != nil && c.channel.Stage() != Established {
		c.channel.Abandon()
	}
	if c.admitted && !c.in.released {
		c.listener.service.Leave(&c.remote)
	}
	if !c.attended {
		c.listener.leave()
	}
}

// watch schedules the next check of the connection's deadlines for the earliest
// one.
func (l *loop) watch(c *Conn) {
	for {
		next := c.alarm()
		c.watched.Store(next)
		if c.alarm() >= next { // else it was moved forward by a goroutine that saw the old value of watched
			l.alarms[c.slot] = next
			l.alarm.Store(min(l.alarm.Load(), next))
			return
		}
	}
}

// checkBy makes sure that the connection's deadlines are checked by this time.
func (l *loop) checkBy(c *Conn, at int64) {
	if at < l.alarms[c.slot] {
		l.alarms[c.slot] = at
		l.alarm.Store(min(l.alarm.Load(), at))
	}
}

// sweep expires deadlines that have passed: some at a time, since it is called again at once while there are more.
func (l *loop) sweep() {
	now := l.clock.now.Load()
	if l.alarm.Load() > now {
		return
	}
	next, left := int64(never), maxBatch
	for slot, at := range l.alarms {
		if at <= now && left > 0 {
			left--
			c := l.conns[slot]
			c.expire(now)
			l.watch(c)
			l.todo = append(l.todo, c) // a closed one may have been waiting to send
			at = l.alarms[slot]
		}
		next = min(next, at)
	}
	l.alarm.Store(next)
	for _, listener := range l.listeners {
		listener.accept()
	}
}
