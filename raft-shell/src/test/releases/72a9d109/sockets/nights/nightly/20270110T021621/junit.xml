<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="raft nightly" tests="2" failures="1" errors="0" skipped="0" time="159.489">
  <testcase classname="nightly" name="register, all, run, 3 nodes" time="159.489"><properties><property name="seed" value="300815300"/></properties><failure type="new: a stall [wrong clock]" message="The cluster has stalled. In 30 s in which only n2 was cut off, it accepted no write.">Register:keys=3,per-key=16 workload, partition and clock and disk faults, 3 local nodes, seed 300815300
The cluster has stalled. In 30 s in which only n2 was cut off, it accepted no write.
The cluster waits for n1, which refuses. n1 rejected 730 appends of n3. It keeps rejecting those after index 81, which it had acknowledged before a restart.
Where to look (a guess, not a proof): node.py:52 write()
First and last seen in digest 6228267f (nightly run 20270110T021621).
To repeat: /lab/raft replay nights/nightly/20270110T021621/runs/register/20270110T021711-300815300
To explain: /lab/raft why nights/nightly/20270110T021621/runs/register/20270110T021711-300815300

Register:keys=3,per-key=16 workload, partition and clock and disk faults, 3 local nodes, seed 300815290
The cluster has stalled. In 30 s in which only n1 was cut off, it accepted no write.
The cluster waits for n3, which repeats one exchange. n2 rejected 931 appends of n3, but n3 keeps sending them after index 42.
Where to look (a guess, not a proof): node.py:126 datagram_received()
First and last seen in digest 6228267f (nightly run 20270110T021621).
To repeat: /lab/raft replay nights/nightly/20270110T021621/runs/register/20270110T021629-300815290
To explain: /lab/raft why nights/nightly/20270110T021621/runs/register/20270110T021629-300815290</failure></testcase>
  <testcase classname="nightly" name="whole night" time="0.000"></testcase>
</testsuite>
