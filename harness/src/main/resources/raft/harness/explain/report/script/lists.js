/* The lists below the timeline: the operations and log lines in the visible time range. */

let listTimer = 0;
function scheduleLists() {
  clearTimeout(listTimer);
  listTimer = setTimeout(fillLists, 120);
}
function row(i, current) {
  return el(
    "button",
    { type: "button", "aria-current": current ? "true" : false, onclick: () => reveal(i) },
    el("span", { class: "mono" }, at(start[i])),
    el("span", {}, el("span", { class: "swatch", style: "background:var(--" + OUT[outcome[i]] + ")" }), title(i)),
    el("span", { class: "muted" }, "client " + client(i) + " · " + OUT_WORDS[outcome[i]]),
  );
}
function fillLists() {
  fillReplay();
  fillOrder();
  const LIMIT = 120,
    shown = [];
  let count = 0;
  // Operations are sorted by start time. One that started before the view can still be in it, if it took long enough.
  for (let i = lowerBound(start, time => time, view.from - D.longest); i < N && start[i] <= view.to; i++)
    if (end[i] >= view.from && count++ < LIMIT) shown.push(i);
  $("list-title").replaceChildren(
    "Operations in view ",
    el("span", {}, count.toLocaleString("en") + (count > LIMIT ? ", the first " + LIMIT + " are listed" : "")),
  );
  $("list").replaceChildren(...shown.map(i => row(i, selected?.op === i)));
  if (!shown.length) $("list").append(el("div", { class: "empty" }, "No operation here."));
  const logs = [];
  for (const n of D.nodes)
    for (const l of n.logs)
      if (
        l[0] >= view.from &&
        l[0] <= view.to &&
        (!logTerms.length || logTerms.every(w => l[2].toLowerCase().includes(w)))
      )
        logs.push([l[0], n.id, l]);
  logs.sort((a, b) => a[0] - b[0]);
  $("logs-count").textContent =
    logs.length.toLocaleString("en") + (logs.length > 300 ? ", the first 300 are listed" : "");
  $("loglist").replaceChildren(
    ...logs
      .slice(0, 300)
      .map(([when, id, l]) =>
        el(
          "div",
          { class: "log " + ["", "warn", "error"][l[1]] },
          el("span", { class: "mono muted" }, at(when)),
          el("span", {}, id),
          el("span", {}, folded(l[2])),
        ),
      ),
  );
}
