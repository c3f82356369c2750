// Package groups is the API of chat groups: live codes and the replacing of their groups' codes, staff links, passes,
// and weeks of posts. It reads requests and writes answers; the rules are in the packages below it:
//
//   - groupcode accepts or refuses a group's code, and replaces it.
//   - livecode says which groups take visitors, closes and reopens live codes, and has the kinds of groups.
//   - care finds groups that have gone quiet, and suggests what to do.
//   - posting says which entries of a week are due in which groups, and who sees them.
//   - calendar writes a week as a calendar file.
package groups
