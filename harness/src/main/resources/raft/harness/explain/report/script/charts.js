/* The charts, drawn with uPlot: latency, rate, time without a success, clocks. */

const plots = [];
function charts() {
  if (!D.hasTimes) {
    $("charts").querySelector("p").textContent = "This history has no times.";
    return;
  }
  plots.splice(0).forEach(p => p.destroy());
  $("plots").replaceChildren();
  if (!N) {
    $("plots").append(el("p", { class: "muted" }, "No operation was recorded, so there is nothing to chart."));
    return;
  }
  const B = Math.max(30, Math.min(300, Math.round(N / 50))),
    span = runEnd - runStart,
    bucket = span / B,
    xs = Array.from({ length: B }, (_, i) => (runStart + (i + 0.5) * bucket) / 1e6);
  const per = [0, 1, 2, 3].map(() => new Array(B).fill(0)),
    lat = Array.from({ length: B }, () => []);
  for (let i = 0; i < N; i++) {
    const b = Math.min(B - 1, Math.floor((end[i] - runStart) / bucket));
    per[outcome[i]][b]++;
    if (outcome[i] === 1) lat[b].push((end[i] - start[i]) / 1e3);
  }
  const q = [0.5, 0.95, 0.99, 1].map(() => new Array(B).fill(null));
  lat.forEach((list, b) => {
    if (list.length) {
      list.sort((m, n) => m - n);
      [0.5, 0.95, 0.99, 1].forEach((s, k) => {
        q[k][b] = list[Math.max(0, Math.ceil(s * list.length) - 1)];
      });
    }
  });
  const second = bucket / 1e6,
    rate = k => per[k].map(n => n / second),
    unknown = per[3].map((n, b) => (n + per[0][b]) / second);
  const gx = D.outages.flatMap(([from, to]) => [from / 1e6, to / 1e6, to / 1e6 + 1e-7]),
    gy = D.outages.flatMap(([from, to]) => [0, (to - from) / 1e3, 0]);
  const line = (label, color, extra = {}) => ({
    label,
    stroke: colors[color] || color,
    width: 1.8,
    points: { show: false },
    value: (u, v) => (v == null ? "–" : v >= 100 ? v.toFixed(0) : v.toFixed(2)),
    ...extra,
  });
  scatter();
  plot(
    "Latency quantiles of successes, ms",
    [xs, ...q],
    [
      line("p50", "ok"),
      line("p95", "leader", { dash: [8, 4] }),
      line("p99", "info", { dash: [4, 3] }),
      line("max", "accused", { dash: [2, 3] }),
    ],
    { log: true },
  );
  plot(
    "Rate, operations per second",
    [xs, rate(1), rate(2), unknown],
    [line("ok", "ok"), line("failed", "fail", { dash: [6, 3] }), line("unknown", "info", { dash: [2, 3] })],
  );
  if (gx.length)
    plot(
      "Outage: requests, but no success, ms",
      [gx, gy],
      [line("since the last success", "accused", { fill: colors.accused + "22" })],
      { height: 150 },
    );
  if (D.nodes.some(n => n.clock.length)) {
    const times = [...new Set(D.nodes.flatMap(n => n.clock.map(x => x[0])))].sort((m, n) => m - n),
      palette = ["ok", "fail", "info", "leader", "accused", "muted", "accent", "candidate", "open"];
    const having = D.nodes.filter(n => n.clock.length);
    const series = having.map(n => {
      let j = 0,
        now = null;
      return times.map(x => {
        while (j < n.clock.length && n.clock[j][0] <= x) now = n.clock[j++][1];
        return now;
      });
    });
    plot(
      "Clock offset of each node, ms",
      [times.map(x => x / 1e6), ...series],
      having.map((n, i) =>
        line(n.id, palette[i % palette.length], {
          dash: [[], [8, 4], [3, 3], [10, 3, 2, 3]][i % 4],
          paths: uPlot.paths.stepped({ align: 1 }),
        }),
      ),
      { height: 170 },
    );
  }
}
function shell(name) {
  const host = el("div", { class: "plot" }),
    box = el("div", { class: "chart" }, el("h3", {}, name), host);
  $("plots").append(box);
  return host;
}
function base(height, log) {
  return {
    width: $("plots").clientWidth,
    height,
    legend: { live: true },
    cursor: { sync: { key: "run" }, drag: { x: true, y: false, setScale: false }, points: { size: 6 } },
    scales: {
      x: { time: false, min: view.from / 1e6, max: view.to / 1e6 },
      y: log
        ? {
            distr: 3,
            log: 10,
            range: (u, lo, hi) => [
              10 ** Math.floor(Math.log10(Math.max(lo || 0.1, 0.001))),
              10 ** Math.ceil(Math.log10(Math.max(hi || 1, 0.01))),
            ],
          }
        : { range: (u, lo, hi) => [Math.min(0, lo || 0), (hi || 1) * 1.08] },
    },
    axes: [
      {
        stroke: colors.muted,
        grid: { stroke: colors.line, width: 1 },
        ticks: { stroke: colors.line },
        values: (u, v) => v.map(n => +n.toFixed(6) + " s"),
        font: FONT,
      },
      {
        stroke: colors.muted,
        grid: { stroke: colors.line, width: 1 },
        ticks: { stroke: colors.line },
        size: 62,
        font: FONT,
        values: (u, v) =>
          v.map(n =>
            n == null
              ? ""
              : Math.abs(n) >= 1000
                ? n / 1000 + " k"
                : log && ![1, 10, 100].some(m => Math.abs(n / m - 1) < 1e-9) && n >= 1
                  ? ""
                  : +n.toPrecision(3),
          ),
      },
    ],
    hooks: {
      drawClear: [
        u => {
          const g = u.ctx;
          g.save();
          g.beginPath();
          g.rect(u.bbox.left, u.bbox.top, u.bbox.width, u.bbox.height);
          g.clip();
          g.fillStyle = colors["fault-band"];
          for (const x of faultRows)
            if (x.proven) {
              const a = u.valToPos(x.from / 1e6, "x", true),
                b = u.valToPos(x.to / 1e6, "x", true);
              g.fillRect(a, u.bbox.top, Math.max(1, b - a), u.bbox.height);
            }
          if (failures.length) {
            g.strokeStyle = colors.accused;
            g.setLineDash([6, 5]);
            g.lineWidth = 1.5;
            g.beginPath();
            for (const v of [failures[0].from, failures[0].to]) {
              const px = u.valToPos(v / 1e6, "x", true);
              g.moveTo(px, u.bbox.top);
              g.lineTo(px, u.bbox.top + u.bbox.height);
            }
            g.stroke();
          }
          g.restore();
        },
      ],
      setSelect: [
        u => {
          if (u.select.width > 3)
            setView(u.posToVal(u.select.left, "x") * 1e6, u.posToVal(u.select.left + u.select.width, "x") * 1e6);
          u.setSelect({ left: 0, width: 0, top: 0, height: 0 }, false);
        },
      ],
      ready: [
        u =>
          u.over.addEventListener(
            "dblclick",
            e => {
              e.stopPropagation();
              setView(runStart, runEnd);
            },
            true,
          ),
      ],
    },
  };
}
function plot(name, data, series, { log = false, height = 200 } = {}) {
  const options = base(height, log);
  options.series = [{ label: "time", value: (u, v) => (v == null ? "–" : v.toFixed(3) + " s") }, ...series];
  plots.push(new uPlot(options, data, shell(name)));
}
/* Latency of every operation. The colour of a mark shows the outcome, and its shape shows the kind of operation.
   uPlot draws the axes and the cursor. Marks that would cover each other are drawn once. */
