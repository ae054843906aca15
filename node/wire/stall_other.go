//go:build !linux

package wire

import "net"

// setUserTimeout does nothing on this platform; keepalive and the kernel's default timeout apply.
func setUserTimeout(net.Conn) {}
