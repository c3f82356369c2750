// Package groups is the API of chat groups: live codes and the replacing of their groups' codes, staff links, passes,
// and weeks of posts.
package groups
