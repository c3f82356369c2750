// Package transfer is the API of imports, bulk edits and exports. Below it, bulk runs them as jobs, exchange reads and
// writes the files, and oldservice says which services an import may be compared with.
package transfer
