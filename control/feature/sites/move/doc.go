// Package move has the rules for moving a site to new paths without losing an address. It must not know HTTP servers.
//
//   - missing.go lists the paths that the origin has answered with 404, and that nothing redirects yet;
//   - index.go finds the page that is most like each, and sure.go says whether that is certain;
//   - plain.go says what a name is without its id and the marks on its letters;
//   - trend.go takes back what the site's other old paths speak against;
//   - redirect.go says what the redirects are, and how they are taken back; table.go writes them for an import;
//   - check.go follows old addresses as a visitor would, through an edge.
package move
