// Package audience sorts customers into tiers, by what they bought, when they last came and whom they brought.
// It must know neither HTTP nor what a customer is called.
//
// Whoever has neither come nor bought for some days is lost. The others are ranked by value and number of their
// confirmed orders within a year, each compared with the average. Lowest come those who have bought nothing. The
// best are key customers, and so is whoever brought a friend who bought: another customer's order that came by this
// one's own link. The next ones are of high value, and the rest has potential. The same is done for the beginning of
// the month, so that no tiers have to be stored to know who has moved since.
package audience
