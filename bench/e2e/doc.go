// Package e2e has the tests of whole systems. They build the programs, start them as processes on loopback ports of
// their own, and use them as operators and visitors do. Some follow the commands of the README and the manual word for
// word. The package has no code besides its tests.
package e2e
