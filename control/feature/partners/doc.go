// Package partners is the API of partners, their statements and their payments. Below it, package commission
// calculates their commissions, what they are owed, and what a payment settles.
package partners
