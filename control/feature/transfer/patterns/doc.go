// Package patterns says exactly what a redirect of Apache, nginx, Caddy, Netlify, Vercel or Firebase does, and writes
// those that links cannot represent as a rule set. It must know nothing of how files are split, of the state or of
// HTTP.
//
// Each server has a function that turns the words of one redirect into a [Rule]: tests of the decoded path, the query
// and the host in RE2 syntax, and a destination with groups of these tests. [Rule.On] settles all that depends on the
// host. [Except] takes out of it what an [Exception] has left to the site. A [Set]
// takes the rules of one domain in the order in which the old server tried them.
//
// Errors and remarks are clauses whose subject is the redirect.
package patterns
