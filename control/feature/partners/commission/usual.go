package commission

import (
	"maps"
	"math/bits"
	"slices"
)

const (
	// fewOrders is the largest number of orders that does not say yet what is usual.
	fewOrders = 5
	// significantBits is how exactly values are counted: they are rounded down by a sixteenth at most.
	significantBits = 5
)

// Histogram says how many orders have about which value, by currency.
type Histogram map[string]map[int64]int

// HistogramOf counts the values of orders.
func HistogramOf(orders []Order) Histogram {
	histogram := Histogram{}
	for _, order := range orders {
		value := order.GetValue()
		dropped := max(bits.Len64(uint64(value))-significantBits, 0)
		histogram.count(order.GetCurrency(), value>>dropped<<dropped, 1)
	}
	return histogram
}

func (h Histogram) count(currency string, value int64, orders int) {
	if h[currency] == nil {
		h[currency] = map[int64]int{}
	}
	h[currency][value] += orders
}

// add counts the orders of another histogram, too.
func (h Histogram) add(other Histogram) {
	for currency, counts := range other {
		for value, orders := range counts {
			h.count(currency, value, orders)
		}
	}
}

// Usual returns the median value of each currency that has enough orders.
func (h Histogram) Usual() Money {
	usual := Money{}
	for currency, counts := range h {
		total := 0
		for _, orders := range counts {
			total += orders
		}
		if total <= fewOrders {
			continue
		}
		counted := 0
		for _, value := range slices.Sorted(maps.Keys(counts)) {
			counted += counts[value]
			if counted > total/2 {
				usual[currency] = value
				break
			}
		}
	}
	return usual
}