const visibleGroup = new Map();
function scatter() {
  const groups = [];
  for (let fn = 0; fn < D.functions.length; fn++)
    for (const o of [1, 2, 3]) groups.push({ fn, o, name: D.functions[fn] + " " + OUT_WORDS[o], list: [] });
  let low = Infinity,
    high = 0;
  for (let i = 0; i < N; i++) {
    if (O.d[i] < 0) continue;
    groups[O.f[i] * 3 + outcome[i] - 1].list.push(i);
    const ms = Math.max(0.001, (end[i] - start[i]) / 1e3);
    if (ms < low) low = ms;
    if (ms > high) high = ms;
  }
  // Sort by end time, so that drawing can skip operations outside the visible range. Compute the logarithm of each latency only once.
  for (const group of groups) {
    const list = Int32Array.from(group.list).sort((m, n) => end[m] - end[n]);
    group.at = Float64Array.from(list, i => end[i]);
    group.log = Float32Array.from(list, i => Math.log10(Math.max(0.001, (end[i] - start[i]) / 1e3)));
  }
  const options = base(280, true),
    used = groups.filter(g => g.list.length);
  options.legend = { show: false };
  options.cursor.points = { show: false };
  options.scales.y.range = () => [
    10 ** Math.floor(Math.log10(low)),
    10 ** Math.ceil(Math.log10(Math.max(high, low * 10))),
  ];
  options.series = [{}, { show: true, points: { show: false }, paths: () => null }];
  options.hooks.draw = [
    u => {
      const g = u.ctx,
        { left, top, width, height } = u.bbox,
        size = Math.max(3, Math.round(3 * ratio)),
        shift = moving ? 2 : 1,
        columns = (width >> shift) + 2,
        seen = new Uint8Array(columns * ((height >> shift) + 2));
      const x0 = u.scales.x.min * 1e6,
        kx = width / ((u.scales.x.max - u.scales.x.min) * 1e6),
        y0 = Math.log10(u.scales.y.min),
        ky = height / (Math.log10(u.scales.y.max) - y0);
      g.save();
      g.beginPath();
      g.rect(left, top, width, height);
      g.clip();
      for (const group of used) {
        if (visibleGroup.get(group.name) === false) continue;
        g.fillStyle = g.strokeStyle = [null, colors.ok, colors.fail, colors.info][group.o];
        g.globalAlpha = group.o === 1 ? 0.75 : 0.95;
        g.lineWidth = ratio;
        g.beginPath();
        seen.fill(0);
        let count = 0;
        for (let k = lowerBound(group.at, time => time, x0); k < group.at.length; k++) {
          const px = (group.at[k] - x0) * kx;
          if (px > width) break;
          const py = height - (group.log[k] - y0) * ky,
            cell = (px >> shift) + (py >> shift) * columns;
          if (py < 0 || py > height || seen[cell]) continue;
          seen[cell] = 1;
          const X = left + px,
            Y = top + py,
            shape = group.fn % 3;
          if (shape === 0) {
            g.fillRect(X - size / 2, Y - size / 2, size, size);
            continue;
          }
          // Many short paths are drawn much faster than one path with thousands of shapes.
          if ((++count & 127) === 0) {
            g.fill();
            g.beginPath();
          }
          if (shape === 1) {
            g.moveTo(X, Y - size * 0.75);
            g.lineTo(X + size * 0.75, Y + size * 0.6);
            g.lineTo(X - size * 0.75, Y + size * 0.6);
            g.closePath();
          } else {
            g.moveTo(X, Y - size * 0.8);
            g.lineTo(X + size * 0.8, Y);
            g.lineTo(X, Y + size * 0.8);
            g.lineTo(X - size * 0.8, Y);
            g.closePath();
          }
        }
        g.fill();
      }
      g.restore();
    },
  ];
  const host = shell("Latency of every operation, ms (log scale)"),
    u = new uPlot(
      options,
      [
        [runStart / 1e6, runEnd / 1e6],
        [low, high],
      ],
      host,
    );
  plots.push(u);
  const keys = el("div", { class: "legend", role: "group", "aria-label": "Which operations are shown" });
  for (const group of used) {
    const sign = ["■", "▲", "◆"][group.fn % 3],
      b = el(
        "button",
        {
          type: "button",
          "aria-pressed": visibleGroup.get(group.name) === false ? "false" : "true",
          style: "min-height:28px;padding:1px 9px;font-size:13px",
        },
        el("span", { style: "color:var(--" + OUT[group.o] + ");margin-right:5px" }, sign),
        group.name + " " + group.list.length.toLocaleString("en"),
      );
    b.onclick = () => {
      const on = visibleGroup.get(group.name) === false;
      visibleGroup.set(group.name, on);
      b.setAttribute("aria-pressed", on);
      u.redraw(false);
    };
    keys.append(b);
  }
  host.after(keys);
}
/* The charts show the time range in `view`. When that range changes, visible charts are updated in the next frame, and the others
   when they are scrolled into sight. While the range moves, latencies are drawn with fewer marks. */
let syncing = 0,
  moving = 0;
const still = () => {
  moving = 0;
  plots.forEach(p => {
    if (onScreen.has(p)) p.redraw(false);
  });
};
const onScreen = new Set(),
  follow = p => {
    if (p.scales.x.min !== view.from / 1e6 || p.scales.x.max !== view.to / 1e6)
      p.setScale("x", { min: view.from / 1e6, max: view.to / 1e6 });
  };
const sight = new IntersectionObserver(
  seen => {
    for (const s of seen) {
      const p = plots.find(each => each.root === s.target);
      if (!p) continue;
      if (s.isIntersecting) {
        onScreen.add(p);
        follow(p);
      } else onScreen.delete(p);
    }
  },
  { rootMargin: "100px" },
);
const watchPlots = () => {
  sight.disconnect();
  onScreen.clear();
  plots.forEach(p => sight.observe(p.root));
};
listeners.push(() => {
  if (!syncing)
    syncing = requestAnimationFrame(() => {
      syncing = 0;
      clearTimeout(moving);
      moving = setTimeout(still, 160);
      onScreen.forEach(follow);
    });
});
