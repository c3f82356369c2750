// Package auth implements authorization and the audit log's integrity: it creates and validates
// API tokens, defines their scopes and limits, throttles guesses, and chains the records of
// the audit log by hashes. It must know nothing of HTTP or of where tokens and records are
// stored.
//
// A generated token has the form
//
//	suodi_<26 letters and digits: 130 random bits><6: their CRC-32>
//
// in Crockford's base 32 in lower case. The prefix lets secret scanners find
// it, the checksum tells a mistyped token from a revoked one. Only its SHA-256
// is stored and looked up, so that the time of a comparison reveals nothing about
// the token. Operators may also choose the text of a token themselves; it then has
// no checksum.
package auth
