<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="raft nightly" tests="3" failures="1" errors="0" skipped="0" time="5.761">
  <testcase classname="nightly" name="canary, sim" time="5.613"><properties><property name="seed" value="334020670"/></properties></testcase>
  <testcase classname="nightly" name="register, none, sim, 3 nodes" time="5.761"><properties><property name="seed" value="601058128"/></properties><failure type="new: a broken invariant: committed is durable on a majority (§5.3)" message="n3 commits index 2 of term 1, which is not durable on a majority.">Register workload, no faults, 3 simulated nodes, seed 601058128
n3 commits index 2 of term 1, which is not durable on a majority.
First wrong step: n3 at 0.565 s; broken: committed is durable on a majority (§5.3).
First and last seen in commit 72a9d109 (nightly run 20270110T021938).
To repeat: /lab/raft replay nights/nightly/20270110T021938/runs/register/20270110T021946-601058128
To explain: /lab/raft why nights/nightly/20270110T021938/runs/register/20270110T021946-601058128</failure></testcase>
  <testcase classname="nightly" name="whole night" time="0.000"></testcase>
</testsuite>
