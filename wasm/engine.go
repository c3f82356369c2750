package wasm

import (
	"context"
	"errors"
	"fmt"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
)

// engine says which runtime a module runs in. Modules of different trust do not share a
// runtime: code that exploits a flaw should reach only modules of its own kind.
type engine uint8

const (
	engineOwn      engine = iota // from our own rule compiler
	engineUploaded               // uploaded by users, without imports
	engineGo                     // class go, with WASI
	engineCount
)

// wazero determines its own version with the first runtime and stores it without a lock,
// so one is made before anything runs concurrently.
func init() {
	ctx := context.Background()
	_ = wazero.NewRuntimeWithConfig(ctx, wazero.NewRuntimeConfig()).Close(ctx) // nothing in it can fail
}

// engines are the host's runtimes.
type engines [engineCount]wazero.Runtime

// openEngines makes the runtimes. It panics, as wazero does, where wazero has no compiler for the architecture. Nothing
// checks that an x86 processor has SSE4.1, which compiled code may use: the manual asks for it.
func openEngines(ctx context.Context, config Config) (*engines, error) {
	limits, kind := config.Meter.Limits, wazero.NewRuntimeConfigCompiler
	if config.Interpret {
		kind = wazero.NewRuntimeConfigInterpreter
	}
	e := &engines{}
	for i := range e {
		pages := limits.MemoryPages
		if engine(i) == engineGo {
			pages = limits.GoMemoryPages
		}
		e[i] = wazero.NewRuntimeWithConfig(ctx, kind().
			WithCoreFeatures(api.CoreFeaturesV2).
			WithMemoryLimitPages(uint32(pages)))
	}
	if err := provideWASI(ctx, e[engineGo]); err != nil {
		return nil, errors.Join(fmt.Errorf("inert WASI: %w", err), e.close(ctx))
	}
	return e, nil
}

func (e *engines) close(ctx context.Context) error {
	var errs []error
	for _, r := range e {
		errs = append(errs, r.Close(ctx))
	}
	return errors.Join(errs...)
}
