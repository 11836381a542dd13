<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="raft nightly" tests="4" failures="2" errors="0" skipped="0" time="141.754">
  <testcase classname="nightly" name="canary, sim" time="7.620"><properties><property name="seed" value="539311802"/></properties></testcase>
  <testcase classname="nightly" name="register, all, run, 5 nodes" time="98.214"><properties><property name="seed" value="579633552"/></properties><failure type="new: a broken rule of Raft: leader completeness (§5.4)" message="Stale read of key 4: n2 returned nil, but 19 had been written 290 ms earlier.">register:keys=3,per-key=16, partition, run, 3 nodes, seed 579633552
leader completeness (§5.4): n2 leads term 3 and has an entry of term 3 at index 37, where n1 had committed another one in term 1
  n1 to n2: {type: &quot;append&quot;, start: 30, before: 1, commit: 114, entries: [19 more, {term: 1, op: &quot;cas 1000000 31 33&quot;}], from: 0, term: 1}
  n2 to n1: {type: &quot;append&quot;, start: 37, before: 1, commit: 36, entries: [{term: 3, op: &quot;noop &lt;i/id=marked&gt;y&lt;/i&gt;&quot;}], from: 1, term: 3}
state machine safety (§5.4.3): n2 leads term 3 and has committed an entry of term 3 at index 37, where n1 had committed another one in term 1
  n1 to n2: {type: &quot;append&quot;, start: 30, before: 1, commit: 117, entries: [19 more, {term: 1, op: &quot;cas 1000000 31 33&quot;}], from: 0, term: 1}
  n2 to n1: {type: &quot;append&quot;, start: 37, before: 1, commit: 38, entries: [1 more, {term: 3, op: &quot;get 4&quot;}], from: 1, term: 3}
committed entries are on a majority (§5.3): n1 committed index 119 in term 4, but only 1 of the nodes had acknowledged it
  n1 to n2: {type: &quot;append&quot;, start: 100, before: 3, commit: 120, entries: [{term: 4, op: &quot;noop &lt;i/id=marked&gt;y&lt;/i&gt;&quot;}], from: 0, term: 4}
committed entries are on a majority (§5.3): n2 committed index 117 in term 3, but only 1 of the nodes had acknowledged it
  n2 to n1: {type: &quot;append&quot;, start: 37, before: 1, commit: 36, entries: [{term: 3, op: &quot;noop &lt;i/id=marked&gt;y&lt;/i&gt;&quot;}], from: 1, term: 3}
  n2 to n1: {type: &quot;append&quot;, start: 98, before: 3, commit: 118, entries: [19 more, {term: 3, op: &quot;cas 9 57 58&quot;}], from: 1, term: 3}
To repeat: /lab/raft replay nights/nightly/20270102T143527/runs/register/20270102T143546-579633552
To explain: /lab/raft why nights/nightly/20270102T143527/runs/register/20270102T143546-579633552

register:keys=3,per-key=16, none, run, 3 nodes, seed 579633553
committed entries are on a majority (§5.3): n1 committed index 9 in term 1, but only 1 of the nodes had acknowledged it
  n1 to n2: {type: &quot;append&quot;, start: 1, before: 0, commit: 0, entries: [{term: 1, op: &quot;noop &lt;i/id=marked&gt;y&lt;/i&gt;&quot;}], from: 0, term: 1}
  n1 to n2: {type: &quot;append&quot;, start: 9, before: 1, commit: 9, entries: [1 more, {term: 1, op: &quot;cas 1000000001 1 2&quot;}], from: 0, term: 1}
committed entries are on a majority (§5.3): n1 committed index 13 in term 1, but only 1 of the nodes had acknowledged it
  n1 to n2: {type: &quot;append&quot;, start: 1, before: 0, commit: 0, entries: [{term: 1, op: &quot;noop &lt;i/id=marked&gt;y&lt;/i&gt;&quot;}], from: 0, term: 1}
  n1 to n2: {type: &quot;append&quot;, start: 12, before: 1, commit: 13, entries: [2 more, {term: 1, op: &quot;get 1000000000&quot;}], from: 0, term: 1}
To repeat: /lab/raft replay nights/nightly/20270102T143527/runs/register/20270102T143633-579633553
To explain: /lab/raft why nights/nightly/20270102T143527/runs/register/20270102T143633-579633553</failure></testcase>
  <testcase classname="nightly" name="cas-register, all, run, 5 nodes" time="43.540"><properties><property name="seed" value="639550249"/></properties><failure type="new: a broken rule of Raft: committed entries are on a majority (§5.3)" message="committed entries are on a majority (§5.3): n1 committed index 12 in term 1, but only 1 of the nodes had acknowledged it   n1 to n2: {type: &quot;append&quot;, start: 1, before: 0, commit: 0, entries: [{term: 1, op: &quot;noop &lt;i/id=marked&gt;y&lt;/i&gt;&quot;}], from: 0, term: 1}   n1 to n2: {type: &quot;append&quot;, start: 11, before: 1, commit: 12, entries: [2 more, {term: 1, op: &quot;get 1000000000&quot;}], from: 0, term: 1}">cas-register, none, run, 3 nodes, seed 639550249
committed entries are on a majority (§5.3): n1 committed index 12 in term 1, but only 1 of the nodes had acknowledged it
  n1 to n2: {type: &quot;append&quot;, start: 1, before: 0, commit: 0, entries: [{term: 1, op: &quot;noop &lt;i/id=marked&gt;y&lt;/i&gt;&quot;}], from: 0, term: 1}
  n1 to n2: {type: &quot;append&quot;, start: 11, before: 1, commit: 12, entries: [2 more, {term: 1, op: &quot;get 1000000000&quot;}], from: 0, term: 1}
committed entries are on a majority (§5.3): n1 committed index 13 in term 1, but only 1 of the nodes had acknowledged it
  n1 to n2: {type: &quot;append&quot;, start: 1, before: 0, commit: 0, entries: [{term: 1, op: &quot;noop &lt;i/id=marked&gt;y&lt;/i&gt;&quot;}], from: 0, term: 1}
  n1 to n2: {type: &quot;append&quot;, start: 11, before: 1, commit: 13, entries: [2 more, {term: 1, op: &quot;get 1000000000&quot;}], from: 0, term: 1}
To repeat: /lab/raft replay nights/nightly/20270102T143527/runs/cas-register/20270102T143728-639550249
To explain: /lab/raft why nights/nightly/20270102T143527/runs/cas-register/20270102T143728-639550249</failure></testcase>
  <testcase classname="nightly" name="whole night" time="0.000"></testcase>
</testsuite>
