//go:build !linux

package site

// delivery returns nothing on this system.
func (*connection) delivery() delivery { return delivery{} }
