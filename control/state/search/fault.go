package search

import (
	"fmt"
	"runtime/debug"
	"unsafe"
)

// guard is deferred by methods that read blocks: defer x.guard(&err)(). A disk error below the file that
// these are mapped from would end the process without saying why. Instead the method fails with an
// error that does, and the index is dropped, so that Run builds it anew.
func (x *Index) guard(err *error) (end func()) {
	before := debug.SetPanicOnFault(true)
	return func() {
		debug.SetPanicOnFault(before)
		reason := recover()
		if reason == nil {
			return
		}
		fault, is := reason.(interface{ Addr() uintptr })
		if !is {
			panic(reason)
		}
		x.updating.Lock()
		defer x.updating.Unlock()
		x.mu.Lock() // no search is using the file
		defer x.mu.Unlock()
		if within(x.kept.mapped, fault.Addr()) {
			x.blocks, x.rows, x.built = nil, 0, false
			x.kept = kept{unreadable: x.kept.mapped} // stays mapped: others may have failed there, too
		} else if !within(x.kept.unreadable, fault.Addr()) {
			panic(reason)
		}
		x.fault = fmt.Errorf("cannot read %s: check the disk that it is on", x.File)
		*err = x.fault
	}
}

func (x *Index) takeFault() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	err := x.fault
	x.fault = nil
	return err
}

// within reports whether an address is in data.
func within(data []byte, at uintptr) bool {
	begin := uintptr(unsafe.Pointer(unsafe.SliceData(data)))
	return at >= begin && at < begin+uintptr(len(data))
}
