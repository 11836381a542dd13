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
  $("match-more").textContent = `Show more (${left.toLocaleString("en")} left)`;
}
$("match-more").onclick = addMatches;

function matchRow(i) {
  const began = el("button", { class: "link", type: "button", onclick: () => reveal(i) }, at(start[i]));
  const swatch = el("span", { class: "swatch", style: `background:var(--${OUT[outcome[i]]})` });
  const via = node(i) && askedNode(i) && node(i) !== askedNode(i) ? " via " + askedNode(i) : "";
  return el(
    "tr",
    {},
    el("td", { class: "num" }, began),
    el("td", { class: "num" }, client(i)),
    el("td", { class: "wide" }, swatch, title(i)),
    el("td", {}, OUT_WORDS[outcome[i]]),
    el("td", { class: "num" }, O.d[i] < 0 ? "–" : duration(O.d[i])),
    el("td", {}, (node(i) || askedNode(i) || "") + via),
    el("td", { class: "wide muted" }, shorten(error(i) || "", 80)),
    el("td", { class: "num muted" }, "#" + index[i]),
  );
}
