/* Mouse, touch and keyboard. */

const pointers = new Map();
let drag = null,
  pinch = null;
const spot = e => {
  const r = canvas.getBoundingClientRect();
  return [e.clientX - r.left, e.clientY - r.top];
};
canvas.addEventListener("pointerdown", e => {
  const [px, py] = spot(e);
  pointers.set(e.pointerId, px);
  canvas.setPointerCapture(e.pointerId);
  $("tip").style.display = "none";
  if (pointers.size === 2) {
    const [a, b] = [...pointers.values()];
    pinch = { gap: Math.abs(a - b), from: view.from, to: view.to, middle: us((a + b) / 2) };
    drag = null;
    return;
  }
  drag = {
    px,
    py,
    from: view.from,
    to: view.to,
    moved: false,
    over: py < rows.over.y + rows.over.h,
    choose: e.shiftKey,
  };
  if (drag.over && px > LABEL) {
    const share = (px - LABEL) / (W - LABEL - 6),
      span = view.to - view.from,
      m = runStart + share * (runEnd - runStart);
    if (m < view.from || m > view.to) setView(m - span / 2, m + span / 2);
    drag.from = view.from;
    drag.to = view.to;
  }
});
canvas.addEventListener("pointermove", e => {
  const [px, py] = spot(e);
  if (pointers.has(e.pointerId)) pointers.set(e.pointerId, px);
  if (pinch && pointers.size === 2) {
    const [a, b] = [...pointers.values()],
      factor = pinch.gap / Math.max(10, Math.abs(a - b));
    setView(pinch.middle - (pinch.middle - pinch.from) * factor, pinch.middle + (pinch.to - pinch.middle) * factor);
    return;
  }
  if (drag) {
    if (Math.abs(px - drag.px) > 3) drag.moved = true;
    if (!drag.moved) return;
    if (drag.choose) {
      draw();
      c.fillStyle = colors.accent;
      c.globalAlpha = 0.18;
      c.fillRect(Math.min(px, drag.px), rows.axis.y, Math.abs(px - drag.px), H);
      c.globalAlpha = 1;
      return;
    }
    const scale = drag.over ? (runEnd - runStart) / (W - LABEL - 6) : -(drag.to - drag.from) / (W - LABEL - 6),
      by = (px - drag.px) * scale;
    setView(drag.from + by, drag.to + by);
    return;
  }
  const h = hit(px, py),
    tip = $("tip");
  canvas.style.cursor = py < rows.over.y + rows.over.h ? "grab" : h ? "pointer" : "crosshair";
  if (!h) {
    tip.style.display = "none";
    return;
  }
  tip.textContent = tipText(h);
  tip.style.display = "block";
  tip.style.left = Math.min(px + 12, W - tip.offsetWidth - 6) + "px";
  tip.style.top = Math.max(2, py + 16 + tip.offsetHeight > H ? py - tip.offsetHeight - 8 : py + 16) + "px";
});
const up = e => {
  const [px, py] = spot(e);
  pointers.delete(e.pointerId);
  if (pointers.size < 2) pinch = null;
  if (drag && e.type === "pointerup") {
    if (drag.choose && drag.moved) setView(us(Math.min(px, drag.px)), us(Math.max(px, drag.px)));
    else if (!drag.moved && !drag.over) {
      select(hit(px, py));
      if (px > LABEL) setMoment(us(px));
    }
  }
  drag = null;
};
canvas.addEventListener("pointerup", up);
canvas.addEventListener("pointercancel", up);
canvas.addEventListener("pointerleave", () => {
  $("tip").style.display = "none";
});
canvas.addEventListener("dblclick", e => zoom(0.4, us(spot(e)[0])));
canvas.addEventListener(
  "wheel",
  e => {
    if (e.ctrlKey || e.metaKey) {
      e.preventDefault();
      zoom(Math.exp(Math.max(-80, Math.min(80, e.deltaY)) * 0.006), us(spot(e)[0]));
    } else if (Math.abs(e.deltaX) > Math.abs(e.deltaY) || e.shiftKey) {
      e.preventDefault();
      pan((e.deltaX || e.deltaY) / 900);
    }
  },
  { passive: false },
);
document.addEventListener("keydown", e => {
  const typing = /^(INPUT|SELECT|TEXTAREA)$/.test(e.target.tagName);
  if (e.key === "Escape") {
    if (e.target === $("search")) {
      search("");
      canvas.focus();
    } else select(null);
    return;
  }
  if (typing) {
    if (e.target === $("search") && e.key === "Enter") {
      e.preventDefault();
      step(e.shiftKey ? -1 : 1);
    }
    return;
  }
  if (e.ctrlKey || e.metaKey || e.altKey) return;
  const onCanvas = e.target === canvas,
    keys = {
      "+": () => zoom(0.6),
      "=": () => zoom(0.6),
      "-": () => zoom(1.7),
      0: () => setView(runStart, runEnd),
      "/": () => $("search").focus(),
      n: () => step(1),
      p: () => step(-1),
    };
  if (onCanvas)
    Object.assign(keys, {
      ArrowLeft: () => pan(-0.15),
      ArrowRight: () => pan(0.15),
      ArrowUp: () => zoom(0.6),
      ArrowDown: () => zoom(1.7),
      Home: () => setView(runStart, runStart + view.to - view.from),
      End: () => setView(runEnd - (view.to - view.from), runEnd),
    });
  if (keys[e.key]) {
    e.preventDefault();
    keys[e.key]();
  }
});
$("search").addEventListener("input", () => {
  clearTimeout(searching);
  searching = setTimeout(run, N > 20000 ? 150 : 0);
});
$("next").onclick = () => step(1);
$("prev").onclick = () => step(-1);
$("in").onclick = () => zoom(0.5);
$("out").onclick = () => zoom(2);
$("fit").onclick = () => setView(runStart, runEnd);
$("prev").disabled = $("next").disabled = true;
if (failing) {
  $("failing").hidden = false;
  $("failing").onclick = showFailure;
}
document.querySelectorAll("[data-goto]").forEach(button => {
  button.onclick = () => {
    const n = Number(button.dataset.goto);
    for (let i = 0; i < N; i++)
      if (index[i] === n) {
        if (failing) setView(...failing);
        reveal(i);
      }
    $("timeline").scrollIntoView();
  };
});
document.querySelectorAll("[data-copy]").forEach(button => {
  button.onclick = async () => {
    try {
      await navigator.clipboard.writeText(button.dataset.copy);
      button.textContent = "Copied";
    } catch (e) {
      getSelection().selectAllChildren(button.previousElementSibling);
      button.textContent = "Selected";
    }
    setTimeout(() => {
      button.textContent = "Copy";
    }, 1600);
  };
});
document.querySelectorAll("[data-failing]").forEach(button => {
  button.onclick = () => {
    showFailure();
    $("timeline").scrollIntoView();
  };
});
