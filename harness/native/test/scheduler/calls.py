"""What Linux promises about the calls that the scheduler replaces. These tests must pass with it and without it."""
import ctypes
import errno
import fcntl
import os
import select
import signal
import socket
import struct
import subprocess
import tempfile
import threading
import time
import unittest
import uuid

SHORT = 0.02
LONG = 60
LIBC = ctypes.CDLL(None)


def later(work, *arguments):
    thread = threading.Timer(SHORT, work, arguments)
    thread.start()
    return thread


class Waits(unittest.TestCase):
    def test_no_wait_ends_early(self):
        with select.epoll() as epoll:
            for wait in (time.sleep, threading.Event().wait, epoll.poll, lambda span: select.select([], [], [], span),
                         lambda span: select.poll().poll(1000 * span), lambda span: signal.sigtimedwait([signal.SIGUSR2], span)):
                began = time.monotonic()
                wait(SHORT)
                self.assertGreaterEqual(time.monotonic() - began, SHORT)

    def test_a_thread_that_watches_the_clock_starves_no_other(self):
        done = threading.Event()
        later(done.set)
        end = time.monotonic() + LONG
        while time.monotonic() < end and not done.is_set():
            pass
        self.assertTrue(done.is_set())

    def test_a_thread_that_polls_starves_no_other(self):
        reader, writer = os.pipe()
        later(os.write, writer, b"x")
        while not select.select([reader], [], [], 0)[0]:
            pass
        self.assertEqual(os.read(reader, 9), b"x")

    def test_an_alarm_interrupts_a_sleep(self):
        signal.signal(signal.SIGALRM, signal.default_int_handler)
        with self.assertRaises(KeyboardInterrupt):
            signal.setitimer(signal.ITIMER_REAL, SHORT)
            time.sleep(LONG)

    def test_a_timer_counts_its_periods(self):
        timer = LIBC.timerfd_create(time.CLOCK_MONOTONIC, 0)
        LIBC.timerfd_settime(timer, 0, struct.pack("4q", 0, 1000000, 0, 1000000), None)
        time.sleep(SHORT)
        self.assertEqual(select.select([timer], [], [], LONG)[0], [timer])
        self.assertGreaterEqual(struct.unpack("q", os.read(timer, 8))[0], 19)

    def test_a_file_lock_waits_for_its_owner(self):
        with tempfile.NamedTemporaryFile() as owner, open(owner.name) as other:
            fcntl.flock(owner, fcntl.LOCK_EX)
            began = time.monotonic()
            thread = later(fcntl.flock, owner, fcntl.LOCK_UN)
            fcntl.flock(other, fcntl.LOCK_EX)
            self.assertGreaterEqual(time.monotonic() - began, SHORT)
            thread.join()


class Processes(unittest.TestCase):
    def test_full_pipes_lose_nothing(self):
        data = os.urandom(1 << 20)
        self.assertEqual(subprocess.check_output("cat | cat", shell=True, input=data), data)

    def test_a_parent_learns_how_its_child_ended(self):
        self.assertEqual(subprocess.call("exit 7", shell=True), 7)
        with subprocess.Popen(["sleep", str(LONG)]) as child:
            child.terminate()
        self.assertEqual(child.returncode, -signal.SIGTERM)

    def test_uuids_differ(self):
        lines = subprocess.check_output(["cat", *2 * ["/proc/sys/kernel/random/uuid"]], text=True).split()
        self.assertEqual([uuid.UUID(line).version for line in set(lines)], [4, 4])


class Connections(unittest.TestCase):
    def setUp(self):
        self.listener = socket.create_server(("127.0.0.1", 0))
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
        with self.assertRaises(OSError) as raised:
            socket.create_server(self.address)
        self.assertEqual(raised.exception.errno, errno.EADDRINUSE)

    def test_each_arrival_is_one_edge(self):
        with select.epoll() as epoll:
            epoll.register(self.callee, select.EPOLLIN | select.EPOLLET)
            for _ in range(2):
                self.caller.sendall(b"x")
                self.assertEqual([len(epoll.poll(LONG)), len(epoll.poll(0))], [1, 0])

    def test_a_read_obeys_its_timeout(self):
        self.callee.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("2q", 0, 20000))
        self.assertRaises(BlockingIOError, self.callee.recv, 1)

    def test_datagrams_keep_their_bounds(self):
        with socket.socket(type=socket.SOCK_DGRAM) as own:
            own.bind(("127.0.0.1", 0))
            for data in (b"first", b"second"):
                own.sendto(data, own.getsockname())
            self.assertEqual([own.recv(2), own.recvfrom(9)], [b"fi", (b"second", own.getsockname())])


unittest.main()
