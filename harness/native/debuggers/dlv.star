# Runs a stopped node in dlv up to the next line of the user's own code.
#
# The lab puts two lines before these: THREAD is the thread at the breakpoint, and FOLDERS has the project's folders.
# If no source is in them, all but the code of Go and gRPC counts as the user's.

DEPTH = 50
GOROUTINES_MAX = 2000
RUNTIME = "runtime/proc.go"

def is_written(file):
    return file.endswith(".go") and not file.endswith(".pb.go")

def is_in_project(file):
    return "/vendor/" not in file and any([file.startswith(folder + "/") for folder in FOLDERS])

def above_runtime(files):
    roots = [file[:-len(RUNTIME)] for file in files if file.endswith("/" + RUNTIME)]
    return [file for file in files if "golang.org/" not in file and not any([file.startswith(root) for root in roots])]

def innermost_returns(own, ids):
    stacks = [stacktrace(id, DEPTH).Locations for id in ids]
    found = [[frame.Location.PC for frame in stack if frame.Location.File in own][:1] for stack in stacks]
    return [place for places in found for place in places]

def main():
    files = above_runtime([file for file in sources("").Sources if is_written(file)])
    project = [file for file in files if is_in_project(file)]
    own = {file: True for file in project or files}
    places = innermost_returns(own, [thread.GoroutineID for thread in threads().Threads if thread.ID == THREAD and thread.GoroutineID])
    # A library may pass the message to a new call of the user's code, or to a goroutine that waits for it.
    if project or not places:
        places += innermost_returns(own, [goroutine.ID for goroutine in goroutines(0, GOROUTINES_MAX).Goroutines])
        places += [entry.PC for entry in find_location(None, "/./", False).Locations if entry.File in own]
    ids = [create_breakpoint({"Addr": place}).Breakpoint.ID for place in {place: True for place in places}]
    raw_command("continue")
    for id in ids:
        clear_breakpoint(id)
    dlv_command("list")
