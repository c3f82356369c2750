package transfer

import (
	"bytes"
	"fmt"
	"io"
	"net/http"

	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/feature/transfer/exchange/charset"
)

// maxDecoded bounds an uploaded text in UTF-8, in bytes. Chinese takes half as much again there as in
// GB18030.
const maxDecoded = 48 << 20

// DecodeText returns an uploaded text in UTF-8.
func DecodeText(body []byte) ([]byte, error) {
	if charset.IsASCII(body) && !bytes.Contains(body, []byte{0}) {
		return body, nil
	}
	from, err := exchange.Text(bytes.NewReader(body))
	if err != nil {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, err.Error())
	}
	text := bytes.NewBuffer(make([]byte, 0, min(charset.MaxGrowth*len(body), maxDecoded)+2*bytes.MinRead))
	if _, err := text.ReadFrom(io.LimitReader(from, maxDecoded+1)); err != nil {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, err.Error())
	}
	if text.Len() > maxDecoded {
		return nil, endpoint.Problem(http.StatusRequestEntityTooLarge,
			fmt.Sprintf("in UTF-8 the file has more than %d MiB; send it in parts", maxDecoded>>20))
	}
	return text.Bytes(), nil
}
