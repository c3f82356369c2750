// Package canary judges the canaries of filters by the reports of edges, and halts those that do harm. It must know
// nothing of HTTP or of how the state is stored.
//
// # When a canary is halted
//
// Two groups of visits are compared over the same period: those handled by the canary, and those
// handled by the version in force, on the same edges if the canary runs on a share of visits, and
// on all other edges if it runs on selected edges. A canary is halted when
//
//   - an edge cannot load it;
//   - the share of visits it broke on is larger, by more than MaxFailures, than
//     that of the version in force;
//   - the share of visits that it allowed, denied, guided, routed, or could not
//     decide a condition for, differs by more than MaxChange, up or down;
//   - it leads more than that share of visits to an address to which the version in
//     force does not lead them. Addresses are compared by hashes of 8 bits, so one
//     in 256 other addresses goes unnoticed.
//
// While the version in force has fewer than MinVisits in that period, as beside a canary of 99 %, the canary is
// compared with all that edges remember of that version, and halted if it harms a fifth of visits more: JudgeAlone.
//
// The observed share of a few visits is unreliable, so what must exceed the limit is not the
// difference of the two observed shares, but the gap between the confidence intervals of the true
// ones. These follow from the Chernoff bound: with a true share q, k of n visits are observed with
// a probability of at most exp(-n D), where D is the Kullback–Leibler divergence of k/n from q
// (Hoeffding, "Probability inequalities for sums of bounded random variables", 1963, theorem 1).
// Unlike intervals that approximate the binomial distribution by a normal one, it holds for few
// visits and for shares near 0 and 1, which are typical of filters. An interval is wrong once in
// 100 million times: a canary is judged every two seconds by six shares, and one that decides like
// the version in force must survive that for weeks. A canary that denies everybody is still halted
// after the first 100 visits. TestBudgetJudgeIsFair checks both by simulation.
package canary
