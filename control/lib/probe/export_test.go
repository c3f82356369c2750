package probe

// Address returns the address that the server listens on.
func (s *Server) Address() string { return s.listener.Addr().String() }
