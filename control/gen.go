package control

//go:generate go tool -modfile=../.tools/go.mod buf lint
//go:generate go tool -modfile=../.tools/go.mod buf generate
//go:generate go run ./state/catalog/linkrequests state/catalog/linkrequests.gen.go
