// Package links is the API of short links: one by one and in batches, their history, trash, QR codes and templates,
// and the links that guests make. Other features build on this one, so it must not know them. It reads requests and
// writes answers; package catalog checks a link's fields, and the other rules are in the packages below it:
//
//   - newlink fills a new link from its template and its creator's role, and cuts a batch into commands.
//   - linkhistory says what undoing and renaming make of a link, and who made each version.
//   - listing finds the links of a page, with their recent clicks.
//   - guest says where people who have not signed in may make links, and to what.
package links
