//go:build race

package e2e_test

// The programs are built like the tests, so that races in them are detected.
const raceDetector = true
