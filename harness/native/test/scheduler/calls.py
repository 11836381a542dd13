"""What Linux promises about the calls that the scheduler replaces. These tests must pass with it and without it."""
import ctypes
import fcntl
import mmap
import os
import resource
import select
import signal
import struct
import subprocess
import tempfile
import threading
import time
import unittest
import uuid

SHORT = 0.02
LONG = 60
LIBC = ctypes.CDLL(None, use_errno=True)
HOUR = 3600
AT_FDCWD = -100
# The numbers of calls that the C library avoids or answers itself. arm64 lacks the old ones.
HAS_OLD_CALLS = os.uname().machine == "x86_64"
STAT, LSTAT, UTIME, TIME, UTIMES = 4, 6, 132, 201, 235
FSTAT, GETTIMEOFDAY, CLOCK_GETTIME, GETCPU = (5, 96, 228, 309) if HAS_OLD_CALLS else (80, 169, 113, 168)
ADJTIMEX, CLOCK_ADJTIME = (159, 305) if HAS_OLD_CALLS else (171, 266)
IO_SETUP, IO_GETEVENTS, IO_SUBMIT = (206, 208, 209) if HAS_OLD_CALLS else (0, 4, 2)


def call(number, *arguments):
    return LIBC.syscall(number, *(ctypes.c_long(one) if isinstance(one, int) else one for one in arguments))


def old(*cases):
    return cases if HAS_OLD_CALLS else ()


def read(path):
    with open(path, "rb") as file:
        return file.read()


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

    def test_a_call_restarts_with_its_own_arguments(self):
        signal.signal(signal.SIGALRM, lambda *_: None)
        signal.siginterrupt(signal.SIGALRM, False)
        reader, writer = os.pipe()
        with subprocess.Popen("sleep 0.04; echo x; sleep 0.04", shell=True, stdout=writer) as child:
            signal.setitimer(signal.ITIMER_REAL, SHORT / 2, SHORT / 2)
            results = [LIBC.read(reader, ctypes.create_string_buffer(9), 9), LIBC.waitpid(child.pid, None, 0)]
            signal.setitimer(signal.ITIMER_REAL, 0)
        self.assertEqual(results, [2, child.pid])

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


class Clocks(unittest.TestCase):
    def test_calls_take_time(self):
        reader, writer = os.pipe()
        for work in (lambda: read(__file__), lambda: [os.write(writer, bytes(4096)) for _ in range(8)]):
            began = time.monotonic_ns()
            work()
            self.assertGreaterEqual(time.monotonic_ns() - began, 1000)

    def test_a_float_shows_the_time_of_a_computation(self):
        began = time.time()
        sum(range(100000))
        self.assertGreater(time.time(), began)

    def test_a_loop_can_wait_until_two_readings_are_far_apart(self):
        for parity in range(2):
            time.sleep(SHORT)
            for _ in range(parity):
                time.monotonic()
            while abs(time.monotonic_ns() - time.monotonic_ns()) < 2000:
                pass

    def test_all_ways_to_read_the_date_agree(self):
        buffer = ctypes.create_string_buffer(16)
        seconds = [call(number, 0) for number in old(TIME)]
        for arguments in ((GETTIMEOFDAY, buffer, 0), (CLOCK_GETTIME, time.CLOCK_REALTIME, buffer)):
            call(*arguments)
            seconds.append(struct.unpack("2q", buffer)[0])
        state = ctypes.create_string_buffer(256)
        for arguments in ((ADJTIMEX, state), (CLOCK_ADJTIME, time.CLOCK_REALTIME, state)):
            self.assertGreaterEqual(call(*arguments), 0)
            seconds.append(struct.unpack_from("q", state, 72)[0])
        for one in seconds:
            self.assertAlmostEqual(one, time.time(), delta=LONG)

    def test_all_ways_to_read_the_processor_time_agree(self):
        fields = read("/proc/self/stat").rsplit(b")", 1)[1].split()
        usage = resource.getrusage(resource.RUSAGE_SELF)
        for one in (sum(os.times()[:2]), usage.ru_utime + usage.ru_stime, (int(fields[11]) + int(fields[12])) / 100):
            self.assertAlmostEqual(one, time.process_time(), delta=1)

    def test_an_alarm_tells_what_is_left(self):
        signal.alarm(HOUR)
        self.assertAlmostEqual(signal.getitimer(signal.ITIMER_REAL)[0], HOUR, delta=LONG)
        self.assertAlmostEqual(signal.alarm(0), HOUR, delta=LONG)

    def test_a_timer_descriptor_tells_what_is_left(self):
        timer = LIBC.timerfd_create(time.CLOCK_MONOTONIC, 0)
        setting = ctypes.create_string_buffer(struct.pack("4q", 0, 0, HOUR, 0), 32)
        LIBC.timerfd_settime(timer, 0, setting, None)
        LIBC.timerfd_gettime(timer, setting)
        self.assertAlmostEqual(struct.unpack("4q", setting)[2], HOUR, delta=LONG)

    def test_a_posix_timer_queues_one_signal_and_counts_the_others(self):
        wanted = signal.SIGRTMIN + 1
        signal.pthread_sigmask(signal.SIG_BLOCK, [wanted])
        timer = ctypes.c_void_p()
        event = struct.pack("qiii44x", 7, wanted, 4, threading.get_native_id())
        self.assertEqual(LIBC.timer_create(time.CLOCK_MONOTONIC, event, ctypes.byref(timer)), 0)
        setting = ctypes.create_string_buffer(struct.pack("4q", 0, 1000000, 0, 1000000), 32)
        LIBC.timer_settime(timer, 0, setting, None)
        time.sleep(SHORT)
        self.assertEqual(signal.sigtimedwait([wanted], LONG).si_code, -2)
        self.assertGreaterEqual(LIBC.timer_getoverrun(timer), 18)
        LIBC.timer_gettime(timer, setting)
        self.assertEqual(struct.unpack("4q", setting)[:3], (0, 1000000, 0))
        self.assertEqual([LIBC.timer_delete(timer), LIBC.timer_gettime(timer, setting)], [0, -1])


