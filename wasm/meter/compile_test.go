package meter_test

import (
	"context"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tetratelabs/wazero"

	"suodi/wasm/meter"
)

// processorTime is this process's CPU time, which other programs on the machine hardly
// affect.
func processorTime(t *testing.T) time.Duration {
	t.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		t.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// TestBudgetCompileTime compiles functions of the shapes that are slowest for wazero's
// compiler, as large as Limits.Work admits. Each is compared with a function of ordinary
// code, compiled in the same run.
func TestBudgetCompileTime(t *testing.T) {
	const work = 50_000_000 // a sixtieth of the limit
	limits := meter.Limits{Work: work}
	local := func(op byte, i int) []byte { return join([]byte{op}, unsigned(uint64(i))) }
	loops := func(locals, nested int) func(n int) []byte {
		return func(n int) []byte {
			var code []byte
			for i := range locals {
				code = join(code, []byte{0x20, 0}, local(0x21, 3+i))
			}
			for i := range n {
				code = append(code, repeat(nested, 0x03, 0x40)...)
				for j := range nested {
					l := 3 + (i*nested+j)%locals
					code = join(code, local(0x20, l), []byte{0x0d, byte(j), 0x20, 0}, local(0x21, l))
				}
				code = append(code, repeat(nested, 0x0b)...)
			}
			return append(code, pass...)
		}
	}
	compile := func(t *testing.T, module []byte) time.Duration {
		r := wazero.NewRuntimeWithConfig(t.Context(), wazero.NewRuntimeConfigCompiler())
		defer func() { _ = r.Close(context.Background()) }()
		before := processorTime(t)
		if _, err := r.CompileModule(t.Context(), module); err != nil {
			t.Fatal(err)
		}
		return processorTime(t) - before
	}
	adds := filter(append(repeat(20_000, 0x20, 0, 0x20, 0, 0x6a, 0x21, 0), pass...)).encode()
	ordinary := min(compile(t, adds), compile(t, adds), compile(t, adds))
	for _, shape := range []struct {
		name   string
		locals int
		code   func(n int) []byte
	}{
		{"ifs", 0, func(n int) []byte { return append(repeat(n, 0x20, 0, 0x04, 0x40, 0x0b), pass...) }},
		{"nested ifs", 0, func(n int) []byte {
			return join(repeat(n, 0x20, 0, 0x04, 0x40), repeat(n, 0x20, 0, 0x21, 0, 0x0b), pass)
		}},
		{"fills", 0, func(n int) []byte { return append(repeat(n, 0x20, 0, 0x20, 0, 0x20, 0, 0xfc, 11, 0), pass...) }},
		{"branch table", 0, func(n int) []byte {
			return join([]byte{0x02, 0x40, 0x20, 0, 0x0e}, unsigned(uint64(n)), make([]byte, n+1), []byte{0x0b}, pass)
		}},
		{"loops, few locals", 4, loops(4, 1)},
		{"loops, many locals", 500, loops(500, 1)},
		{"loops in loops", 100, loops(100, 32)},
	} {
		t.Run(shape.name, func(t *testing.T) {
			var last *meter.Module
			size := 0
			for n := 1; ; n += n/4 + 1 {
				p := filter(shape.code(n))
				p.functions[filterAt].locals += strings.Repeat(i32, shape.locals)
				m, err := meter.Admit(p.encode(), meter.Options{Limits: limits})
				if err != nil {
					t.Log(n, err)
					break
				}
				last, size = m, len(p.encode())
			}
			if last == nil {
				t.Fatal("no size is admitted")
			}
			took := min(compile(t, last.Metered), compile(t, last.Metered))
			t.Logf("%d bytes took %v, 20,000 additions %v", size, took, ordinary)
			if took > 100*ordinary {
				t.Errorf("compiling takes %v, %d times as long as 20,000 additions", took, took/ordinary)
			}
		})
	}
}

// A long function takes gigabytes to compile. Uploads are refused; modules that are stored stay usable.
func TestWeight(t *testing.T) {
	t.Parallel()
	upload := meter.Options{Limits: meter.Limits{Weight: meter.UploadWeight}}
	for _, test := range []struct {
		name    string
		code    []byte
		refused bool
	}{
		{"many simple instructions", repeat(390_000, 0x67), false},
		{"too many of them", repeat(410_000, 0x67), true},
		{"too many loads", repeat(41_000, 0x28, 0, 0), true},
	} {
		module := filter(join([]byte{0x20, 0}, test.code, []byte{0xad})).encode()
		_, err := meter.Admit(module, upload)
		if refused := err != nil && strings.Contains(err.Error(), "split the largest function"); refused != test.refused {
			t.Errorf("%s: %v", test.name, err)
		}
		if _, err := meter.Admit(module, meter.Options{}); err != nil {
			t.Errorf("%s, stored: %v", test.name, err)
		}
	}
}
