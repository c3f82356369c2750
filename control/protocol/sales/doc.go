// Package sales checks what shops report as sold, and brings it into the form that is stored. It must not
// know who the customer is: ids that say so are refused.
//
// A sale belongs to the click whose id it names, or else to the one with which its customer was last named.
// It counts once for each order number of a domain, or always if it has none. Defined as well:
//
//   - sold before its click, as clocks differ: it counts at the time of the click;
//   - sold more than a year after its click: it counts, but for no link;
//   - with the id of a click on another domain: it is refused.
package sales
