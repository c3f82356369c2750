// Package filters is the API of what decides visits: filters with their versions and their chain, platforms, lists and
// block lists. Below it, rollout compiles, forecasts and judges versions, and blocklist changes lists.
package filters