class Machine(unittest.TestCase):
    def test_the_counts_of_processors_agree(self):
        self.assertEqual(read("/proc/cpuinfo").count(b"processor\t"), os.cpu_count())
        self.assertEqual(read("/proc/stat").count(b"\ncpu"), os.cpu_count())
        current = ctypes.c_uint(99999)
        call(GETCPU, ctypes.byref(current), 0, 0)
        self.assertIn(current.value, os.sched_getaffinity(0))

    def test_the_sizes_of_the_memory_agree(self):
        self.assertEqual(int(read("/proc/meminfo").split()[1]) * 1024, os.sysconf("SC_PHYS_PAGES") * mmap.PAGESIZE)

    def test_the_uptime_agrees_with_the_clocks(self):
        uptime = float(read("/proc/uptime").split()[0])
        self.assertAlmostEqual(uptime, time.clock_gettime(time.CLOCK_BOOTTIME), delta=LONG)
        self.assertAlmostEqual(int(read("/proc/stat").split(b"btime")[1].split()[0]) + uptime, time.time(), delta=LONG)

    def test_a_process_finds_itself(self):
        with open("/proc/self/stat", "rb", buffering=0) as file:
            fields = b"".join(iter(lambda: file.read(7), b"")).split()
        self.assertEqual([len(fields), int(fields[0]), fields[2]], [52, os.getpid(), b"R"])
        self.assertRegex(read("/proc/self/status"), rb"\nVmRSS:\s+[1-9]\d* kB\n")
        self.assertRegex(read("/proc/self/status"), rb"\nCpus_allowed:\t[0-9a-f]")
        self.assertIn(b" / ", read("/proc/self/mounts"))


