package guest_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/imports/wasi_snapshot_preview1"

	"suodi/wasm/abi"
	"suodi/wasm/guest"
	"suodi/wasm/meter"
)

// toolchain returns the environment variables for a language's compiler.
func toolchain(t testing.TB, language guest.Language) []string {
	t.Helper()
	env, err := guest.Toolchain(t.Context(), language)
	if err != nil {
		t.Fatal(err)
	}
	if language == guest.AssemblyScript {
		asc, err := filepath.Abs("testdata/asc")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat("assemblyscript/node_modules/.bin/asc"); err != nil {
			t.Fatal("the AssemblyScript compiler is missing: make deps installs it")
		}
		env = append(env, "ASC="+asc)
	}
	return env
}

// build makes the project in a folder.
func build(t testing.TB, dir string, language guest.Language) []byte {
	t.Helper()
	var output bytes.Buffer
	module, err := guest.Build(t.Context(), dir, toolchain(t, language), &output)
	if err != nil {
		t.Fatalf("%v\n%s", err, output.Bytes())
	}
	return module
}

// built builds and compiles each example once: a program in Go takes seconds.
var built struct {
	sync.Mutex
	modules map[string][]byte
	cache   wazero.CompilationCache
	runtime wazero.Runtime // never closed, and so the cache keeps what it compiled
}

func example(t testing.TB, name string) *instance {
	t.Helper()
	built.Lock()
	defer built.Unlock()
	if built.modules == nil {
		built.modules, built.cache = map[string][]byte{}, wazero.NewCompilationCache()
		built.runtime = wazero.NewRuntimeWithConfig(context.Background(), compiled())
	}
	if built.modules[name] == nil {
		for _, e := range guest.Examples() {
			if e.Name == name {
				dir := t.TempDir()
				if err := guest.NewExample(dir, name); err != nil {
					t.Fatal(err)
				}
				built.modules[name] = build(t, dir, e.Language)
				if _, err := built.runtime.CompileModule(t.Context(), admit(t, built.modules[name]).Metered); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	return start(t, built.modules[name], compiled())
}

// compiled is for filters that run on many visits; the caller holds built.
func compiled() wazero.RuntimeConfig {
	return wazero.NewRuntimeConfigCompiler().WithCoreFeatures(api.CoreFeaturesV2).WithCompilationCache(built.cache)
}

// interpreted is for filters that run on few visits: compiling a program in Go takes
// longer than running them.
func interpreted() wazero.RuntimeConfig {
	return wazero.NewRuntimeConfigInterpreter().WithCoreFeatures(api.CoreFeaturesV2)
}

func admit(t testing.TB, module []byte) *meter.Module {
	t.Helper()
	m, err := meter.Admit(module, meter.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// instance is a filter as a host runs it: admitted, metered, called with visits and, in
// class restored, with its memory reset after each.
type instance struct {
	t      testing.TB
	m      *meter.Module
	mod    api.Module
	filter api.Function
	buffer []byte
	image  []byte // class restored: the memory before the first visit
}

func start(t testing.TB, module []byte, config wazero.RuntimeConfig) *instance {
	t.Helper()
	m := admit(t, module)
	ctx := context.Background() // a benchmark's context ends before its cleanup
	r := wazero.NewRuntimeWithConfig(ctx, config)
	t.Cleanup(func() { _ = r.Close(ctx) }) // nothing of the host's is open
	if _, err := wasi_snapshot_preview1.Instantiate(ctx, r); err != nil {
		t.Fatal(err)
	}
	mod, err := r.InstantiateWithConfig(ctx, m.Metered, wazero.NewModuleConfig().WithStartFunctions("_initialize"))
	if err != nil {
		t.Fatal(err)
	}
	in := &instance{t: t, m: m, mod: mod, filter: mod.ExportedFunction(abi.ExportFilter)}
	version, err := mod.ExportedFunction(abi.ExportVersion).Call(ctx)
	if err != nil || version[0] != abi.Version {
		t.Fatalf("%s: %v, %v", abi.ExportVersion, version, err)
	}
	address, err := mod.ExportedFunction(abi.ExportVisit).Call(ctx)
	if err != nil {
		t.Fatal(err)
	}
	memory, _ := mod.Memory().Read(0, mod.Memory().Size())
	if m.Class == abi.Restored {
		in.image = bytes.Clone(memory)
	}
	in.buffer = memory[uint32(address[0]):][:abi.BufferSize]
	return in
}

// decide runs the filter on a visit, with the params in canonical form, and returns its
// verdict and a route's URL.
func (in *instance) decide(v *abi.Visit, given string) (abi.Verdict, string, error) {
	in.t.Helper()
	params, err := abi.CanonicalParams(in.m.Manifest.Params, []byte(given))
	if err != nil {
		in.t.Fatal(err)
	}
	if in.m.Class == abi.Go { // only its memory may have moved
		address, err := in.mod.ExportedFunction(abi.ExportVisit).Call(context.Background())
		if err != nil {
			in.t.Fatal(err)
		}
		in.buffer, _ = in.mod.Memory().Read(uint32(address[0]), abi.BufferSize)
	}
	n, err := v.Encode(in.buffer, in.m.Manifest.Facts(), params)
	if err == nil && len(in.m.Manifest.Asks) > 0 {
		n, err = v.Answer(in.buffer, n, in.m.Manifest.Asked())
	}
	if err != nil {
		in.t.Fatal(err)
	}
	stack := [1]uint64{uint64(n)}
	if err := in.filter.CallWithStack(context.Background(), stack[:]); err != nil {
		return 0, "", err
	}
	verdict, url := abi.Verdict(stack[0]), ""
	if verdict.Action() == abi.Route {
		route, _ := verdict.CutAnswer()
		bytes, ok := in.mod.Memory().Read(route.Address(), route.Code())
		if !ok {
			in.t.Fatalf("a route to %d bytes at %d", verdict.Code(), verdict.Address())
		}
		url = string(bytes)
	}
	if in.image != nil {
		in.mod.Memory().Write(0, in.image)
	}
	clear(in.buffer[:n])
	return verdict, url, nil
}

// fuel returns the fuel used by the last visit.
func (in *instance) fuel() int64 {
	return in.m.Fuel - int64(in.mod.ExportedGlobal(meter.FuelGlobal).Get())
}

// spares checks that the last visit left a tenth of its fuel.
func (in *instance) spares() {
	in.t.Helper()
	if spent := in.fuel(); spent > in.m.Fuel*9/10 {
		in.t.Errorf("spent %d of %d units", spent, in.m.Fuel)
	}
}

// want runs the filter and checks its verdict, and for a route its URL.
func (in *instance) want(v *abi.Visit, params string, verdict abi.Verdict, url string) {
	in.t.Helper()
	got, to, err := in.decide(v, params)
	if verdict.Action() == abi.Route && err == nil && got.Action() == abi.Route {
		_, answer := got.CutAnswer()
		got = abi.NewRoute(0, 0).WithAnswer(answer) // without the URL's address
	}
	if err != nil || got != verdict || to != url {
		in.t.Errorf("%s code %d %q, %v; want %s code %d %q", got.Action(), got.Code(), to, err, verdict.Action(), verdict.Code(), url)
	}
}
