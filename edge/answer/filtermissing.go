package answer

import "suodi/wasm/abi"

// verdictNeedsMissing reports whether the verdict applies only where the origin has no page.
func (v *visit) verdictNeedsMissing() bool {
	answer := v.verdict.Answer
	return answer != nil && answer.IfMissing && (v.verdict.Action == abi.Route || v.verdict.Action == abi.Deny)
}

// askOriginBeforeVerdict passes the visit to the origin. If that answers 404 or 410, the door asks again, by
// AnswerMissing, and the verdict applies.
func (v *visit) askOriginBeforeVerdict() flow {
	if v.isHop { // The chain ends here.
		return stop
	}
	if last := len(v.answers) - 1; last >= 0 && v.answers[last] == v.verdict.Answer {
		v.answers = v.answers[:last] // Its headers are not for the origin's page.
	}
	v.verdict.Action, v.verdict.Answer = abi.Pass, nil
	v.ifMissing = !v.post // The origin has consumed a body, and may have acted on it.
	return v.passToOrigin()
}
