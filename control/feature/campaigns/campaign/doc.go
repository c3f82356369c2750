// Package campaign judges how a choice of links did: whether it reaches its goal, which page sells more, and
// what to do next; and it says so in words, for people to send to each other. It must not know how figures are
// stored.
package campaign
