package devserver

import (
	"fmt"
	"net"
	"testing"
)

// TestFreePort_NotGivenToConnections compares with the ports that the system hands out by itself.
func TestFreePort_NotGivenToConnections(t *testing.T) {
	t.Parallel()
	highestOwn := 0
	lowestOfSystem := 1 << 16
	for range 50 {
		port, err := FreePort(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		highestOwn = max(highestOwn, port)
		lowestOfSystem = min(lowestOfSystem, listenBriefly(t, 0))
		listenBriefly(t, port)
	}
	if highestOwn >= lowestOfSystem {
		t.Errorf("a free port is %d, and the system hands out %d", highestOwn, lowestOfSystem)
	}
}

func listenBriefly(t *testing.T, port int) int {
	t.Helper()
	listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr).Port
}
