package e2e_test

import (
	"os/exec"
	"syscall"
)

// tie makes the kernel kill a process when the tests end, however they end.
func tie(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
