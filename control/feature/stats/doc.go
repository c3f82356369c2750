// Package stats is the API of clicks: totals, series and breakdowns, recent visits, and exports. Below it, collect
// receives clicks from edges, question decides which of them a request is about, report adds these up, and clickhouse
// copies them to a warehouse.
package stats
