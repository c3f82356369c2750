package signin

// Hold keeps all passwords waiting until release is called.
func (p *Passwords) Hold() (release func()) {
	p.running <- struct{}{}
	return func() { <-p.running }
}
