package console

//go:generate go run ./linkfields web/src/subjects/link/fields.gen.ts
//go:generate go run ./rulefacts web/src/pages/rules/facts.gen.ts
