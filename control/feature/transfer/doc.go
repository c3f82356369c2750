// Package transfer is the API of imports, bulk edits and exports. Below it, bulk runs them as jobs, and exchange reads
// and writes the files.
package transfer
