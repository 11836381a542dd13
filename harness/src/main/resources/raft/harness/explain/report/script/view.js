/* The part of the run that is visible, and where the run failed. The timeline and the charts show the time range in `view`. */

const view = { from: runStart, to: runEnd };
let selected = null,
  matches = null,
  matchSet = null,
  matchAt = -1,
  colors = {},
  dirty = true;
const listeners = [];

/* The failures of the run, the most important one first. Each is a contradiction in the history or a broken rule. */
const failures = D.failures.map(([from, to, rule, words]) => ({
  from,
  to,
  rule,
  words,
  nodes: D.nodes.flatMap((n, i) => (rule && new RegExp("\\b" + n.id + "\\b").test(words) ? [i] : [])),
}));
const failing = failures.length ? failureView(failures[0]) : null;

/* Returns the part of the run to show for a failure. If the failure spans too many messages to draw clearly, returns only its end. */
function failureView({ from, to }) {
  const MESSAGES_BEFORE = innerWidth < 600 ? 50 : 120;
  const before = D.messages.filter(message => message[0] <= to);
  const readable = before.length ? before[Math.max(0, before.length - MESSAGES_BEFORE)][0] : to - 500_000;
  const begin = from === to ? readable : Math.max(from, Math.min(readable, to - 2000));
  const margin = Math.max((to - begin) * 0.12, 1000);
  return [begin - margin, to + margin];
}

/* Shows the failure, and selects the last of the operations that contradict each other. */
function showFailure() {
  setView(...failing);
  setMoment(failures[0].to);
  if (accusedOps.length) select({ op: accusedOps.at(-1) }, true);
}

function setView(from, to, source) {
  const span = Math.min(Math.max(to - from, 20), runEnd - runStart);
  // Leave some room after the end of the run, because many runs end with their failure.
  const room = span < runEnd - runStart ? span * 0.06 : 0;
  from = Math.max(runStart, Math.min(from, runEnd + room - span));
  view.from = from;
  view.to = from + span;
  redraw();
  listeners.forEach(listen => listen(source));
}
const zoom = (factor, centre = (view.from + view.to) / 2) =>
  setView(centre - (centre - view.from) * factor, centre + (view.to - centre) * factor);
const pan = share => setView(view.from + share * (view.to - view.from), view.to + share * (view.to - view.from));
let frame = 0;
function redraw() {
  dirty = true;
  if (!frame)
    frame = requestAnimationFrame(() => {
      frame = 0;
      if (dirty) {
        dirty = false;
        draw();
      }
    });
}
