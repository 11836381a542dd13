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
  const filter = $("search").value.trim();
  matches = null;
  matchAt = -1;
  logTerms = [];
  $("filter-problem").textContent = "";
  try {
    const alternatives = parseFilter(filter);
    const bare = alternatives.flat().filter(term => !term.field && !term.isNegated && !term.values[0].startsWith("#"));
    logTerms = bare.map(term => term.values.join(",").toLowerCase());
    if (filter) matches = selectOperations(alternatives);
  } catch (problem) {
    if (!(problem instanceof FilterError)) throw problem;
    $("filter-problem").textContent = problem.message;
  }
  matchSet = matches && new Set(matches);
  $("matches").textContent = matches
    ? matches.length.toLocaleString("en") + (matches.length === 1 ? " match" : " matches")
    : "";
  $("prev").disabled = $("next").disabled = !matches?.length;
  // The picture of a key follows the selection, which would hide the answer to the filter.
  if (matchSet && selected?.op !== undefined && !matchSet.has(selected.op)) select(null);
  fillMatches();
  redraw();
  listeners.forEach(listen => listen());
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
