// Package customers is the API of orders and of the customers who place them. Below it, orders checks what shops
// report, orderfile reads their files, and audience sorts customers into tiers.
package customers
