// Package filters is the API of what decides visits: filters with their versions and their chain, platforms, lists and
// block lists. Below it, staging has the rules that a version meets before it is put in force, rollout runs modules and
// guards canaries, risk forecasts any change, replay tries a version on a log, namedlist
// reads lists, and blocklist changes them.
package filters
