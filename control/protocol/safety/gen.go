package safety

//go:generate go -C ../../../.tools run ./confusables ../control/protocol/safety/confusabletable.go
