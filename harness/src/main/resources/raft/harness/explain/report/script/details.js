/* Details of the selected item, and of the item under the pointer. */

function hit(px, py) {
  if (px < LABEL) return null;
  const time = us(px),
    slack = (3 * (view.to - view.from)) / (W - LABEL),
    inside = r => r.h && py >= r.y && py < r.y + r.h;
  if (inside(rows.faults)) {
    const row = Math.floor((py - rows.faults.y) / 18),
      fault = faultRows.find(x => x.row === row && time >= x.from - slack && time <= x.to + slack);
    return fault ? { fault } : null;
  }
  if (inside(rows.nodes)) {
    const message = messageAt(px, py);
    if (message) return { message };
    const n = D.nodes[nodeAt(py)];
    const log = n.logs.reduce(
      (best, l, i) => (Math.abs(l[0] - time) < (best < 0 ? slack * 1.5 : Math.abs(n.logs[best][0] - time)) ? i : best),
      -1,
    );
    return { node: n, time, role: roleAt(n, time), log: log < 0 ? null : n.logs[log] };
  }
  if (inside(rows.lanes)) {
    const list = lanes[Math.floor((py - rows.lanes.y) / rows.lanes.each)];
    if (!list) return null;
    let low = 0,
      high = list.length;
    while (low < high) {
      const m = (low + high) >> 1;
      if (start[list[m]] <= time + slack) low = m + 1;
      else high = m;
    }
    let best = null,
      near = Infinity;
    for (let j = Math.max(0, low - 40); j < low; j++) {
      const i = list[j],
        far = time < start[i] ? start[i] - time : time > end[i] ? time - end[i] : 0;
      if (far <= slack && (far < near || (far === near && accused.has(index[i])))) {
        best = i;
        near = far;
      }
    }
    return best === null ? null : { op: best };
  }
  return null;
}
function tipText(h) {
  if (h.op !== undefined)
    return (
      title(h.op) +
      "\n" +
      OUT_WORDS[outcome[h.op]] +
      " after " +
      duration(end[h.op] - start[h.op]) +
      (error(h.op) ? "\n" + shorten(error(h.op)) : "")
    );
  if (h.message) return messageWords(h.message) + "\n" + messageFate(h.message) + "\n" + shorten(h.message[5]);
  if (h.fault) return h.fault.kind + "\n" + h.fault.action + "\n" + at(h.fault.from) + " to " + at(h.fault.to);
  return h.node.id + ": " + (h.role ? roleWords(h.role) : "not known") + (h.log ? "\n" + shorten(h.log[2]) : "");
}
function kv(pairs) {
  const list = el("dl", { class: "kv" });
  for (const [name, value] of pairs)
    if (value !== null && value !== undefined && value !== "")
      list.append(el("dt", {}, name), el("dd", {}, value instanceof Node ? value : folded(String(value))));
  return list;
}
/* Returns a short text as it is. A long one is shortened, with a button that shows all of it. */
function folded(text) {
  if (text.length <= 2 * TEXT_MAX) return text;
  const label = "show all " + text.length.toLocaleString("en") + " characters",
    button = el("button", { class: "link", type: "button", onclick: () => part.replaceWith(text) }, label),
    part = el("span", {}, shorten(text) + " ", button);
  return part;
}
/* Folds the long texts in the tables and pictures that came with the page. */
function foldCells() {
  for (const cell of document.querySelectorAll("td, td .ev, .sequence .label span"))
    if (!cell.children.length) cell.replaceChildren(folded(cell.textContent));
}
function select(what, quiet) {
  selected = what;
  redraw();
  const box = $("selected");
  box.replaceChildren();
  $("selected-hint").textContent = what ? "" : "nothing yet: click an operation, a fault, a node or a message";
  if (!what) return;
  if (what.op !== undefined) {
    const i = what.op;
    const mark = el("b", {}, title(i));
    box.append(
      el(
        "p",
        {},
        el("span", { class: "swatch", style: "background:var(--" + OUT[outcome[i]] + ")" }),
        mark,
        accused.has(index[i]) ? el("span", { class: "no" }, "  part of the contradiction") : "",
      ),
      kv([
        ["outcome", OUT_WORDS[outcome[i]] + (error(i) ? ": " + error(i) : "")],
        [
          "time",
          at(start[i]) +
            " to " +
            (O.d[i] < 0 ? "the end of the history" : at(end[i])) +
            ", " +
            (O.d[i] < 0 ? "still open" : duration(end[i] - start[i])),
        ],
        ["client", client(i) + ", as process " + O.p[i]],
        ["value", show(O.v[i]).length > TEXT_MAX ? show(O.v[i]) : null],
        ["node", node(i)],
        ["events", "#" + index[i] + (O.c[i] < 0 ? "" : " and #" + (index[i] + O.c[i]))],
        ["log", O.term && O.term[i] ? "term " + O.term[i] + (O.log[i] ? ", index " + O.log[i] : "") : null],
        [
          "key",
          key(i) === null
            ? null
            : el(
                "button",
                { class: "link", type: "button", onclick: () => search("key:" + quoted(plain(key(i)))) },
                shorten(show(key(i))) + " — all operations on it",
              ),
        ],
      ]),
    );
    if (!quiet) $("live").textContent = title(i) + ", " + OUT_WORDS[outcome[i]] + ", at " + at(start[i]);
  } else if (what.message) {
    const m = what.message;
    box.append(
      el("p", {}, el("b", {}, messageWords(m))),
      kv([
        ["sent", at(m[0])],
        ["then", messageFate(m)],
        ["content", m[5]],
      ]),
    );
    if (!quiet) $("live").textContent = messageWords(m) + ", " + messageFate(m);
  } else if (what.fault) {
    const x = what.fault;
    box.append(
      el("p", {}, el("b", {}, x.name)),
      kv([
        ["action", x.action],
        ["time", at(x.from) + " to " + at(x.to)],
        ["status", x.proven ? "proven from " + at(x.unprovenUntil) : x.status],
        ["evidence", x.evidence.join("; ")],
        ["healed", (x.healed ? "proven: " : "not proven. ") + x.healEvidence.join("; ")],
      ]),
      el(
        "p",
        { style: "margin-top:8px" },
        el(
          "button",
          { type: "button", onclick: () => setView(x.from - (x.to - x.from) * 0.1, x.to + (x.to - x.from) * 0.1) },
          "Zoom to this fault",
        ),
        " ",
        el("button", { type: "button", onclick: () => search("during:" + quoted(x.labels.at(-1))) }, "Its operations"),
      ),
    );
  } else
    box.append(
      el("p", {}, el("b", {}, what.node.id)),
      kv([
        ["at", at(what.time)],
        ["role", what.role ? roleWords(what.role) : "not known"],
        ["log line", what.log ? what.log[2] : null],
      ]),
    );
}
function reveal(i) {
  const span = view.to - view.from;
  if (start[i] < view.from || end[i] > view.to) {
    const want = Math.min(span, Math.max(2e5, (end[i] - start[i]) * 8)),
      m = (start[i] + end[i]) / 2;
    setView(m - want / 2, m + want / 2);
  }
  select({ op: i });
}
