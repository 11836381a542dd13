"""What Linux promises about sockets. These tests must pass with the scheduler and without it."""
import errno
import fcntl
import os
import select
import socket
import struct
import tempfile
import termios
import threading
import time
import unittest
from socket import IPPROTO_IP, IPPROTO_IPV6, IPPROTO_TCP, SOL_SOCKET

SHORT = 0.02
LONG = 60
LOOPBACK = "127.0.0.1"
IP_PKTINFO = 8
SIOCGIFINDEX = 0x8933


def later(work, *arguments):
    thread = threading.Timer(SHORT, work, arguments)
    thread.start()
    return thread


def await_event(one, event):
    """Returns all that poll reports once the event has come."""
    poll = select.poll()
    poll.register(one, event)
    poll.poll(1000 * LONG)
    poll.modify(one, select.POLLIN | select.POLLOUT | select.POLLRDHUP)
    return sum(events for _, events in poll.poll(0))


def count_of(one, request):
    return struct.unpack("i", fcntl.ioctl(one, request, bytes(4)))[0]


class SocketTest(unittest.TestCase):
    def new(self, kind=socket.SOCK_STREAM, family=socket.AF_INET, flag=None):
        one = socket.socket(family, kind)
        self.addCleanup(one.close)
        if flag:
            one.setsockopt(SOL_SOCKET, flag, 1)
        return one

    def assert_fails(self, number, work, *arguments):
        with self.assertRaises(OSError) as raised:
            work(*arguments)
        self.assertEqual(raised.exception.errno, number)


class Connections(SocketTest):
    def setUp(self):
        self.listener = socket.create_server((LOOPBACK, 0))
        self.address = self.listener.getsockname()
        self.caller = socket.create_connection(self.address)
        self.callee, _ = self.listener.accept()
        for one in (self.listener, self.caller, self.callee):
            self.addCleanup(one.close)

    def test_both_ends_agree_on_their_addresses(self):
        self.assertEqual(self.caller.getsockname(), self.callee.getpeername())
        self.assertEqual(self.caller.getpeername(), self.address)

    def test_a_long_stream_keeps_its_order(self):
        data = os.urandom(8 << 20)
        thread = later(self.caller.sendall, data)
        self.assertEqual(self.callee.recv(len(data), socket.MSG_WAITALL), data)
        thread.join()

    def test_a_full_buffer_blocks_until_it_is_read(self):
        self.caller.setblocking(False)
        sent = 0
        with self.assertRaises(BlockingIOError):
            while sent < 1 << 28:
                sent += self.caller.send(bytes(1 << 16))
        self.callee.recv(sent, socket.MSG_WAITALL)
        self.assertEqual(select.select([], [self.caller], [], LONG)[1], [self.caller])

    def test_a_half_closed_connection_still_answers(self):
        self.caller.sendall(b"ask")
        self.caller.shutdown(socket.SHUT_WR)
        self.assertEqual([self.callee.recv(9, socket.MSG_PEEK), self.callee.recv(9), self.callee.recv(9)], [b"ask", b"ask", b""])
        self.callee.sendall(b"answer")
        self.assertEqual(self.caller.recv(9), b"answer")

    def test_a_close_with_unread_data_resets(self):
        self.caller.sendall(b"unread")
        self.callee.recv(1)
        self.callee.close()
        self.assertRaises(ConnectionResetError, self.caller.recv, 1)
        self.assertRaises(BrokenPipeError, self.caller.send, b"more")

    def test_a_closed_port_refuses(self):
        self.listener.close()
        self.assertRaises(ConnectionRefusedError, socket.create_connection, self.address)
        self.assertRaises(ConnectionRefusedError, socket.create_connection, self.address, LONG)

    def test_a_port_has_one_listener(self):
        self.assert_fails(errno.EADDRINUSE, socket.create_server, self.address)

    def test_each_arrival_is_one_edge(self):
        with select.epoll() as epoll:
            epoll.register(self.callee, select.EPOLLIN | select.EPOLLET)
            for _ in range(2):
                self.caller.sendall(b"x")
                self.assertEqual([len(epoll.poll(LONG)), len(epoll.poll(0))], [1, 0])

    def test_a_read_obeys_its_timeout(self):
        self.callee.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("2q", 0, 20000))
        self.assertRaises(BlockingIOError, self.callee.recv, 1)

    def test_a_writer_gives_up_on_a_peer_that_does_not_read(self):
        self.caller.setsockopt(IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 1)
        self.assert_fails(errno.ETIMEDOUT, self.caller.sendall, bytes(64 << 20))

    def test_a_small_send_buffer_holds_little(self):
        self.caller.setsockopt(SOL_SOCKET, socket.SO_SNDBUF, 4096)
        self.assertLess(self.caller.send(bytes(1 << 20), socket.MSG_DONTWAIT), 1 << 20)

    def test_the_queues_have_sizes(self):
        self.caller.sendall(b"four")
        await_event(self.callee, select.POLLIN)
        self.assertEqual([count_of(self.callee, termios.FIONREAD), count_of(self.callee, termios.TIOCOUTQ)], [4, 0])
        self.caller.send(bytes(64 << 20), socket.MSG_DONTWAIT)
        self.assertGreater(count_of(self.caller, termios.TIOCOUTQ), 0)

    def test_a_peek_can_wait_for_all(self):
        self.caller.sendall(b"1234")
        later(self.caller.sendall, b"5678")
        self.assertEqual(self.callee.recv(8, socket.MSG_PEEK | socket.MSG_WAITALL), b"12345678")
        self.assertEqual(await_event(self.callee, select.POLLIN), select.POLLIN | select.POLLOUT)

    def test_a_read_can_discard(self):
        self.caller.sendall(b"skip rest")
        buffer = bytearray(5)
        self.assertEqual(self.callee.recv_into(buffer, 5, socket.MSG_TRUNC), 5)
        self.assertEqual([buffer, self.callee.recv(9)], [bytes(5), b"rest"])

    def test_parts_and_files_join_one_stream(self):
        with tempfile.TemporaryFile() as file:
            os.write(file.fileno(), b"a file")
            self.assertEqual(os.sendfile(self.caller.fileno(), file.fileno(), 2, 9), 4)
        os.writev(self.caller.fileno(), [b" and", b" parts"])
        self.caller.sendmsg([b" and", b" more"])
        self.assertEqual(self.callee.recv(23, socket.MSG_WAITALL), b"file and parts and more")

    def test_only_the_end_of_both_directions_is_a_hang_up(self):
        self.caller.shutdown(socket.SHUT_WR)
        ended = select.POLLIN | select.POLLOUT | select.POLLRDHUP
        self.assertEqual(await_event(self.callee, select.POLLRDHUP), ended)
        self.callee.shutdown(socket.SHUT_WR)
        for one in (self.caller, self.callee):
            self.assertEqual(await_event(one, select.POLLHUP), ended | select.POLLHUP)

    def test_a_socket_that_has_hung_up_can_still_be_closed(self):
        self.caller.sendall(b"unread")
        await_event(self.callee, select.POLLIN)
        self.callee.shutdown(socket.SHUT_RDWR)
        self.assertEqual(self.callee.recv(1), b"u")
        self.callee.close()
        self.assertTrue(await_event(self.caller, select.POLLERR) & select.POLLERR)

    def test_a_thread_that_never_waits_sees_a_close(self):
        self.callee.close()
        # A busy kernel may deliver the FIN late, but the scheduler must not need a second turn.
        for _ in range(20):
            try:
                return self.assertEqual(self.caller.recv(1, socket.MSG_DONTWAIT), b"")
            except BlockingIOError:
                pass
        self.fail("the close did not arrive")


