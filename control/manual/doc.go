// Package manual is the user's manual: the Markdown pages in this folder, and a handler that serves them as HTML. It
// knows nothing of links, sessions or the API.
//
// A page has one topic, and a row in index.md. The page NAME.md is served at /manual/NAME, and its headings have the
// anchors that GitHub gives them, so the same links work in the repository and in the program. NAME.zh.md is the
// Chinese page on the same topic. Links to files outside this folder are shown as their paths.
//
// Messages and the console point to a page by that address, with the heading's anchor. A test in bench/house checks
// that all such addresses exist.
package manual
