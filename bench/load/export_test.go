package load

// Visits and At are a schedule's view of stages that begin at a rate.
func (s Stages) Visits(rate float64) float64     { return s.visits(rate) }
func (s Stages) At(rate, visits float64) float64 { return s.at(rate, visits) }
