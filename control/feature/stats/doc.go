// Package stats is the API of clicks: totals, series and breakdowns, recent visits, and exports. Below it, collect
// receives clicks from edges, report evaluates them, and clickhouse copies them to a warehouse.
package stats
