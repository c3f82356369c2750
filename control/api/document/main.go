// Document writes the API's OpenAPI document to a file, from which the Go client's
// types are generated: go run ./document FILE.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"os"

	"suodi/control/api"
	"suodi/control/feature/fleet"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: document FILE")
	}
	text, err := document()
	if err == nil {
		err = os.WriteFile(os.Args[1], text, 0o644) // readable by all, like other source files
	}
	if err != nil {
		log.Fatal(err)
	}
}

// document returns the document of an API without a backend. A Cluster must be set for its routes to
// be included, but is never called.
func document() ([]byte, error) {
	server := api.New(api.Config{Cluster: struct{ fleet.Cluster }{}})
	answer := httptest.NewRecorder()
	server.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "/openapi.json", nil))
	if answer.Code != http.StatusOK {
		return nil, fmt.Errorf("the API responded with %d", answer.Code)
	}
	var text bytes.Buffer
	if err := json.Indent(&text, answer.Body.Bytes(), "", "  "); err != nil {
		return nil, err
	}
	text.WriteByte('\n')
	return text.Bytes(), nil
}
