package api

import (
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/state"
)

// tellOfWorkers sets the header Suodi-Workers on the response to a request that waits for edges, if there are workers:
// those are not waited for.
func tellOfWorkers(ctx huma.Context, next func(huma.Context)) {
	if ctx.Query("wait") != "" {
		// If the state cannot be read, the handler reports that.
		workers, err := endpoint.Local(ctx.Context(), serviceOf(ctx.Context()).Core, state.CountWorkers)
		if err == nil && workers > 0 {
			ctx.SetHeader("Suodi-Workers", strconv.Itoa(workers))
		}
	}
	next(ctx)
}
