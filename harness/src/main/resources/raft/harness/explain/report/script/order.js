/* The linearization of one key, as Porcupine draws it: each operation is a bar, with a point where it takes effect.
   Each event and each point has its own column, so the picture shows their order and not their times. */
/* global $, D, O, start, end, index, outcome, OUT, lowerBound, allOperations, show, shorten, title, client, at */
/* global view, matches, selected, select, CHARACTER_WIDTH */
/* exported fillOrder */

const ORDER_WINDOW = 24;
const ORDER_ROW = 44;
let shownOrder = null;

function svg(tag, attributes, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

/* Returns the number of the key to draw, or -1: that of the selected operation, or the only one that matches. */
function keyToDraw() {
  if (selected && selected.op !== undefined) return O.k[selected.op];
  const candidates = matches || allOperations;
  return candidates.length && candidates.every(i => O.k[i] === O.k[candidates[0]]) ? O.k[candidates[0]] : -1;
}

/* Returns the operation that an event begins, or -1 if it is not on this page. */
function operationAt(event) {
  const i = lowerBound(index, one => one, event);
  return index[i] === event ? i : -1;
}

function unpackOrder({ events, states, misfit }) {
  const points = [];
  let event = 0;
  let state = "";
  events.forEach((step, rank) => {
    event += step;
    state = states[rank] === 0 ? state : states[rank];
    const op = operationAt(event);
    if (op >= 0) points.push({ op, state, number: rank + 1 });
  });
  return { points, misfit: misfit < 0 ? -1 : operationAt(misfit) };
}

/* Returns the first point to draw: near the selected operation, or else at the first match in view. */
function firstPoint({ points, misfit }) {
  const op = selected ? selected.op : undefined;
  const own = points.findIndex(point => point.op === op);
  const shown = (matches || []).find(i => end[i] >= view.from);
  const time = op !== undefined ? start[op] : shown !== undefined ? start[shown] : view.from;
  const near = own >= 0 ? own : points.findIndex(point => end[point.op] >= time && start[point.op] >= time);
  const isAtEnd = near < 0 || op === misfit;
  return Math.max(0, Math.min(points.length - ORDER_WINDOW, isAtEnd ? Infinity : near - 2));
}

function fillOrder() {
  const key = D.orders ? keyToDraw() : -1;
  $("order").hidden = key < 0;
  if (key < 0) return;
  const name = D.keys[key] === null ? "the history" : "key " + shorten(show(D.keys[key]), 40);
  shownOrder = D.orders[key] ? unpackOrder(D.orders[key]) : { points: [], misfit: -1 };
  const isBroken = shownOrder.misfit >= 0;
  $("order-title").textContent = (isBroken ? "The longest order that works for " : "Linearization of ") + name;
  $("order-words").textContent = orderWords(key);
  drawOrder(firstPoint(shownOrder));
}

function orderWords(key) {
  const { points, misfit } = shownOrder;
  if (!D.orders[key]) return "The report has no order for this key. That says nothing about the verdict.";
  if (!points.length && misfit < 0) return "No operation of this key is known to have taken effect.";
  const legend = "Each dot is the moment at which an operation takes effect. The bottom row has the value after it.";
  return misfit < 0
    ? legend + " Other orders may work too."
    : `${legend} No order explains the answer of ${title(misfit)} (#${index[misfit]}), which began at ${at(start[misfit])}.`;
}

const orderLabel = op => `client ${client(op)}: ${shorten(title(op), 36)}`;

/* An operation without a known outcome may take effect at any later time. */
const isAnswered = op => outcome[op] === 1 || outcome[op] === 2;

/* Gives each bar its ends, and each point its place. A point comes as late as the answers allow. */
function layOutOrder(points, bars) {
  const events = bars.map(bar => ({ bar, event: index[bar.op], isEnd: false }));
  for (const bar of bars) {
    if (O.c[bar.op] >= 0) events.push({ bar, event: index[bar.op] + O.c[bar.op], isEnd: true });
  }
  events.sort((one, other) => one.event - other.event);
  let x = 4;
  let placed = 0;
  const placeUpTo = count => {
    for (; placed < count; placed++) {
      const width = Math.max(26, points[placed].state.length * CHARACTER_WIDTH + 12);
      points[placed].x = x + width / 2;
      x += width;
    }
  };
  for (const { bar, isEnd } of events) {
    if (isEnd) {
      if (isAnswered(bar.op)) placeUpTo(bar.isMisfit ? points.length : points.findIndex(p => p.op === bar.op) + 1);
      x = Math.max(x, bar.from + bar.label.length * CHARACTER_WIDTH);
      bar.to = x;
    } else {
      bar.from = x;
    }
    x += 8;
  }
  placeUpTo(points.length);
  for (const bar of bars.filter(one => one.to === undefined)) {
    x = Math.max(x, bar.from + bar.label.length * CHARACTER_WIDTH);
    bar.to = x;
  }
  return x + 8;
}

/* Returns the row of each operation: the first one that is free when it begins. */
function packRows(bars) {
  const rowEnds = [];
  const rows = new Map();
  for (const bar of bars.toSorted((one, other) => one.from - other.from)) {
    const free = rowEnds.findIndex(rowEnd => rowEnd < bar.from);
    const row = free < 0 ? rowEnds.length : free;
    rowEnds[row] = bar.to;
    rows.set(bar.op, row);
  }
  return rows;
}

function drawOrder(first) {
  const all = shownOrder.points;
  const points = all.slice(first, first + ORDER_WINDOW);
  const isLast = first + ORDER_WINDOW >= all.length;
  const misfit = isLast ? shownOrder.misfit : -1;
  const bars = points.filter(({ op }) => op !== misfit).map(({ op }) => ({ op, label: orderLabel(op) }));
  if (misfit >= 0) bars.push({ op: misfit, label: orderLabel(misfit) + " does not fit", isMisfit: true });
  const width = layOutOrder(points, bars);
  const rows = packRows(bars);
  const top = op => rows.get(op) * ORDER_ROW + 20;
  const bottom = (Math.max(0, ...rows.values()) + 1) * ORDER_ROW + 24;
  const picture = svg(
    "svg",
    { width, height: bottom + 12, role: "img", "aria-label": "The operations of the key, in the order of their effects" },
    ...points.map(point => svg("line", { class: "drop", x1: point.x, x2: point.x, y1: top(point.op), y2: bottom - 14 })),
    ...bars.map(bar => drawBar(bar, top(bar.op))),
    ...points.map(point => drawPoint(point, top(point.op) + 8, bottom)),
  );
  $("order-figure").replaceChildren(bars.length ? picture : "");
  const focus = bars.find(bar => selected && bar.op === selected.op) || bars.find(bar => bar.isMisfit);
  $("order-figure").scrollLeft = focus ? focus.to + 40 - $("order-figure").clientWidth : 0;
  $("order-range").textContent = points.length
    ? `points ${points[0].number} to ${points[points.length - 1].number} of ${all[all.length - 1].number}`
    : "";
  $("order-earlier").disabled = first === 0;
  $("order-later").disabled = isLast;
  $("order-earlier").onclick = () => drawOrder(Math.max(0, first - ORDER_WINDOW));
  $("order-later").onclick = () => drawOrder(Math.min(all.length - ORDER_WINDOW, first + ORDER_WINDOW));
}

function drawBar({ op, label, from, to, isMisfit }, y) {
  const isSelected = selected && selected.op === op;
  const color = `var(--${OUT[outcome[op]]})`;
  const bar = svg(
    "g",
    { class: isMisfit ? "bar-of-op misfit" : "bar-of-op", "data-event": index[op] },
    svg("rect", { x: from, y, width: to - from, height: 16, rx: 3, fill: color, stroke: color, "stroke-width": isSelected ? 3 : 1 }),
    svg("text", { x: from, y: y - 5 }, label),
    svg("title", {}, `${title(op)}, #${index[op]}, at ${at(start[op])}`),
  );
  bar.onclick = () => select({ op });
  return bar;
}

function drawPoint({ op, x, state }, y, bottom) {
  return svg(
    "g",
    { class: "point", "data-event": index[op] },
    svg("circle", { cx: x, cy: y, r: 4.5 }),
    svg("text", { x, y: bottom, "text-anchor": "middle" }, state),
  );
}
