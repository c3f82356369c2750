// Package campaigns is the API of campaigns: their results, their reports, and the pages that share them.
package campaigns
