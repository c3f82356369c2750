package orderfile

import (
	"regexp"
	"strings"
)

// State is what the state of an order, or of an item, means for its money.
type State uint8

// The states. Of several that a row has, the last in this list holds.
const (
	stateUnsaid State = iota
	StatePaid
	statePartlyRefunded
	StateRefunded
	stateUnknown
	StateUnpaid
	StateCancelled
)

// stateWords are the texts of a state as keyOf writes them. Each must match as a whole: 退款关闭 is not 关闭.
type stateWords struct {
	state State
	words *regexp.Regexp
}

func wordsOf(state State, pattern string) stateWords { return stateWords{state, anyOf(pattern)[0]} }

const (
	partlyRefundedWords = `partial(ly)?(refund(ed)?|returned)|(已)?部分(退款|退货)(成功|完成)?|teilweiseerstattet|teilerstattet`
	refundedWords       = `(wc|fully)?refunded|returned|reversed|chargeback|disputelost|已(全额)?退(款|货|货退款)|` +
		`(全额|全部|退货)?退款(成功|完成|完毕)|(全额|全部)退款|(zurück|rück)?erstattet|remboursée?|reembolsado`
	closedByRefund = `付款以后用户退款成功交易自动关闭`
	// pendingRefundWords say that money may go back, but has not.
	pendingRefundWords = `(部分|全额)?退款中|售后中|维权中|(售后|退款)处理中|退款(关闭|失败|取消|撤销|申请中)|售后(关闭|取消|撤销)|` +
		`申请退款|买家已经申请退款等待卖家同意|卖家已经同意退款等待买家退货|买家已经退货等待卖家确认收货|卖家拒绝退款|refund(requested|pending)`
)

// orderStates are for columns with the state of an order or of its payment.
var orderStates = []stateWords{
	wordsOf(StatePaid, `(wc)?(completed?|processing)|paid|succeeded|success(ful)?|captured|settled|fulfilled|shipped|`+
		`delivered|dispatched|(交易|支付|付款|订单)(成功|完成)|已(完成|付款|支付|发货|收货|签收|成交|结算|核销|提货|送达|评价)|`+
		`待(发货|收货|评价|提货|自提)|部分发货|配送中|完成|成功|等待(商家|卖家)发货|等待买家(确认)?收货|(商家|卖家)已发货|买家已付款|`+
		`买家已付款等待卖家发货|卖家已发货等待买家确认(收货)?|卖家部分发货|`+
		`bezahlt|abgeschlossen|inbearbeitung|versandt|versendet|payée?|terminée?|pagado|completado|`+
		``+pendingRefundWords),
	wordsOf(statePartlyRefunded, partlyRefundedWords),
	wordsOf(StateRefunded, refundedWords),
	wordsOf(StateUnpaid, `(wc)?(pending(payment)?|onhold|failed|(checkout)?draft)|unpaid|notpaid|awaitingpayment|`+
		`paymentpending|authori[sz]ed|uncaptured|incomplete|declined|blocked|expired|`+
		`requires(paymentmethod|action|capture|confirmation)|(等)?待(买家)?(付款|支付)|未(付款|支付)|(支付|付款|交易)失败|`+
		`unbezahlt|ausstehend|zahlungausstehend|fehlgeschlagen|inwartestellung`),
	wordsOf(StateCancelled, `(wc)?cancell?ed|void(ed)?|(交易|订单)?(已)?(关闭|取消|作废)|`+
		`付款以前卖家或买家主动关闭交易|`+closedByRefund+`|storniert|abgebrochen|annulée?|cancelado`),
}

// refundStates are for columns with the state of a refund, where "completed" means that the money is gone.
var refundStates = []stateWords{
	wordsOf(stateUnsaid, `|no(ne|refund|return)?|not(refunded|requested)|na|false|pending|requested|`+
		`inprogress|rejected|`+
		`declined|failed|cancell?ed|否|无|正常|(无|未|没有)(申请)?(售后|退款|维权)(申请)?|无售后或售后取消|nein|keine|`+pendingRefundWords),
	wordsOf(statePartlyRefunded, `partial|`+partlyRefundedWords),
	wordsOf(StateRefunded, `yes|true|full|是|ja|`+refundedWords),
}

// disputeStates are for columns with the state of a dispute. Only one that the shop has lost is money paid back.
var disputeStates = []stateWords{
	wordsOf(stateUnsaid, `|no(ne)?|na|(dispute)?won|(warning)?(needsresponse|underreview)|warningclosed|prevented|无`),
	wordsOf(StateRefunded, `(dispute)?lost|chargerefunded|败诉`),
}

// statesByField has the words for each field whose cells are states.
var statesByField = map[Field][]stateWords{
	StateField: orderStates, RefundStateField: refundStates, DisputeField: disputeStates,
}

// stateOf returns what a text in a column for a field means.
func (r *reader) stateOf(text string, field Field) State {
	if chosen, is := r.options.States[text]; is {
		return chosen
	}
	if len(text) > maxName {
		return stateUnknown
	}
	cell := stateCell{text, field}
	if state, known := r.states[cell]; known {
		return state
	}
	r.states[cell] = stateUnknown
	key := keyOf(text)
	for _, one := range statesByField[field] {
		if one.words.MatchString(key) {
			r.states[cell] = one.state
			break
		}
	}
	return r.states[cell]
}

type stateCell struct {
	text  string
	field Field
}

// status is a state with the cell that says it.
type status struct {
	state  State
	column string
	text   string
}

// statusOf returns what all the columns of a row say together.
func (r *reader) statusOf(row *row) status {
	var worst status
	for _, field := range []Field{StateField, RefundStateField, DisputeField} {
		for _, place := range r.layout.places[field] {
			text := row.cells[place]
			if text == "" {
				continue
			}
			if state := r.stateOf(text, field); state > worst.state {
				worst = status{state, r.layout.columns[r.layout.read[place]].Name, text}
			}
		}
	}
	// For no time, shops also write words, dashes and 0000-00-00.
	if strings.ContainsAny(r.layout.cell(row, CancelledField), "123456789") {
		worst.state = StateCancelled
	}
	return worst
}

// speaksOfRefund reports whether any state of a row says that money went back.
func (r *reader) speaksOfRefund(row *row) bool {
	for _, field := range []Field{StateField, RefundStateField} {
		for _, place := range r.layout.places[field] {
			text := row.cells[place]
			state := r.stateOf(text, field)
			if state == StateRefunded || state == statePartlyRefunded {
				return true
			}
			if state == StateCancelled && keyOf(text) == closedByRefund {
				return true
			}
		}
	}
	return false
}
