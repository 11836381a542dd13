/* The table of the operations that match the filter. */
/* global $, el, O, OUT, OUT_WORDS, start, index, outcome, at, duration, title, client, node, askedNode, error, shorten */
/* global matches, reveal */
/* exported fillMatches */

const MATCHES_PAGE = 100;

function fillMatches() {
  $("match-table").hidden = !matches || !matches.length;
  $("match-rows").replaceChildren();
  if (matches) addMatches();
}

function addMatches() {
  const shown = $("match-rows").children.length;
  $("match-rows").append(...matches.slice(shown, shown + MATCHES_PAGE).map(matchRow));
  const left = matches.length - $("match-rows").children.length;
  $("match-more").hidden = !left;
  $("match-more").textContent = `Show ${Math.min(left, MATCHES_PAGE)} more of ${left.toLocaleString("en")}`;
}
$("match-more").onclick = addMatches;

function matchRow(i) {
  const number = el("button", { class: "link", type: "button", onclick: () => reveal(i) }, String(index[i]));
  const swatch = el("span", { class: "swatch", style: `background:var(--${OUT[outcome[i]]})` });
  const via = node(i) && askedNode(i) && node(i) !== askedNode(i) ? " via " + askedNode(i) : "";
  return el(
    "tr",
    {},
    el("td", { class: "num" }, number),
    el("td", { class: "num" }, at(start[i])),
    el("td", { class: "num" }, O.d[i] < 0 ? "–" : duration(O.d[i])),
    el("td", { class: "num" }, client(i)),
    el("td", {}, swatch, OUT_WORDS[outcome[i]]),
    el("td", { class: "wide" }, title(i)),
    el("td", {}, (node(i) || askedNode(i) || "") + via),
    el("td", { class: "wide muted" }, shorten(error(i) || "", 80)),
  );
}
