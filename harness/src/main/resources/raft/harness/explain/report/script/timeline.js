/* The timeline: its layout on the canvas, the overview of the whole run, the time axis and the faults. */

const canvas = $("canvas"),
  c = canvas.getContext("2d");
let W = 0,
  H = 0,
  LABEL = 118,
  rows = {},
  ratio = 1;
const faultRows = packFaults();
function packFaults() {
  const rowEnds = [];
  return D.faults.map(fault => {
    const { from, to } = fault;
    let row = rowEnds.findIndex(until => until < from);
    if (row < 0) {
      row = rowEnds.length;
      rowEnds.push(0);
    }
    rowEnds[row] = to;
    return { ...fault, row };
  });
}
function layout() {
  const box = $("frame").clientWidth;
  if (!box) return; // The page is hidden.
  LABEL = box < 560 ? 62 : 118;
  ratio = Math.min(window.devicePixelRatio || 1, 2);
  const laneHeight = Math.max(4, Math.min(20, Math.floor((box < 560 ? 300 : 420) / Math.max(1, lanes.length))));
  const faultCount = Math.max(0, ...faultRows.map(x => x.row + 1));
  let y = 4;
  rows = {};
  rows.over = { y, h: 36 };
  y += 36 + 6;
  rows.axis = { y, h: 20 };
  y += 20;
  rows.faults = { y, h: faultCount * 18, each: 18 };
  y += faultCount * 18 + (faultCount ? 8 : 0);
  rows.lanes = { y, h: lanes.length * laneHeight, each: laneHeight };
  y += rows.lanes.h + 10;
  // The nodes' rows are far apart, so that the arrows between them can be followed.
  const nodeHeight = box < 560 ? 38 : 46;
  rows.nodes = { y, h: D.nodes.length * nodeHeight, each: nodeHeight };
  y += rows.nodes.h;
  W = box;
  H = y;
  canvas.style.height = H + "px";
  canvas.width = Math.round(W * ratio);
  canvas.height = Math.round(H * ratio);
  overview = null;
}
const x = us => LABEL + ((us - view.from) / (view.to - view.from)) * (W - LABEL - 6);
const us = px => view.from + ((px - LABEL) / (W - LABEL - 6)) * (view.to - view.from);
function readColors() {
  for (const n of [
    "bg",
    "surface",
    "line",
    "line-strong",
    "text",
    "muted",
    "ok",
    "fail",
    "info",
    "open",
    "leader",
    "candidate",
    "follower",
    "down",
    "accused",
    "match",
    "fault",
    "fault-band",
    "accent",
    "bad",
    "unsure",
  ])
    colors[n] = css("--" + n);
  overview = null;
}
const FONT = "12px system-ui, -apple-system, 'Segoe UI', Roboto, sans-serif";
/* Returns as much of a text as fits. Measuring is slow, so it is avoided if the text certainly fits. */
function fitText(text, width) {
  if (text.length * 11 <= width || c.measureText(text).width <= width) return text;
  let low = 0,
    high = Math.min(text.length - 1, Math.floor(width / 3));
  while (low < high) {
    const m = (low + high + 1) >> 1;
    if (c.measureText(text.slice(0, m) + "…").width <= width) low = m;
    else high = m - 1;
  }
  return low > 1 ? text.slice(0, low) + "…" : "";
}

