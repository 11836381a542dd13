// These files are compiled as part of the user's module, and the oldest modules of the course have this version.
module raftlab/mit

go 1.15

require raftlab v0.0.0

replace raftlab => ../go
