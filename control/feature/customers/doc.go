// Package customers is the API of orders and of the customers who place them. Below it, audience sorts customers into
// tiers.
package customers
