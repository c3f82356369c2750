// Package partners is the API of partners, their statements and their payments. Below it, partner works out what they
// are owed.
package partners
