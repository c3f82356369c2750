// Package bulk changes and copies many links at once: imports of files, edits of all links that a
// query matches, and exports. Imports and edits are jobs. The state stores the progress of a job,
// so that any node can show it and the same request can resume it; only the node that runs a job
// has further details, and the results of dry runs.
//
// Rows are proposed in batches. A row is imported at most once: a repeated command skips rows that
// the job has imported before. Concurrent changes to links are never overwritten.
//
// It must know nothing of HTTP. Its errors are Error, those of package catalog,
// state.RefusedError, and whatever the Store returns.
package bulk
