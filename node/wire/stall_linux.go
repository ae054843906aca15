package wire

import (
	"net"

	"golang.org/x/sys/unix"
)

// setUserTimeout makes the kernel close a connection whose data stays unacknowledged. Keepalive only covers idle
// connections.
func setUserTimeout(raw net.Conn) {
	tcp, ok := raw.(*net.TCPConn)
	if !ok {
		return
	}
	if c, err := tcp.SyscallConn(); err == nil {
		// On failure, the kernel's longer default timeout applies.
		c.Control(func(fd uintptr) {
			unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(stall.Milliseconds()))
		})
	}
}
