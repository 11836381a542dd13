<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="raft nightly" tests="3" failures="1" errors="0" skipped="1" time="99.087">
  <testcase classname="nightly" name="canary, sim" time="4.599"><properties><property name="seed" value="946582384"/></properties></testcase>
  <testcase classname="nightly" name="register, all, run, 5 nodes" time="99.087"><properties><property name="seed" value="732928140"/></properties><failure type="new: up-to-date (§5.4.1)" message="up-to-date (§5.4.1): n1 had acknowledged an entry of term 6 at index 41, but in term 7 it voted for n3, whose log ends with term 6 at index 40   n2 to n1: {type: &quot;append&quot;, start: 41, before: 6, commit: 40, entries: [{term: 6, op: &quot;set 5 24&quot;}], from: 1, term: 6}   n1 to n2: {type: &quot;has&quot;, index: 41, from: 0, term: 6}   n3 to n1: {type: &quot;vote?&quot;, last: [6, 41], from: 2, term: 7}   n1 to n3: {type: &quot;vote&quot;, from: 0, term: 7}">up-to-date (§5.4.1): n1 had acknowledged an entry of term 6 at index 41, but in term 7 it voted for n3, whose log ends with term 6 at index 40
  n2 to n1: {type: &quot;append&quot;, start: 41, before: 6, commit: 40, entries: [{term: 6, op: &quot;set 5 24&quot;}], from: 1, term: 6}
  n1 to n2: {type: &quot;has&quot;, index: 41, from: 0, term: 6}
  n3 to n1: {type: &quot;vote?&quot;, last: [6, 41], from: 2, term: 7}
  n1 to n3: {type: &quot;vote&quot;, from: 0, term: 7}
To repeat: ./raft test --run &#39;python3 node.py {index} {count} --careless&#39; --client &#39;python3 client.py&#39; --port &#39;{8000+index}&#39; --nodes 3 --workload register:keys=3,per-key=16 --time-limit 94s --rate 20.89 --concurrency 24 --seed 732928140 --timeout 1532ms --plan nights/nightly/20261231T220417/runs/register/20261231T220456-732928140.3/plan.json
To explain: raft why nights/nightly/20261231T220417/runs/register/20261231T220456-732928140.3</failure></testcase>
  <testcase classname="nightly" name="cas-register, all, run, 5 nodes" time="0.000"><skipped message="not tested in this nightly run"/></testcase>
</testsuite>
