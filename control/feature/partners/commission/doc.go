// Package commission calculates what partners get for the orders that they brought. It must not know HTTP.
//
// A commission is held until nobody is expected to send the goods back any more, can then be paid, and is never changed
// after that: a refund is a line of its own, with a negative amount. One that looks odd is held until a person has
// decided. Partners earn nothing from partners whom they recruit, nor for clicks or for sharing a link: platforms ban
// whole domains for that.
//
// The commission for one order is calculated in commission.go. A Ledger adds up a partner's commissions by month, and
// an Account says what a payment or a verdict changes. Amounts are in thousandths of their currency.
package commission
