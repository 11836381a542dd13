/* The search field. For example, `key:11 fail` finds the failed operations on key 11. */

let logTerms = [],
  searching = 0;
function search(text) {
  if ($("search").value !== text) $("search").value = text;
  run();
}
function run() {
  clearTimeout(searching);
  searching = 0;
  const words = $("search").value.trim().toLowerCase().split(/\s+/).filter(Boolean);
  logTerms = words.filter(w => !/^(key|process|p|f|node|value|error|outcome):|^#/.test(w));
  if (!words.length) {
    matches = matchSet = null;
    matchAt = -1;
    logTerms = [];
  } else {
    const tests = words.map(test);
    matches = [];
    for (let i = 0; i < N; i++) if (tests.every(fits => fits(i))) matches.push(i);
    matchSet = new Set(matches);
    matchAt = -1;
  }
  $("matches").textContent = matches
    ? matches.length.toLocaleString("en") + (matches.length === 1 ? " match" : " matches")
    : "";
  $("prev").disabled = $("next").disabled = !matches?.length;
  redraw();
}
const holds = (v, text) =>
  v !== null &&
  (Array.isArray(v)
    ? v.some(part => holds(part, text)) || show(v).toLowerCase() === text
    : String(v).toLowerCase() === text);
function test(word) {
  const m = /^(key|process|p|f|node|value|error|outcome):(.*)$/.exec(word);
  if (/^#\d+$/.test(word)) {
    const n = Number(word.slice(1));
    return i => index[i] === n || (O.c[i] >= 0 && index[i] + O.c[i] === n);
  }
  const named = { failed: 2, fail: 2, unknown: 3, info: 3, ok: 1, open: 0 };
  if (m) {
    const v = m[2];
    if (m[1] === "key") return i => key(i) !== null && show(key(i)).toLowerCase() === v;
    if (m[1] === "process" || m[1] === "p") return i => String(O.p[i]) === v;
    if (m[1] === "f") {
      const ok = D.functions.map(n => n.toLowerCase().startsWith(v));
      return i => ok[O.f[i]];
    }
    if (m[1] === "node") return i => node(i) !== null && node(i).toLowerCase() === v;
    if (m[1] === "value") return i => holds(O.v[i], v);
    if (m[1] === "outcome") return i => outcome[i] === named[v];
    const ok = D.errors.map(e => e.toLowerCase().includes(v));
    return i => O.e[i] >= 0 && ok[O.e[i]];
  }
  if (word in named) return i => outcome[i] === named[word];
  const ef = D.errors.map(e => e.toLowerCase().includes(word)),
    ff = D.functions.map(n => n.toLowerCase() === word);
  return i =>
    ff[O.f[i]] ||
    (O.e[i] >= 0 && ef[O.e[i]]) ||
    holds(O.v[i], word) ||
    (key(i) !== null && show(key(i)).toLowerCase() === word) ||
    node(i) === word;
}
function step(by) {
  if (searching) run(); // Enter was pressed before the delayed search ran.
  if (!matches?.length) return;
  if (matchAt < 0) {
    const from =
      by > 0 ? matches.findIndex(i => start[i] >= view.from) : matches.findLastIndex(i => start[i] <= view.to);
    matchAt = from < 0 ? (by > 0 ? 0 : matches.length - 1) : from;
  } else matchAt = (matchAt + by + matches.length) % matches.length;
  $("matches").textContent = (matchAt + 1).toLocaleString("en") + " of " + matches.length.toLocaleString("en");
  reveal(matches[matchAt]);
}