class Ports(SocketTest):
    def listener(self, flag=None, address=(LOOPBACK, 0), backlog=9):
        one = self.new(flag=flag)
        one.bind(address)
        one.listen(backlog)
        return one

    def closed_port(self, flag, closes_first=True):
        """Returns the address of a server that has ended after one connection."""
        listener = self.listener(flag)
        address = listener.getsockname()
        ends = [socket.create_connection(address), listener.accept()[0]]
        first, second = reversed(ends) if closes_first else ends
        first.close()
        second.recv(1)
        second.close()
        listener.close()
        return address

    def test_the_end_that_closes_first_keeps_its_port(self):
        address = self.closed_port(None)
        self.assert_fails(errno.EADDRINUSE, self.new().bind, address)
        self.assert_fails(errno.EADDRINUSE, self.new(flag=socket.SO_REUSEADDR).bind, address)

    def test_the_other_end_frees_its_port(self):
        address = self.closed_port(None, closes_first=False)
        time.sleep(SHORT)
        self.listener(None, address)

    def test_a_server_that_reuses_addresses_can_restart(self):
        self.listener(socket.SO_REUSEADDR, self.closed_port(socket.SO_REUSEADDR))

    def test_two_may_bind_but_only_one_may_listen(self):
        first, second = self.new(flag=socket.SO_REUSEADDR), self.new(flag=socket.SO_REUSEADDR)
        first.bind((LOOPBACK, 0))
        second.bind(first.getsockname())
        first.listen()
        self.assert_fails(errno.EADDRINUSE, second.listen)

    def test_listeners_of_one_port_share_its_callers(self):
        first = self.listener(socket.SO_REUSEPORT, backlog=99)
        second = self.listener(socket.SO_REUSEPORT, first.getsockname(), 99)
        for _ in range(40):
            self.new().connect(first.getsockname())
        self.assertEqual([await_event(one, select.POLLIN) for one in (first, second)], 2 * [select.POLLIN])

    def test_a_full_backlog_lets_callers_wait(self):
        listener = self.listener(backlog=0)
        self.new().connect(listener.getsockname())
        await_event(listener, select.POLLIN)
        late = self.new()
        late.settimeout(SHORT)
        self.assertRaises(socket.timeout, late.connect, listener.getsockname())

    def test_proc_lists_a_listener(self):
        row = ["0100007F:%04X" % self.listener().getsockname()[1], "00000000:0000", "0A"]
        with open("/proc/net/tcp") as table:
            self.assertIn(row, [line.split()[1:4] for line in table])

    def test_a_new_socket_has_hung_up(self):
        self.assertEqual(await_event(self.new(), select.POLLIN), select.POLLOUT | select.POLLHUP)

    def test_a_socket_knows_the_interfaces(self):
        answer = fcntl.ioctl(self.new(), SIOCGIFINDEX, struct.pack("40s", b"lo"))
        self.assertEqual(struct.unpack_from("i", answer, 16), (1,))


