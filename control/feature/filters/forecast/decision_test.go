package forecast_test

import (
	"os"
	"runtime"
	"testing"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// The module has 4 MiB of memory, fails for crawlers, and allows everybody else.
func TestBudgetFailuresDoNotEachCostAnInstance(t *testing.T) {
	module, err := os.ReadFile("../../../../wasm/testdata/hostile/visit-large-fill-loop.wasm")
	if err != nil {
		t.Fatal(err)
	}
	var requests []*model.Request
	for range 500 {
		for _, agent := range []string{"Googlebot/2.1", visit.Ordinary} {
			requests = append(requests, (&forecast.Description{UserAgent: agent, Slug: "a"}).ToRequest())
		}
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	filter := wasm.Binding{Name: "hostile", Module: module}
	decisions, err := forecast.Decide(t.Context(), model.Alone(visit.Shipped()), filter, requests)
	runtime.ReadMemStats(&after)
	if err != nil || len(decisions) != len(requests) {
		t.Fatalf("%d decisions: %v", len(decisions), err)
	}
	for i, decision := range decisions {
		if isCrawler := i%2 == 0; decision.Failed != isCrawler || !isCrawler && decision.Action != abi.Allow {
			t.Fatalf("visit %d: %+v", i, decision)
		}
	}
	if instances := (after.TotalAlloc - before.TotalAlloc) >> 22; instances > 100 {
		t.Errorf("the memory of %d instances was allocated", instances)
	}
}
