// Package exchange reads and writes files of links: our own formats and those of
// other services. A Reader detects the format of a file, splits it into records
// and parses each into a link, which is not normalized yet, with a list of what
// could not be carried over. It must know nothing of the state, of HTTP or of
// what the links are used for.
//
// Files are streamed: only one record is held in memory. An invalid row is reported
// with that row; only errors that make the rest of the file unreadable end it.
//
// Only a server's redirects are read ahead, to be sorted into links and a rule set for each domain: see sorter.go.
// What the old server left alone stays so: see exception.go.
//
// # Native NDJSON
//
// One JSON object per line: a link in the form of the API, with all its fields. id and
// revision belong to the cluster: they are written but not read.
//
// # Native CSV
//
// RFC 4180 in UTF-8 with \r\n, with the header of tableColumns. Lists are joined with
// |, or written as a JSON array if a text contains one. Times are RFC 3339 in UTC.
// password is yes for a link that has one, and more has the fields without a column as
// a JSON object. Texts that a spreadsheet would run as a formula, also if it opens the
// file with another separator, get an apostrophe before the formula sign, which reading
// removes; see spreadsheet.go.
//
// # Reading
//
// A file's format is detected by its content: see detect.go for texts, table.go for
// tables, package workbook for spreadsheets, package charset for encodings. Names of
// columns are compared without case, spaces, underscores and hyphens, and looked up in
// a table of aliases; if a name has two meanings or contradicts the column's values, these
// decide, see content.go. Ambiguous values are rejected.
//
// Rows end in \n, \r\n or \r, which may be mixed.
//
// # Adding a format
//
//  1. name it in format.go, also in formats; the suffix json or csv of a name selects how files
//     are split into records;
//  2. detect it: by its keys or lines in detect.go, or by its header in detectNames;
//  3. parse its records: for objects, with a method of picked in object.go and a case in
//     parseObject; for a table, with its column names in package link's table of fields, or in
//     knowsColumn, in format.go, if no field of a link has them; for lines, with a function in
//     rule.go and a case in parseRule;
//  4. to write it, too: add a method of Writer, a case in NewWriter and its name in Written, all in
//     writer.go; list the fields that it supports in heldFields and its separator of tags in
//     tagSeparators, in omittedfield.go;
//  5. if the service keeps redirecting archived links, add it to hidesArchived in format.go;
//  6. document it in control/manual/recipes.md, the help of `suodi import`, and the console's
//     control/console/web/src/pages/import/words.ts;
//  7. run `make generate`: the API's description lists the formats.
//
// Test it with a row of the table in exchange_test.go.
package exchange
