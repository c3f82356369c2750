// Package campaigns is the API of campaigns: their results, their reports, and the pages that share them. Below it,
// evaluator works out results from the state, campaign has their form, their statistics and their words, and schedule
// decides when a report or an alarm is due.
package campaigns
