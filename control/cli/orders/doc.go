// Package orders has the command order, which imports shops' tables and undoes imports. It does not interpret a
// table: it decodes the cells, hashes phone numbers, and drops the columns that the server does not read.
package orders
