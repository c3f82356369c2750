// Package sites is the API for moving a site, which is a domain with an origin, to new paths. It reads requests and
// writes answers; the rules are in the packages below it:
//
//   - move lists missing paths, suggests pages for them, and checks old addresses.
//   - sitemap reads sitemaps.
package sites
