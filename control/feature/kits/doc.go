// Package kits is the API of templates that make many things at once. Below it, kit reads, fills in and writes their
// files, and kituse fits a kit to what exists already, and undoes its use.
package kits