class Options(SocketTest):
    def test_options_have_the_usual_values(self):
        one = self.new()
        for level, name, value in ((SOL_SOCKET, socket.SO_TYPE, socket.SOCK_STREAM), (SOL_SOCKET, socket.SO_KEEPALIVE, 0),
                                   (SOL_SOCKET, socket.SO_RCVLOWAT, 1), (IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 0),
                                   (IPPROTO_IP, socket.IP_MULTICAST_LOOP, 1)):
            self.assertEqual(one.getsockopt(level, name), value)

    def test_options_are_kept_in_the_form_of_linux(self):
        one = self.new()
        for level, name, given, kept in ((SOL_SOCKET, socket.SO_KEEPALIVE, 7, 1), (SOL_SOCKET, socket.SO_RCVBUF, 10000, 20000),
                                         (SOL_SOCKET, socket.SO_SNDBUF, 1, 4608), (IPPROTO_TCP, socket.TCP_KEEPIDLE, 5, 5)):
            one.setsockopt(level, name, given)
            self.assertEqual(one.getsockopt(level, name), kept)

    def test_invalid_values_are_refused(self):
        for name, value in ((socket.TCP_KEEPIDLE, 0), (socket.TCP_KEEPCNT, 128), (socket.TCP_USER_TIMEOUT, -1), (socket.TCP_NODELAY, b"1")):
            self.assert_fails(errno.EINVAL, self.new().setsockopt, IPPROTO_TCP, name, value)


class Datagrams(SocketTest):
    def setUp(self):
        self.own = self.new(socket.SOCK_DGRAM)
        self.own.bind((LOOPBACK, 0))
        self.address = self.own.getsockname()

    def test_datagrams_keep_their_bounds(self):
        for data in (b"first", b"second"):
            self.own.sendto(data, self.address)
        self.assertEqual([self.own.recv(2), self.own.recvfrom(9)], [b"fi", (b"second", self.address)])

    def test_a_datagram_can_be_written_in_parts(self):
        self.own.sendto(b"head", socket.MSG_MORE, self.address)
        self.own.sendto(b"body", self.address)
        self.assertEqual(self.own.recv(99), b"headbody")

    def test_a_datagram_tells_its_own_address(self):
        self.own.setsockopt(IPPROTO_IP, IP_PKTINFO, 1)
        for _ in range(2):
            self.own.sendto(b"x", self.address)
        info = struct.pack("i4s4s", 1, *2 * [socket.inet_aton(LOOPBACK)])
        self.assertEqual(self.own.recvmsg(9, 99)[1:3], ([(IPPROTO_IP, IP_PKTINFO, info)], 0))
        self.assertEqual(self.own.recvmsg(9)[1:3], ([], socket.MSG_CTRUNC))

    def test_a_socket_for_both_families_tells_a_mapped_address(self):
        try:
            both = self.new(socket.SOCK_DGRAM, socket.AF_INET6)
        except OSError:
            return  # This kernel has no IPv6.
        both.setsockopt(IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
        both.bind(("::", 0))
        self.own.sendto(b"x", (LOOPBACK, both.getsockname()[1]))
        info = struct.pack("16si", socket.inet_pton(socket.AF_INET6, "::ffff:" + LOOPBACK), 1)
        self.assertEqual(both.recvmsg(9, 99)[1], [(IPPROTO_IPV6, socket.IPV6_PKTINFO, info)])

    def test_a_sender_can_choose_its_address(self):
        info = struct.pack("i4s4x", 0, socket.inet_aton("127.0.0.5"))
        self.new(socket.SOCK_DGRAM).sendmsg([b"x"], [(IPPROTO_IP, IP_PKTINFO, info)], 0, self.address)
        self.assertEqual(self.own.recvfrom(9)[1][0], "127.0.0.5")

    def test_a_refusal_is_an_error_until_it_is_read(self):
        sender = self.new(socket.SOCK_DGRAM)
        sender.connect(self.address)
        self.own.close()
        sender.send(b"x")
        self.assertEqual(await_event(sender, select.POLLERR), select.POLLOUT | select.POLLERR)
        self.assertRaises(ConnectionRefusedError, sender.recv, 1)
        self.assertEqual(await_event(sender, select.POLLOUT), select.POLLOUT)

    def test_a_socket_that_is_shut_down_sends_nothing(self):
        self.own.connect(self.address)
        self.own.shutdown(socket.SHUT_RDWR)
        self.assertRaises(BrokenPipeError, self.own.send, b"x")
        self.assertEqual(self.own.recv(1), b"")


unittest.main()
