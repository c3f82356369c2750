// Package domains is the API of the domains of short links: their settings, files and certificates. It reads requests
// and writes answers; the rules are in the packages below it:
//
//   - domaincheck tries whether visitors can reach a domain.
//   - domainfile says which files a domain may serve, and as what.
//   - certstatus says how far a managed certificate is, and what holds it up.
package domains
