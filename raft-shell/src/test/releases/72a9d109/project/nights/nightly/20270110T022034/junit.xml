<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="raft nightly" tests="3" failures="1" errors="0" skipped="0" time="6.076">
  <testcase classname="nightly" name="register, none, run, 1 nodes" time="2.834"><properties><property name="seed" value="159617458"/></properties></testcase>
  <testcase classname="nightly" name="register, disk-lost-writes, run, 1 nodes" time="3.242"><properties><property name="seed" value="132133822"/></properties><failure type="new: a lost write" message="Lost write of key 4: n1 acknowledged 11, but 2.8 s later n1 returned nil. No node ever returned 11 again.">Register workload, disk-lost-writes faults, 1 local node, seed 132133822
Lost write of key 4: n1 acknowledged 11, but 2.8 s later n1 returned nil. No node ever returned 11 again.
Likely cause: n1 at 3.341 s; probably broken: durability (Figure 2). n1 lacked the write after a restart.
First and last seen in digest 197cdaa4 (nightly run 20270110T022034).
To repeat: /lab/raft replay nights/nightly/20270110T022034/runs/register/20270110T022038-132133822
To explain: /lab/raft why nights/nightly/20270110T022034/runs/register/20270110T022038-132133822</failure></testcase>
  <testcase classname="nightly" name="whole night" time="0.000"></testcase>
</testsuite>
