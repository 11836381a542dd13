package labrpc

import (
	"fmt"
	"io"
	"net"
	"os"
	"time"
)

var peerPort = 9000

const (
	datagramBytesMax = 60000
	streamTimeout    = 10 * time.Second
	resolvePause     = 200 * time.Millisecond
)

// A network carries messages between the nodes. They are datagrams, so that the lab can lose and reorder each one. A larger message gets
// a TCP connection of its own, which also carries its reply.
type network struct {
	datagrams *net.UDPConn
	streams   *net.TCPListener

	// receive runs in a goroutine of its own for each message.
	receive func(message []byte, answer func([]byte))
}

// resolve returns the addresses of hosts. Containers have names, and their name server may be busy.
func resolve(hosts []string) (addresses []string) {
	for _, host := range hosts {
		address, err := net.ResolveIPAddr("ip4", host)
		for ; err != nil; address, err = net.ResolveIPAddr("ip4", host) {
			fmt.Fprintln(os.Stderr, err)
			time.Sleep(resolvePause)
		}
		addresses = append(addresses, address.String())
	}
	return addresses
}

func listen(host string) *network {
	datagrams, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.ParseIP(host), Port: peerPort})
	exitOn(err)
	streams, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.ParseIP(host), Port: peerPort})
	exitOn(err)
	return &network{datagrams: datagrams, streams: streams}
}

func (own *network) deliverTo(receive func([]byte, func([]byte))) {
	own.receive = receive
	go own.readDatagrams()
	go own.acceptStreams()
}

// send does not wait, and may lose the message.
func (own *network) send(host string, message []byte) {
	address := net.UDPAddr{IP: net.ParseIP(host), Port: peerPort}
	if len(message) <= datagramBytesMax {
		_, _ = own.datagrams.WriteToUDP(message, &address)
		return
	}
	go func() {
		stream, err := net.DialTimeout("tcp4", address.String(), streamTimeout)
		if err != nil {
			return
		}
		if _, err = stream.Write(message); err == nil {
			_ = stream.(*net.TCPConn).CloseWrite()
		}
		own.readStream(stream)
	}()
}

func (own *network) readDatagrams() {
	buffer := make([]byte, datagramBytesMax)
	for {
		if count, sender, err := own.datagrams.ReadFromUDP(buffer); err == nil {
			go own.receive(append([]byte(nil), buffer[:count]...), func(reply []byte) { own.send(sender.IP.String(), reply) })
		}
	}
}

func (own *network) acceptStreams() {
	for {
		if stream, err := own.streams.Accept(); err == nil {
			go own.readStream(stream)
		}
	}
}

func (own *network) readStream(stream net.Conn) {
	defer stream.Close()
	_ = stream.SetDeadline(time.Now().Add(streamTimeout))
	if message, err := io.ReadAll(stream); err == nil {
		own.receive(message, func(reply []byte) { _, _ = stream.Write(reply) })
	}
}
