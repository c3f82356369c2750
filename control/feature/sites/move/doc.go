// Package move has the rules for moving a site to new paths without losing an address. It must not know HTTP servers.
//
//   - missing.go lists the paths that the origin has answered with 404, and that nothing redirects yet;
//   - index.go finds the page that is most like each, and sure.go says whether that is certain;
//   - redirect.go says what the redirects are, and how they are taken back;
//   - check.go follows old addresses as a visitor would, through an edge.
package move
