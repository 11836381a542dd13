// The kit is compiled as part of the user's module, which may have a version as old as this.
module raftlab

go 1.15
