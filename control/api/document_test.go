package api_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"testing"

	"suodi/control/api"
	"suodi/control/feature/fleet"
)

// openAPI returns the document that the API serves.
func openAPI(t *testing.T) (text []byte, document map[string]any) {
	t.Helper()
	answer := httptest.NewRecorder()
	api.New(api.Config{Cluster: struct{ fleet.Cluster }{}}).ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "/openapi.json", nil))
	if err := json.Unmarshal(answer.Body.Bytes(), &document); err != nil {
		t.Fatal(err)
	}
	return answer.Body.Bytes(), document
}

// TestDocumentIsCurrent compares the committed document, which the Go client is
// generated from, with the one that is served.
func TestDocumentIsCurrent(t *testing.T) {
	t.Parallel()
	_, served := openAPI(t)
	text, err := os.ReadFile("openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	var committed map[string]any
	if err := json.Unmarshal(text, &committed); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(served, committed) {
		t.Error("openapi.json is not what the API serves: run go generate ./control/...")
	}
}

// TestDocumentHasSharedFields checks that schemas contain the fields of embedded types.
func TestDocumentHasSharedFields(t *testing.T) {
	t.Parallel()
	_, document := openAPI(t)
	schemas := document["components"].(map[string]any)["schemas"].(map[string]any)
	for name, field := range map[string]string{
		"NewTokenBody": "id", "TokenBody": "scopes", "NewJoinTokenBody": "role", "TrashedBody": "url",
		"EditedBlocklist": "hosts", "ListedEntry": "added_at", "CanaryBody": "percent",
	} {
		schema, _ := schemas[name].(map[string]any)
		if fields, _ := schema["properties"].(map[string]any); fields[field] == nil {
			t.Errorf("%s lacks %s", name, field)
		}
	}
}
