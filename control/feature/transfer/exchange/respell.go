package exchange

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
)

// unmarshalRespelled decodes a link with numbers in other notations: 302.0, 3.02E+02,
// "302". err is the error of decoding it unchanged.
func unmarshalRespelled(data []byte, native *nativeRow, err error) error {
	var wrong *json.UnmarshalTypeError
	if !errors.As(err, &wrong) || !isWhole(wrong.Type.Kind()) {
		return err
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	var value any
	if decoder.Decode(&value) != nil {
		return err
	}
	respelled, marshalError := json.Marshal(wholeNumbers("", value))
	if marshalError != nil || json.Unmarshal(respelled, native) != nil {
		return err // the original error is about the file's text
	}
	return nil
}

func isWhole(kind reflect.Kind) bool { return kind >= reflect.Int && kind <= reflect.Uint64 }

// countNames are the number fields that may be strings.
const countNames = " status imported_clicks visits visits_left "

// wholeNumbers converts the whole numbers in a JSON value to plain digits. name is
// the value's name.
func wholeNumbers(name string, value any) any {
	switch value := value.(type) {
	case json.Number:
		return json.Number(typed(value.String()))
	case string:
		if n, ok := parseCount(value); ok && strings.Contains(countNames, " "+name+" ") {
			return n
		}
	case []any:
		for i := range value {
			value[i] = wholeNumbers(name, value[i])
		}
	case map[string]any:
		for inner := range value {
			value[inner] = wholeNumbers(inner, value[inner])
		}
	}
	return value
}
