/* The theme, printing, the legend, and the first drawing of the page. */

function theme(name, keep) {
  document.documentElement.dataset.theme = name;
  $("theme").textContent = name === "dark" ? "Light" : "Dark";
  if (keep)
    try {
      localStorage.setItem("raftlab-theme", name);
    } catch (e) {
      /* a page opened from a file may have no localStorage */
    }
  readColors();
  redraw();
  charts();
  watchPlots();
}
$("theme").onclick = () => theme(document.documentElement.dataset.theme === "dark" ? "light" : "dark", true);
function resize() {
  layout();
  redraw();
  plots.forEach(p => p.setSize({ width: $("plots").clientWidth, height: p.height }));
}
new ResizeObserver(() => {
  if ($("frame").clientWidth !== W) resize();
}).observe($("frame"));
let before;
addEventListener("beforeprint", () => {
  before = document.documentElement.dataset.theme;
  theme("light");
  plots.forEach(follow);
  draw();
});
addEventListener("afterprint", () => theme(before));

const legend = [
  ["ok", "ok"],
  ["fail", "failed: certainly did not happen"],
  ["info", "unknown: may have happened"],
  ["leader", "leader"],
  ["candidate", "candidate"],
  ["follower", "follower"],
];
for (const [name, words] of legend)
  $("legend").append(el("span", {}, el("span", { class: "swatch", style: "background:var(--" + name + ")" }), words));
$("legend").append(
  el(
    "span",
    {},
    el("span", {
      class: "swatch",
      style:
        "background:repeating-linear-gradient(135deg,var(--fault) 0 1.5px,transparent 1.5px 4px);border:1px solid var(--fault)",
    }),
    "proven fault",
  ),
  el("span", {}, el("span", { class: "swatch", style: "border:1px dashed var(--fault)" }), "requested, not proven"),
);
if (failures.length)
  $("legend").append(
    el(
      "span",
      {},
      el("span", { class: "swatch", style: "border:2px solid var(--accused);background:none" }),
      failures[0].rule ? "broken invariant" : "part of the contradiction",
    ),
  );

/* Each group of messages (votes, appends, ...) gets a button that hides or shows the group. */
const usedPurposes = new Set(D.messageTypes.map(type => type[1]));
for (const [id, purpose] of Object.entries(PURPOSES)) {
  if (!usedPurposes.has(id)) continue;
  const sample = "border-top:" + (purpose.dash.length ? "2px dashed" : "2px solid") + " var(--" + purpose.color + ")";
  const button = el(
    "button",
    { type: "button", "aria-pressed": "true" },
    el("span", { class: "stroke", style: sample }),
    purpose.name,
  );
  button.onclick = () => {
    purpose.shown = !purpose.shown;
    button.setAttribute("aria-pressed", purpose.shown);
    redraw();
  };
  $("messages").append(button);
}
$("messages").hidden = !D.nodes.length;
if (D.messages.length) $("messages").append(el("span", { class: "no" }, "✕ lost"));
else $("messages").replaceChildren("No messages between nodes were recorded in this run.");
if (D.messagesIncomplete) {
  const [first, last] = [D.messages[0], D.messages.at(-1)].map(message => at(message[0]));
  $("messages").append("This page has the messages from " + first + " to " + last + "; messages.jsonl has all of them.");
}

$("logs").hidden = !D.nodes.some(n => n.logs.length);
readColors();
foldCells();
layout();
figure();
if (failing) showFailure();
followAddress();
draw();
window.raftFirstPicture = performance.now() - started;
window.raftFirstPictureSinceNavigation = performance.now();
$("theme").textContent = document.documentElement.dataset.theme === "dark" ? "Light" : "Dark";
setTimeout(() => {
  charts();
  watchPlots();
  window.raftReady = performance.now();
  document.documentElement.dataset.ready = "true";
}, 0);
window.raft = {
  view,
  plots,
  accused: accusedOps,
  setView,
  zoom,
  select,
  search,
  step,
  matches: () => matches?.map(i => index[i]),
  count: N,
  messages: findMessagesInView,
  isVisible: i => end[i] >= view.from && start[i] <= view.to,
  laneOf: i => lane[i],
  zoomTo: i => setView(start[i] - 1000, end[i] + 1000),
  indexOf: n => index.indexOf(n),
  place: i => {
    const r = canvas.getBoundingClientRect();
    return {
      x: (Math.max(x(start[i]), LABEL) + Math.min(x(Math.max(end[i], start[i])), W)) / 2,
      y: rows.lanes.y + (lane[i] + 0.5) * rows.lanes.each,
      width: r.width,
      height: r.height,
    };
  },
  draw,
};
