/* Replay: a slider chooses a moment in the visible part of the timeline. A table shows the role and the log of each node at that moment. */

const ENTRIES_SHOWN = 8;
const REPLAY_MILLIS = 10_000;
let moment = failures.length ? failures[0].to : runStart;
let playing = 0;

/* The acknowledged writes, by "index/term". Nodes in containers do not report their log entries, so the table shows these writes. */
const writtenAt = new Map();
for (let i = 0; i < N; i++)
  if (O.log && O.log[i] && outcome[i] === 1 && !brings(f(i))) writtenAt.set(O.log[i] + "/" + O.term[i], title(i));

/* A node's reported state at one moment. Moving forward applies only the new changes; moving back starts over. */
class NodeHistory {
  constructor(node) {
    this.node = node;
    this.reportsLog = node.changes.some(change => change[1] === "log");
    this.restart();
  }
  restart() {
    this.next = 0;
    this.time = -Infinity;
    // The page may omit the node's earliest state changes. Then nothing is known until the node reports again.
    const unknown = this.node.startsLate || !this.node.changes.length;
    this.vote = unknown ? undefined : null;
    this.commit = unknown ? undefined : 0;
    this.last = unknown ? undefined : 0;
    this.entries = new Map();
  }
  goTo(time) {
    if (time < this.time) this.restart();
    this.time = time;
    const changes = this.node.changes;
    while (this.next < changes.length && changes[this.next][0] <= time) this.apply(changes[this.next++]);
    // If the page omits the node's later state changes, the state is unknown from here on.
    if (this.node.endsEarly && this.next === changes.length) {
      this.vote = this.commit = this.last = undefined;
      this.entries.clear();
    }
  }
  apply([, topic, term, value, text]) {
    if (topic === "vote") this.vote = { term, candidate: value };
    if (topic === "commit") this.commit = Number(value);
    if (topic === "truncate") this.last = Math.min(this.last ?? Infinity, Number(value) - 1);
    if (topic === "log") {
      const [index, entryTerm] = value.split("/").map(Number);
      this.entries.set(index, { term: entryTerm, text });
      this.last = index;
    }
  }
  /* Returns whether the node has an entry (`has` is "yes", "no", or "" if unknown), with its term and text if they are known. */
  entry(index) {
    if (this.reportsLog && index > this.last) return { has: "no" };
    const entry = this.reportsLog ? this.entries.get(index) : undefined;
    if (entry) return { has: "yes", ...entry };
    return { has: index <= this.commit ? "yes" : "" };
  }
}
const nodeHistories = D.nodes.map(node => new NodeHistory(node));

function setMoment(time) {
  moment = Math.max(view.from, Math.min(view.to, time));
  redraw();
}

/* A line through the diagram at the chosen moment. */
function drawMoment() {
  if (!D.nodes.length || moment < view.from || moment > view.to) return;
  c.strokeStyle = c.fillStyle = colors.accent;
  c.lineWidth = 1.5;
  line(x(moment), rows.axis.y + 14, x(moment), H);
  c.beginPath();
  c.moveTo(x(moment) - 5, rows.axis.y + 12);
  c.lineTo(x(moment) + 5, rows.axis.y + 12);
  c.lineTo(x(moment), rows.axis.y + 19);
  c.fill();
}

function fillReplay() {
  if (!D.nodes.length) return;
  if (moment < view.from || moment > view.to) setMoment(moment);
  const slider = $("moment"),
    roles = D.nodes.map(node => roleAt(node, moment));
  slider.value = Math.round(((moment - view.from) / (view.to - view.from)) * slider.max);
  $("moment-time").textContent = clock(moment);
  const leaders = D.nodes.filter((node, i) => roles[i]?.[1] === "leader").map(node => node.id);
  slider.ariaValueText = clock(moment) + ", " + (leaders.length ? "leader " + leaders.join(" and ") : "no leader");
  nodeHistories.forEach(history => history.goTo(moment));
  $("replay-head").replaceChildren(
    el("th", { scope: "col" }, "node"),
    ...D.nodes.map(n => el("th", { scope: "col" }, n.id)),
  );
  $("replay-body").replaceChildren(
    fieldRow("role", i => (roles[i] ? (roles[i][1] === "down" ? "no answer" : roles[i][1] || "?") : "?")),
    fieldRow("term", i => (roles[i] && /^(?!down$)./.test(roles[i][1]) ? roles[i][2] : "?")),
    fieldRow("vote", i => voteAt(nodeHistories[i], roles[i])),
    fieldRow("committed", i => nodeHistories[i].commit ?? "?"),
    ...entryRows(),
  );
}

