//go:build !linux

package e2e_test

import "os/exec"

func tie(*exec.Cmd) {}