function draw() {
  const begun = performance.now();
  c.setTransform(ratio, 0, 0, ratio, 0, 0);
  c.clearRect(0, 0, W, H);
  c.font = FONT;
  c.textBaseline = "middle";
  c.textAlign = "left";
  c.save();
  c.beginPath();
  c.rect(LABEL, 0, W - LABEL, H);
  c.clip();
  drawBands();
  drawAxis();
  drawFaults();
  drawOps();
  drawNodes();
  drawMessages();
  drawMoment();
  drawFailures();
  c.restore();
  drawOverview();
  drawLabels();
  const took = performance.now() - begun;
  (window.raftFrames ||= []).push(took);
  scheduleLists();
}
function drawBands() {
  c.fillStyle = colors["fault-band"];
  const y = rows.lanes.y,
    h = rows.nodes.y + rows.nodes.h - y;
  for (const fault of faultRows)
    if (fault.proven && fault.to >= view.from && fault.from <= view.to)
      c.fillRect(x(fault.from), y, Math.max(1, x(fault.to) - x(fault.from)), h);
}
function ticks() {
  const span = view.to - view.from,
    wanted = Math.max(2, Math.floor((W - LABEL) / 110)),
    raw = Math.max(span / wanted, D.hasTimes ? 0 : 1e3),
    power = 10 ** Math.floor(Math.log10(raw));
  const step = [1, 2, 5, 10].map(m => m * power).find(s => s >= raw),
    found = [];
  for (let v = Math.ceil(view.from / step) * step; v <= view.to; v += step) found.push(v);
  return [found, step];
}
function drawAxis() {
  const [marks, step] = ticks(),
    digits = Math.max(0, Math.min(6, -Math.floor(Math.log10(step / 1e6)))),
    y = rows.axis.y;
  c.strokeStyle = colors.line;
  c.fillStyle = colors.muted;
  c.lineWidth = 1;
  c.beginPath();
  c.textAlign = "center";
  for (const v of marks) {
    const px = Math.round(x(v)) + 0.5,
      label = timeLabel(v, digits),
      half = c.measureText(label).width / 2;
    c.moveTo(px, y + 16);
    c.lineTo(px, H);
    if (px - half > LABEL && px + half < W) c.fillText(label, px, y + 8);
  }
  c.stroke();
  c.textAlign = "left";
}
let hatch;
function hatched() {
  if (hatch && hatch.color === colors.fault) return hatch.pattern;
  const tile = document.createElement("canvas");
  tile.width = tile.height = 8;
  const h = tile.getContext("2d");
  h.strokeStyle = colors.fault;
  h.globalAlpha = 0.55;
  h.lineWidth = 1.2;
  h.beginPath();
  for (const o of [-8, 0, 8]) {
    h.moveTo(o, 8);
    h.lineTo(o + 8, 0);
  }
  h.stroke();
  hatch = { color: colors.fault, pattern: c.createPattern(tile, "repeat") };
  return hatch.pattern;
}
function drawFaults() {
  for (const fault of faultRows) {
    if (fault.to < view.from || fault.from > view.to) continue;
    const from = Math.max(LABEL, x(fault.from)),
      to = Math.min(W, x(fault.to)),
      y = rows.faults.y + fault.row * 18,
      w = Math.max(2, to - from),
      proof = Math.max(from, Math.min(to, x(fault.unprovenUntil)));
    c.fillStyle = colors.surface;
    c.fillRect(from, y + 1, w, 16);
    if (fault.proven) {
      c.fillStyle = hatched();
      c.fillRect(proof, y + 1, from + w - proof, 16);
    }
    c.strokeStyle = colors.fault;
    c.lineWidth = selected?.fault === fault ? 2.5 : 1;
    c.setLineDash([3, 3]);
    c.strokeRect(from + 0.5, y + 1.5, Math.max(1, w - 1), 15);
    c.setLineDash([]);
    if (fault.proven && proof < from + w) c.strokeRect(proof + 0.5, y + 1.5, Math.max(1, from + w - proof - 1), 15);
    const text = fitText(fault.kind + (fault.proven ? "" : " (" + fault.status + ")"), w - 12);
    if (text && w > 30) {
      c.fillStyle = colors.surface;
      c.fillRect(from + 4, y + 3, c.measureText(text).width + 5, 12);
      c.fillStyle = colors.text;
      c.fillText(text, from + 6, y + 9.5);
    }
  }
}
let overview = null;
function drawOverview() {
  const w = W - LABEL - 6,
    { y, h } = rows.over,
    X = us => LABEL + ((us - runStart) / (runEnd - runStart)) * w;
  if (!overview) {
    // Count the completions per pixel and outcome, once for each layout.
    overview = document.createElement("canvas");
    overview.width = Math.max(1, Math.round(w));
    overview.height = h;
    const o = overview.getContext("2d"),
      n = overview.width,
      counts = [0, 1, 2, 3].map(() => new Float32Array(n));
    for (let i = 0; i < N; i++)
      counts[outcome[i]][Math.min(n - 1, Math.max(0, Math.floor(((end[i] - runStart) / (runEnd - runStart)) * n)))]++;
    let most = 1;
    for (let p = 0; p < n; p++) most = Math.max(most, counts[0][p] + counts[1][p] + counts[2][p] + counts[3][p]);
    for (let p = 0; p < n; p++) {
      let base = h;
      for (const k of [1, 2, 3, 0]) {
        const tall = (counts[k][p] / most) * (h - 2);
        if (!tall) continue;
        o.fillStyle = [colors.open, colors.ok, colors.fail, colors.info][k];
        const t2 = Math.max(tall, k === 3 ? 2 : 0.6);
        o.fillRect(p, base - t2, 1, t2);
        base -= t2;
      }
    }
  }
  c.fillStyle = colors["fault-band"];
  for (const fault of faultRows)
    if (fault.proven) c.fillRect(X(fault.from), y, Math.max(1, X(fault.to) - X(fault.from)), h);
  c.drawImage(overview, LABEL, y, w, h);
  c.fillStyle = colors.accused;
  for (const failure of failures) c.fillRect(X(failure.from), y - 2, Math.max(3, X(failure.to) - X(failure.from)), 3);
  const a = X(view.from),
    b = Math.max(a + 3, X(view.to));
  c.fillStyle = colors.bg;
  c.globalAlpha = 0.62;
  c.fillRect(LABEL, y, a - LABEL, h);
  c.fillRect(b, y, W - 6 - b, h);
  c.globalAlpha = 1;
  c.strokeStyle = colors.accent;
  c.lineWidth = 1.5;
  c.strokeRect(a, y, b - a, h);
}
function drawLabels() {
  c.fillStyle = colors.surface;
  c.fillRect(0, rows.axis.y, LABEL - 4, H);
  c.fillStyle = colors.muted;
  c.textAlign = "right";
  const phone = LABEL < 100,
    put = (text, y) => c.fillText(fitText(text, LABEL - 16), LABEL - 10, y);
  put(phone ? "all" : "whole run", rows.over.y + 18);
  if (rows.faults.h) put("faults", rows.faults.y + 9);
  D.nodes.forEach((n, i) => {
    c.fillStyle = colors.text;
    put(n.id, barMiddle(i));
  });
  c.fillStyle = colors.muted;
  const every = Math.max(1, Math.ceil(13 / rows.lanes.each));
  for (let l = 0; l < lanes.length; l += every)
    put(
      lanePerClient ? (phone ? "" : "client ") + D.clients[l] : l ? "" : "clients",
      rows.lanes.y + l * rows.lanes.each + Math.max(5, rows.lanes.each / 2),
    );
  c.textAlign = "left";
  c.strokeStyle = colors.line;
  c.lineWidth = 1;
  c.beginPath();
  for (const r of [rows.nodes, rows.lanes])
    if (r.h) {
      c.moveTo(0, r.y - 4.5);
      c.lineTo(W, r.y - 4.5);
    }
  c.stroke();
}
