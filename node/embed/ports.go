package embed

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
)

// Ports are allocated in blocks below the ephemeral range (from 32768 on Linux), where an outgoing connection could take
// a port while its node is not running.
const (
	lowestPort    = 10_000
	portsPerBlock = 100
	portBlocks    = 220
	maxHeldBlocks = 40 // the oldest block is then released
)

// portAllocator hands out TCP ports from blocks that it has reserved against the allocators of other processes. It
// reserves a block by binding the UDP port with the block's first number, which the system releases when the process ends.
type portAllocator struct {
	mu        sync.Mutex
	held      []net.PacketConn // oldest first
	next, end int              // unused ports of the newest block
}

var ports portAllocator

// FreeAddress returns a loopback address whose TCP port is currently free. Other calls, in this process or another, do
// not return the same port while this process runs, unless it has since allocated thousands more.
func FreeAddress() (string, error) { return ports.allocate() }

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

func (a *portAllocator) allocate() (address string, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for range 3 * portsPerBlock {
		if a.next == a.end {
			if err = a.reserveBlock(); err != nil {
				continue
			}
		}
		address = loopback(a.next)
		a.next++
		var l net.Listener
		if l, err = net.Listen("tcp", address); err == nil {
			return address, l.Close()
		}
	}
	return "", fmt.Errorf("find a free port: %w", err)
}

// reserveBlock tries to reserve a random block.
func (a *portAllocator) reserveBlock() error {
	first := lowestPort + rand.IntN(portBlocks)*portsPerBlock
	reservation, err := net.ListenPacket("udp", loopback(first))
	if err != nil {
		return err
	}
	if a.held = append(a.held, reservation); len(a.held) > maxHeldBlocks {
		a.held[0].Close()
		a.held = a.held[1:]
	}
	a.next, a.end = first, first+portsPerBlock
	return nil
}
