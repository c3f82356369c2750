package meter

import (
	"suodi/wasm/abi"
)

// Module is a module that was admitted.
type Module struct {
	// Metered is the module to be run in place of the original.
	Metered []byte
	// Class says what the filter may keep between visits. It follows from the code: the
	// manifest can only choose shared over restored.
	Class abi.Class
	// Manifest is the filter's manifest; zero without one.
	Manifest    abi.Manifest
	HasManifest bool
	// Initialize says that the host must call the export "_initialize" once
	// after instantiating and before anything else.
	Initialize bool
	// Start says that instantiating runs code.
	Start bool
	// Fuel is what each call of the filter may spend. InitialFuel is what instantiation,
	// initialisation and calls of other exports may spend together.
	Fuel, InitialFuel int64
	// Claim is the fuel that the module asks for in its ClaimSection, or 0. Only Options.Compiled grants it.
	Claim int64
	// MemoryPages and MaxMemoryPages are the memory's size in pages of 64 KiB,
	// initially and at most; they differ only in class go.
	MemoryPages, MaxMemoryPages uint32
	// Grows says that the guest sees a memory that is smaller at first and grows up to
	// MemoryPages. PagesGlobal holds its size.
	Grows bool
	// Functions counts functions with code, Instructions their instructions and Checks
	// the places where fuel is charged.
	Functions, Instructions, Checks int
}

// Admit checks a filter's module and meters it. If it refuses the module, the error is an
// *Error. The module's bytes are neither changed nor kept.
func Admit(bytes []byte, options Options) (*Module, error) {
	options = options.WithDefaults()
	m, err := decode(bytes, options.Limits)
	if err != nil {
		return nil, err
	}
	out := &Module{}
	if m.manifest != nil {
		if out.Manifest, err = abi.ParseManifest(m.manifest); err != nil {
			return nil, refuseIn(sectionNames[secCustom], m.manifestAt, "%s", err)
		}
		out.HasManifest = true
	}
	if err := m.checkImports(); err != nil {
		return nil, err
	}
	if err := m.checkExports(); err != nil {
		return nil, err
	}
	plans, err := m.validate()
	if err != nil {
		return nil, err
	}
	if out.Class, err = m.class(out.Manifest.Class); err != nil {
		return nil, err
	}
	out.Grows = out.Class != abi.Go && m.effects&effectMemoryGrow != 0
	memory, err := m.memoryFor(out.Class)
	if err != nil {
		return nil, err
	}
	out.Fuel, out.InitialFuel = options.Fuel, options.InitialFuel
	out.Claim = m.claim
	if options.Compiled {
		out.Fuel = max(out.Fuel, m.claim)
	}
	if out.Class == abi.Go {
		out.Fuel, out.InitialFuel = options.GoFuel, options.GoInitialFuel
	}
	out.Metered = m.rewrite(plans, scheme{
		initial: out.InitialFuel, fuel: out.Fuel, reset: out.Class == abi.Restored, memory: &memory, grows: out.Grows,
	})
	out.describe(m, memory, plans)
	return out, nil
}

func (out *Module) describe(m *module, memory bounds, plans []plan) {
	out.MemoryPages, out.MaxMemoryPages = memory.minimum, memory.maximum
	out.Functions, out.Instructions, out.Start = len(m.bodies), m.instructions, m.start >= 0
	for _, p := range plans {
		out.Checks += len(p.cuts)
	}
	for _, e := range m.exports {
		out.Initialize = out.Initialize || e.name == exportInitialize
	}
}

// checkExports requires the exports that wasm/abi specifies.
func (m *module) checkExports() error {
	wanted := map[string]*signature{
		abi.ExportVersion: {"", i32}, abi.ExportVisit: {"", i32}, abi.ExportFilter: {i32, i64},
		abi.ExportRule: {i32, i32}, // may be missing
	}
	memory := false
	for _, e := range m.exports {
		switch e.name {
		case FuelGlobal, PagesGlobal:
			return refuseIn(sectionNames[secExport], e.offset, "the export name %q is reserved for the host", e.name)
		case abi.ExportMemory:
			if e.kind != kindMemory {
				return refuseIn(sectionNames[secExport], e.offset, "exports a %s as %q", kindNames[e.kind], e.name)
			}
			memory = true
		case exportInitialize:
			if e.kind != kindFunction || m.signatureOf(e.index) != (signature{}) {
				return refuseIn(sectionNames[secExport], e.offset, "%q must be a function without parameters or results", e.name)
			}
		}
		want := wanted[e.name]
		if want == nil {
			continue
		}
		if e.kind != kindFunction {
			return refuseIn(sectionNames[secExport], e.offset, "exports a %s as %q", kindNames[e.kind], e.name)
		}
		if got := m.signatureOf(e.index); got != *want {
			return refuseIn(sectionNames[secExport], e.offset, "%s has the type %s; the ABI requires %s", e.name, got, *want)
		}
		delete(wanted, e.name)
	}
	if !memory {
		return refuse(len(m.bytes), "does not export its memory as %q", abi.ExportMemory)
	}
	for _, name := range []string{abi.ExportVersion, abi.ExportVisit, abi.ExportFilter} {
		if wanted[name] != nil {
			return refuse(len(m.bytes), "does not export the function %q", name)
		}
	}
	return nil
}

// memoryFor returns the bounds of the metered module's memory. Outside class go its size
// is fixed at the largest it may grow to, so that the host may keep views of it.
func (m *module) memoryFor(class abi.Class) (bounds, error) {
	declared, limit := m.memories[0], uint32(m.limits.MemoryPages)
	if class == abi.Go {
		limit = uint32(m.limits.GoMemoryPages)
	}
	if declared.minimum > limit {
		return bounds{}, refuseIn(sectionNames[secMemory], len(m.bytes),
			"the memory has %d pages of 64 KiB; the limit is %d in class %s: link with a smaller --initial-memory, or make tables smaller", declared.minimum, limit, class)
	}
	b := bounds{minimum: declared.minimum, bounded: true, maximum: declared.minimum}
	if class == abi.Go || m.effects&effectMemoryGrow != 0 {
		b.maximum = limit
		if declared.bounded {
			b.maximum = min(limit, declared.maximum)
		}
	}
	if class != abi.Go {
		b.minimum = b.maximum
	}
	return b, nil
}
