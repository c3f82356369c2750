// Package feedsim simulates a control plane with almost no processor time: a feed.Source
// whose links change constantly, to measure the effect of changes on an edge without a
// cluster that uses the processors.
//
// Nothing is stored. Permanent links change their destination; spare links are created and
// deleted. The number c of a change determines which link it changes, and so the
// destination of every link at every revision: of ten changes, eight cycle through all
// permanent links in a pseudo-random order, and two through the spare ones.
//
// Pushes is a feed whose rules change instead.
package feedsim
