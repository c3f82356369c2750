package answer

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"net/url"
)

var errSaleBody = errors.New("the body must be a URL-encoded form or a JSON object, of at most 64 KiB")

// answerPostedSale answers the report of a sale with another method than GET or HEAD.
func (v *visit) answerPostedSale() flow {
	if string(v.request.Method) != methodPost {
		return v.refuseMethod()
	}
	if v.request.ReadBody != nil && v.trace == nil {
		v.awaited.body = true
		return stop
	}
	return v.answerSale()
}

// saleFields returns the fields of a report: those of the query, and those of a POST's body that the query lacks.
func (v *visit) saleFields() (url.Values, error) {
	query, err := url.ParseQuery(string(v.query))
	if err != nil {
		return nil, errSaleValue
	}
	if !v.post {
		return query, nil
	}
	fields, err := v.request.postedFields()
	if err != nil {
		return nil, errSaleBody
	}
	maps.Copy(fields, query)
	return fields, nil
}

// postedFields reads a form or a JSON object, whatever type the request declares: ad networks often declare none. A
// body that cannot be read is an error, since the order would be stored without its value.
func (r *Request) postedFields() (url.Values, error) {
	isLost := len(r.Body) == 0 && len(bytes.TrimLeft(r.header("Content-Length"), "0")) > 0
	if isLost || bytes.HasPrefix(r.header("Content-Type"), []byte("multipart/")) {
		return nil, errSaleBody
	}
	body := bytes.TrimSpace(r.Body)
	switch {
	case bytes.HasPrefix(body, []byte("{")):
		return jsonFields(body)
	case bytes.HasPrefix(body, []byte("[")), bytes.HasPrefix(body, []byte("<")):
		return nil, errSaleBody
	}
	return url.ParseQuery(string(body))
}

// jsonFields returns the members of an object as texts. Numbers keep their digits, which a long order number needs.
func jsonFields(body []byte) (url.Values, error) {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(body, &members); err != nil {
		return nil, err
	}
	fields := url.Values{}
	for name, member := range members {
		var text string
		if json.Unmarshal(member, &text) != nil {
			text = string(member)
		}
		fields.Set(name, text)
	}
	return fields, nil
}
