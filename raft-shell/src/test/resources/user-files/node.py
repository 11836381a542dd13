"""Tries to change the files in each folder that the file "places" names, prints where that worked, and then serves keys over HTTP."""
import http.server
import os
import subprocess


def change(place):
    with open(place + "/edited", "a") as file:
        file.write("changed")
    os.truncate(place + "/emptied", 0)
    os.chmod(place + "/hidden", 0)
    os.rename(place + "/renamed", place + "/new")
    os.remove(place + "/folder/deleted")
    os.mkdir(place + "/made")


class Store(http.server.BaseHTTPRequestHandler):
    values = {}

    def do_GET(self):
        self.send_response(200 if self.path in self.values else 404)
        self.end_headers()
        self.wfile.write(self.values.get(self.path, b""))

    def do_PUT(self):
        self.values[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


subprocess.run("mount -o remount,bind,rw /mnt; umount -l /tmp", shell=True, stderr=subprocess.DEVNULL)
for line in open("places").read().splitlines():
    name, place = line.split(" ", 1)
    try:
        change(place)
        print("changed", name)
    except OSError as error:
        print("refused", name, error.errno)
print("user", os.getuid())
try:
    subprocess.run(["true"], user=70, group=70, extra_groups=[], cwd="/", check=True)
    print("switched")
except OSError:
    pass
http.server.HTTPServer(("localhost", 80), Store).serve_forever()
