package console

//go:generate go run ./linkfields web/src/subjects/link/fields.gen.ts
