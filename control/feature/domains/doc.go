// Package domains is the API of the domains of short links: their settings, files and certificates. Below it,
// domaincheck tries whether visitors can reach one.
package domains