const fieldRow = (name, value) =>
  el("tr", {}, el("th", { scope: "row" }, name), ...D.nodes.map((_, i) => el("td", {}, String(value(i)))));

/* A vote counts only in its own term. */
const voteAt = ({ vote }, role) =>
  vote === undefined ? "?" : vote && role && vote.term === role[2] ? vote.candidate : "–";

/* One row for each of the newest entries, the oldest first. If the nodes disagree about an entry, its cells are marked. */
function entryRows() {
  const newest = Math.max(0, ...nodeHistories.map(history => Math.max(history.last ?? 0, history.commit ?? 0))),
    tableRows = [];
  for (let index = Math.max(1, newest - ENTRIES_SHOWN + 1); index <= newest; index++) {
    const entries = nodeHistories.map(history => history.entry(index)),
      known = entries.find(entry => entry.text !== undefined),
      differ = entries.some(entry => entry.term && known?.term && entry.term !== known.term);
    const text = differ ? "" : (known?.text ?? writtenText(index));
    tableRows.push(
      el(
        "tr",
        { class: "entry" },
        el("th", { scope: "row" }, String(index), text ? entryText(text, "muted") : ""),
        ...entries.map((entry, i) => entryCell(entry, index <= nodeHistories[i].commit, differ)),
      ),
    );
  }
  return tableRows;
}

/* Returns the write that was acknowledged at an index. Several writes at one index are a contradiction, and all are shown. */
function writtenText(index) {
  const found = [...writtenAt].filter(([place]) => place.startsWith(index + "/")).map(([, text]) => text);
  return found.join(" or ");
}

function entryCell({ has, term, text }, committed, differ) {
  if (!has) return el("td", { title: "not reported" }, "?");
  if (has === "no") return el("td", { class: "muted", title: "not in the log" }, "–");
  const words = (committed ? "✓" : "○") + (term ? " T" + term : "");
  const title = committed ? "committed" : "in the log, not committed";
  return el("td", { class: differ ? "no" : "", title }, words, differ && text ? entryText(text, "") : "");
}

/* The style sheet cuts the text to a width that leaves room for the nodes. The tooltip has more of it. */
const entryText = (text, style) =>
  el("span", { class: "entry-text " + style, title: shorten(text) }, " " + shorten(text));

function play() {
  if (playing) return pause();
  if (moment >= view.to) moment = view.from;
  let last = performance.now();
  $("play").textContent = "Pause";
  playing = requestAnimationFrame(function next(now) {
    setMoment(moment + ((now - last) / REPLAY_MILLIS) * (view.to - view.from));
    last = now;
    fillReplay();
    if (moment >= view.to) pause();
    else playing = requestAnimationFrame(next);
  });
}
function pause() {
  cancelAnimationFrame(playing);
  playing = 0;
  $("play").textContent = "Replay";
}

$("replay").hidden = !D.nodes.length;
$("play").onclick = play;
$("moment").addEventListener("input", () => {
  if (playing) pause();
  setMoment(view.from + ($("moment").value / $("moment").max) * (view.to - view.from));
  fillReplay();
});
$("replay-unknown").textContent = !D.nodes.some(node => node.changes.length)
  ? "? means unknown: these nodes did not report their votes, commits or logs."
  : !nodeHistories.every(history => history.reportsLog)
    ? "? means unknown: these nodes report their commit index, but not their log entries."
    : D.nodes.some(node => node.startsLate || node.endsEarly)
      ? "? means unknown: this page has the nodes' states only near the " + (failures.length ? "failure." : "run's end.")
      : "";
