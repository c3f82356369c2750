// Package house checks the repository's rules: which packages may import which, which tier a
// test belongs to, and that links between documents and to the manual work. It has only tests,
// in a package of their own so that little is built for them.
package house
