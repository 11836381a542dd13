/* Unpacks the data of the run. Operations are stored as one array per field. Times are microseconds since the run began. */

const started = performance.now();
const $ = id => document.getElementById(id);
const css = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
const el = (tag, attributes = {}, ...children) => {
  const node = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name === "onclick") node.onclick = value;
    else if (value !== false && value != null) node.setAttribute(name, value === true ? "" : value);
  }
  node.append(...children);
  return node;
};

/* Returns the first position in a sorted list whose value is not less than the wanted one. */
function lowerBound(list, valueOf, wanted) {
  let low = 0,
    high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (valueOf(list[middle]) < wanted) low = middle + 1;
    else high = middle;
  }
  return low;
}

const text = atob($("data").textContent.trim());
const packed = new Uint8Array(text.length);
for (let i = 0; i < text.length; i++) packed[i] = text.charCodeAt(i);
$("data").remove();
const D = await new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"))).json();
const O = D.ops,
  N = O.t.length,
  OUT = ["open", "ok", "fail", "info"],
  OUT_WORDS = ["no answer", "ok", "failed", "unknown"];
const start = new Float64Array(N),
  end = new Float64Array(N),
  lane = new Int32Array(N),
  outcome = Uint8Array.from(O.o),
  index = new Float64Array(N);
let t = 0,
  ix = 0;
for (let i = 0; i < N; i++) {
  t += O.t[i];
  ix += O.i[i];
  start[i] = t;
  index[i] = ix;
  end[i] = O.d[i] < 0 ? -1 : t + O.d[i];
}
const runEnd = Math.max(D.end, 1),
  runStart = D.start;
const lanePerClient = D.clients.length <= 200;
const lanes = assignLanes();
const accused = new Map(D.accused.map(i => [i, true]));
const accusedOps = [];
for (let i = 0; i < N; i++) if (accused.has(index[i])) accusedOps.push(i);

/* Each client has a lane: a row in the timeline. Some tools record each operation as a new client.
   If there are that many, clients that do not overlap in time share a lane. */
function assignLanes() {
  const found = [];
  if (lanePerClient) {
    for (let i = 0; i < N; i++) {
      lane[i] = O.client[i];
      (found[lane[i]] ||= []).push(i);
    }
  } else {
    const last = new Map();
    for (let i = 0; i < N; i++) last.set(O.client[i], end[i] < 0 ? Infinity : end[i]);
    const of = new Map(),
      free = [];
    for (let i = 0; i < N; i++) {
      let l = of.get(O.client[i]);
      if (l === undefined) {
        l = free.findIndex(until => until < start[i]);
        if (l < 0) {
          l = free.length;
          free.push(0);
          found.push([]);
        }
        of.set(O.client[i], l);
        free[l] = last.get(O.client[i]);
      }
      lane[i] = l;
      found[l].push(i);
    }
  }
  const arrays = found.map(list => Int32Array.from(list));
  // An operation that never ended is drawn up to the next operation of its lane.
  for (const list of arrays)
    for (let j = 0; j < list.length; j++)
      if (end[list[j]] < 0) end[list[j]] = j + 1 < list.length ? start[list[j + 1]] : runEnd;
  return arrays;
}

const f = i => D.functions[O.f[i]],
  key = i => D.keys[O.k[i]],
  client = i => D.clients[O.client[i]],
  askedNode = i => D.nodeNames[O.asked[i]] ?? null,
  node = i => (O.n[i] < 0 ? null : D.nodeNames[O.n[i]]),
  error = i => (O.e[i] < 0 ? null : D.errors[O.e[i]]);
const show = v => (v === null ? "nil" : Array.isArray(v) ? "[" + v.map(show).join(", ") + "]" : String(v));
// In a history without times, one millisecond stands for one event.
const eventCount = us => Math.round(us / 1e3);
// A time is rounded down, as in the terminal, so that a filter which begins at that time finds its event.
const roundedDown = (us, digits) => (Math.floor(Math.round(us) / 10 ** (6 - digits)) / 10 ** digits).toFixed(digits);
const timeLabel = (us, digits) => (D.hasTimes ? roundedDown(us, digits) + " s" : "#" + eventCount(us));
function duration(us) {
  if (!D.hasTimes) return eventCount(us) + (eventCount(us) === 1 ? " event" : " events");
  if (us < 1000) return us.toFixed(0) + " µs";
  return us < 1e6 ? (us / 1e3).toFixed(us < 1e4 ? 2 : 1) + " ms" : (us / 1e6).toFixed(2) + " s";
}
const clock = us => {
  const span = view.to - view.from;
  return timeLabel(us, span > 2e7 ? 1 : span > 2e5 ? 3 : 6);
};
const at = us => timeLabel(us, 3);
// These operations are labelled with their result, all others with their arguments.
const brings = name => /^(read|get|acquire|dequeue|poll|pop|txn|generate|etcd)$/.test(name);
// Keys, values and log entries can have any length. The end stays, because a list grows there.
const TEXT_MAX = 200;
const shorten = (text, max = TEXT_MAX) =>
  text.length > max ? text.slice(0, max * 0.75) + "…" + text.slice(-max / 4) : text;
function words(name, k, ok, v) {
  const subject = name + (k === null ? "" : " " + shorten(show(k), TEXT_MAX / 4));
  if (brings(name) && ok) return subject + " → " + shorten(show(v));
  return v === null ? subject : subject + " " + shorten(show(v));
}
const title = i => words(f(i), key(i), outcome[i] === 1, O.v[i]);
const short = i => {
  const r = brings(f(i));
  return (
    f(i)[0] +
    " " +
    (key(i) === null ? "" : show(key(i)) + (O.v[i] === null && !(r && outcome[i] === 1) ? "" : "=")) +
    (O.v[i] === null ? (r && outcome[i] === 1 ? "nil" : "") : show(O.v[i]))
  );
};
