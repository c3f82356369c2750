package catalog

import (
	"context"

	"suodi/control/protocol/link"
)

// Patch applies a patch to a link. The result still has to be checked: see Normalize.
func (c *Checker) Patch(ctx context.Context, l *link.Link, p *LinkPatch) error {
	if err := p.apply(l); err != nil {
		return err
	}
	if err := c.setTimes(l, p.times(l)); err != nil {
		return err
	}
	if p.Password.Given {
		hashed, err := c.passwords.hash(ctx, p.Password.Value)
		if err != nil {
			return err
		}
		l.PasswordHash = hashed
	}
	if p.State.Given {
		return l.State.UnmarshalText([]byte(p.State.Value))
	}
	return nil
}
