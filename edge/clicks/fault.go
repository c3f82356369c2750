package clicks

import (
	"fmt"
	"runtime/debug"
)

// guarded calls a function that accesses a mapped file. It returns an error if the file
// was truncated.
func guarded(do func()) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { err = asFault(recover()) }()
	do()
	return nil
}

// asFault returns an error for a panic caused by a mapped file, and re-panics for others.
func asFault(reason any) error {
	if reason == nil {
		return nil
	}
	if fault, ok := reason.(interface {
		error
		Addr() uintptr
	}); ok {
		return fmt.Errorf("clicks: mapped file: %w", fault)
	}
	panic(reason)
}
