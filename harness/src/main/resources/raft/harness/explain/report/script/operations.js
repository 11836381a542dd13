/* Draws the client operations: one row for each client, one bar for each operation. */

const PASSES = [1, 0, 2, 3];
/* Draws operations that are too dense to tell apart. If several operations cover a pixel, it shows the outcome with the highest RANK.
     Each operation is visited only once, so even 100,000 operations are drawn quickly. */
const RANK = [2, 1, 3, 4],
  RANK_COLOR = ["", "ok", "open", "fail", "info"];
function drawDense(ranges, h, gap, scale) {
  const width = Math.ceil(W - LABEL),
    pixels = new Uint8Array(width),
    bars = [[], [], [], [], []];
  for (let l = 0; l < lanes.length; l++) {
    const list = lanes[l],
      y = rows.lanes.y + l * h + gap / 2;
    pixels.fill(0);
    for (let j = ranges[l][0]; j < ranges[l][1]; j++) {
      const i = list[j],
        rank = RANK[outcome[i]],
        to = Math.min(width - 1, Math.floor((end[i] - view.from) * scale));
      for (let p = Math.max(0, Math.floor((start[i] - view.from) * scale)); p <= to; p++)
        if (pixels[p] < rank) pixels[p] = rank;
    }
    for (let p = 0; p < width;) {
      const rank = pixels[p],
        from = p;
      while (p < width && pixels[p] === rank) p++;
      if (rank) bars[rank].push(LABEL + from, y, p - from);
    }
  }
  for (let rank = 1; rank < 5; rank++) {
    c.fillStyle = colors[RANK_COLOR[rank]];
    const list = bars[rank];
    for (let k = 0; k < list.length; k += 3) c.fillRect(list[k], list[k + 1], list[k + 2], h - gap);
  }
}
function drawOps() {
  const h = rows.lanes.each,
    gap = h > 8 ? 2 : h > 5 ? 1 : 0,
    scale = (W - LABEL - 6) / (view.to - view.from),
    pale = matchSet !== null;
  const ranges = lanes.map(list => {
    const a = lowerBound(list, i => end[i], view.from);
    let b = a;
    while (b < list.length && start[list[b]] <= view.to) b++;
    return [a, b];
  });
  let visible = 0;
  for (const [a, b] of ranges) visible += b - a;
  if (!pale && visible > 3 * W) drawDense(ranges, h, gap, scale);
  else
    for (const pass of PASSES) {
      c.fillStyle = [colors.open, colors.ok, colors.fail, colors.info][pass];
      for (const bright of pale ? [false, true] : [true]) {
        c.globalAlpha = bright ? 1 : 0.16;
        for (let l = 0; l < lanes.length; l++) {
          const list = lanes[l],
            y = rows.lanes.y + l * h + gap / 2,
            bar = h - gap;
          let from = -1,
            to = -1;
          for (let j = ranges[l][0]; j < ranges[l][1]; j++) {
            const i = list[j];
            if (outcome[i] !== pass || (pale && matchSet.has(i) !== bright)) continue;
            let a = Math.max(0, LABEL + (start[i] - view.from) * scale),
              b = LABEL + (end[i] - view.from) * scale;
            if (b - a < 1.2) b = a + 1.2;
            if (a <= to + 0.35 && from >= 0) {
              if (b > to) to = b;
              continue;
            }
            if (from >= 0) c.fillRect(from, y, to - from, bar);
            from = a;
            to = b > a + 4 ? b - 0.7 : b;
          }
          if (from >= 0) c.fillRect(from, y, to - from, bar);
        }
      }
    }
  c.globalAlpha = 1;
  if (h >= 11 && visible < 1500) drawOpTexts(ranges, h, gap);
  if (h >= 7 && visible < 4000) {
    // Show the outcome by shape too: a notch means failed, and a striped end means unknown.
    c.strokeStyle = colors.surface;
    c.lineWidth = 1.4;
    c.beginPath();
    for (let l = 0; l < lanes.length; l++)
      for (let j = ranges[l][0]; j < ranges[l][1]; j++) {
        const i = lanes[l][j],
          a = x(start[i]),
          b = x(end[i]);
        if (b - a < 5 || outcome[i] === 1) continue;
        const y = rows.lanes.y + l * h;
        if (outcome[i] === 2) {
          c.moveTo(b - 4.5, y + 2);
          c.lineTo(b - 0.5, y + h - 3);
        } else {
          for (let k = 2; k <= 8 && b - k > a + 2; k += 3) {
            c.moveTo(b - k, y);
            c.lineTo(b - k, y + h);
          }
        }
      }
    c.stroke();
  }
  const mark = (i, color, width) => {
    const a = x(start[i]),
      b = Math.max(a + 3, x(end[i])),
      y = rows.lanes.y + lane[i] * h;
    c.strokeStyle = color;
    c.lineWidth = width;
    c.strokeRect(a - 1, y - 0.5, b - a + 2, h);
  };
  for (const i of accusedOps)
    if (end[i] >= view.from && start[i] <= view.to) {
      mark(i, colors.accused, 2.2);
      const m = Math.min(Math.max(x(start[i]), LABEL + 5), W - 6),
        y = rows.lanes.y + lane[i] * h;
      c.fillStyle = colors.accused;
      c.beginPath();
      c.moveTo(m - 5, y - 7);
      c.lineTo(m + 5, y - 7);
      c.lineTo(m, y - 1);
      c.fill();
    }
  if (matches && matchAt >= 0) mark(matches[matchAt], colors.match, 2);
  if (selected?.op !== undefined) mark(selected.op, colors.match, 2.6);
}
function drawOpTexts(ranges, h, gap) {
  c.font = (h > 15 ? 11.5 : 10) + "px system-ui, sans-serif";
  c.fillStyle = document.documentElement.dataset.theme === "dark" ? "#101112" : "#fff";
  for (let l = 0; l < lanes.length; l++)
    for (let j = ranges[l][0]; j < ranges[l][1]; j++) {
      const i = lanes[l][j],
        a = Math.max(LABEL, x(start[i])),
        b = Math.min(W, x(end[i]));
      if (b - a < 24) continue;
      const text = fitText(short(i), b - a - 10);
      if (text) c.fillText(text, a + 4, rows.lanes.y + l * h + h / 2 + 0.5);
    }
  c.font = FONT;
}
