// Package evaluator judges how a campaign, a link or all links did: it reads the clicks and orders of a question from
// the state, and works out campaign.Results. It must not know HTTP, nor who gets the results.
//
// Evaluator.Evaluate lists the stages. Each has a file: the days, the links (places), their orders, the goal, the
// breakdowns, the splits (trials), and what to do next (steps).
package evaluator