class Files(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(folder.name)
        self.file = os.open("file", os.O_RDWR | os.O_CREAT)
        self.addCleanup(os.close, self.file)

    def assert_is_new(self, seconds):
        self.assertAlmostEqual(seconds, time.time(), delta=LONG)

    def test_each_change_stamps_the_file(self):
        for change in (lambda: os.write(self.file, b"x"), lambda: os.ftruncate(self.file, 9), lambda: os.truncate("file", 1),
                       lambda: os.close(os.open("file", os.O_WRONLY | os.O_TRUNC)), lambda: os.utime(self.file),
                       *old(lambda: call(UTIME, b"file", 0), lambda: call(UTIMES, b"file", 0))):
            os.utime("file", (1, 2))
            self.assertEqual(os.stat("file")[7:9], (1, 2))
            change()
            self.assert_is_new(os.stat("file").st_mtime)

    def test_each_change_of_a_name_stamps_the_folder(self):
        for change, *names in ((os.mkdir, "a"), (os.rename, "a", "b"), (os.rmdir, "b"), (os.link, "file", "c"), (os.symlink, "c", "d"),
                               (os.unlink, "c")):
            os.utime(".", (1, 2))
            change(*names)
            self.assert_is_new(os.stat(".").st_mtime)
        self.assertEqual(sorted(os.listdir()), ["d", "file"])

    def test_all_ways_to_read_a_time_agree(self):
        status = ctypes.create_string_buffer(256)
        for arguments in (*old((STAT, b"file"), (LSTAT, b"file")), (FSTAT, self.file)):
            call(*arguments, status)
            self.assert_is_new(struct.unpack_from("q", status, 88)[0])
        LIBC.statx(AT_FDCWD, b"file", 0, 0x40, status)
        self.assert_is_new(struct.unpack_from("q", status, 112)[0])
        with tempfile.TemporaryFile() as unnamed:
            self.assert_is_new(os.fstat(unnamed.fileno()).st_mtime)

    def test_all_ways_to_write_and_sync_work(self):
        os.posix_fallocate(self.file, 0, 2)
        with mmap.mmap(self.file, 2) as memory:
            memory[:] = b"ab"
            memory.flush()
        self.assertEqual(os.pwritev(self.file, [b"c", b"d"], 2, os.RWF_DSYNC), 2)
        self.assertEqual(os.copy_file_range(self.file, self.file, 2, 0, 4), 2)
        os.lseek(self.file, 6, os.SEEK_SET)
        self.assertEqual(os.sendfile(self.file, self.file, 2, 2), 2)
        os.fsync(self.file)
        os.fdatasync(self.file)
        self.assertEqual([LIBC.syncfs(self.file), read("file")], [0, b"abcdabcd"])

    def test_an_asynchronous_write_works(self):
        context = ctypes.c_ulong()
        data = ctypes.create_string_buffer(b"late")
        block = ctypes.create_string_buffer(struct.pack("16xHhiQQq16x", 1, 0, self.file, ctypes.addressof(data), 4, 0))
        if call(IO_SETUP, 1, ctypes.byref(context)) == 0:
            self.assertEqual(call(IO_SUBMIT, context, 1, ctypes.byref(ctypes.pointer(block))), 1)
            self.assertEqual([call(IO_GETEVENTS, context, 1, 1, ctypes.create_string_buffer(32), 0), read("file")], [1, b"late"])

    def test_a_process_that_watches_a_file_starves_no_other(self):
        with subprocess.Popen(["touch", "made"]):
            while not os.path.exists("made"):
                pass
        self.assertIn("made", os.listdir())

    def test_a_lock_of_a_range_waits_for_its_owner(self):
        with open("file", "wb") as other:
            fcntl.fcntl(other, fcntl.F_OFD_SETLK, struct.pack("hh28x", fcntl.F_WRLCK, 0))
            began = time.monotonic()
            thread = later(other.close)
            fcntl.lockf(self.file, fcntl.LOCK_EX)
            self.assertGreaterEqual(time.monotonic() - began, SHORT)
            thread.join()

    def test_either_side_of_a_fifo_waits_for_the_other(self):
        os.mkfifo("fifo")
        for script in ("sleep 0.02; echo x >fifo", "echo x >fifo"):
            with subprocess.Popen(script, shell=True):
                time.sleep(SHORT / 2)
                self.assertEqual(read("fifo"), b"x\n")


class Processes(unittest.TestCase):
    def test_timeout_ends_only_a_slow_command(self):
        self.assertEqual(subprocess.call(["timeout", str(LONG), "sleep", str(SHORT)]), 0)
        self.assertEqual(subprocess.call(["timeout", str(SHORT), "sleep", str(LONG)]), 124)

    def test_a_parent_can_wait_without_reaping(self):
        with subprocess.Popen("sleep 0.02; exit 7", shell=True) as child:
            self.assertEqual(os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT).si_status, 7)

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


unittest.main()
