package answer

import (
	"time"

	"suodi/control/protocol/link"
	"suodi/edge/page"
)

// checkState answers visits to links that do not redirect at the moment.
func (v *visit) checkState() flow {
	switch v.record.State() {
	case link.StateActive:
	case link.StatePaused:
		return v.showPage(page.Paused, outcomePaused)
	case link.StateBanned:
		reason := borrowString(v.record.BanReason())
		return v.show(page.Banned, outcomeBanned, &page.Data{Lang: v.language(), Reason: reason})
	default:
		return v.answerEnded()
	}
	if opens := v.record.NotBefore(); opens != 0 && v.openAt().Unix() < opens {
		return v.showCountdown(time.Unix(opens, 0))
	}
	if v.hasExpired() {
		return v.answerEnded()
	}
	// The address of a card's picture is a preview with a query. Other previews proceed.
	if v.preview {
		return v.answerIfCardPicture()
	}
	return proceed
}

func (v *visit) hasExpired() bool {
	expires := v.record.NotAfter()
	return expires != 0 && v.openAt().Unix() >= expires
}

// isLinkOver reports whether the link is archived or has expired.
func (v *visit) isLinkOver() bool { return v.record.State() == link.StateArchived || v.hasExpired() }

// answerEnded answers a visit to a link that is over or used up. Visits to a live code that has neither a successor
// nor a fallback proceed to its destination, or to the step that shows its farewell message.
func (v *visit) answerEnded() flow {
	code, isLiveCode := v.record.LiveCode()
	if isLiveCode && v.showSuccessor(code) == stop {
		return stop
	}
	if fallback := v.record.Fallback(); len(fallback) > 0 {
		return v.redirectToFallback(fallback, outcomeExpired)
	}
	if isLiveCode {
		return proceed
	}
	return v.showPage(page.Expired, outcomeExpired)
}

// showCountdown answers a visit before the link opens.
func (v *visit) showCountdown(opens time.Time) flow {
	local := opens.In(v.domain.location)
	instant := local.AppendFormat(v.buffers.openingTime[:0], time.RFC3339)
	// The text for people follows in the same buffer.
	readable := local.AppendFormat(instant[len(instant):], "2006-01-02 15:04 (")
	readable = append(readable, v.domain.zoneName...)
	readable = append(readable, ')')
	return v.show(page.Countdown, outcomeCountdown, &page.Data{
		Lang: v.language(), Opens: borrowString(readable), Instant: borrowString(instant), Left: opens.Sub(v.now()),
	})
}
