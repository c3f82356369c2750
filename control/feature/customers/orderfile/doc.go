// Package orderfile is the one reader of tables of orders: those written for the API, whose columns are the fields of
// sales.Report, and those that shops export. It must know neither HTTP nor the state: package orders checks what it
// has read.
//
// It reads in three steps:
//
//  1. column.go says by their names what the columns are;
//  2. what a cell leaves open is decided from its whole column: the decimal mark (amount.go), the order of day and
//     month (date.go), and whether an amount is that of an item or of its order (group.go);
//  3. order.go turns the rows of each order into a report, or leaves all of them out with a Reason.
//
// It never guesses where a wrong guess would change a sum: Options have the answers to what a table does not say.
//
// The console and the command line first send a table's header, and then only the columns that this package has
// found a Field for, so that buyers' names and addresses stay where they are.
package orderfile
