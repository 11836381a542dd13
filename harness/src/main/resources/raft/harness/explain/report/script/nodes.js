/* The space-time diagram: one line for each node, with its role, and arrows for the messages between them. */

const BAR = 16; // Height of the bar that shows a node's role.
const ROLE_COLOR = {
  leader: "leader",
  candidate: "candidate",
  "pre-candidate": "candidate",
  follower: "follower",
  learner: "follower",
  "": "follower",
  down: "down",
};
const barTop = row => rows.nodes.y + row * rows.nodes.each + 4;
const barMiddle = row => barTop(row) + BAR / 2;
const nodeAt = py => Math.floor((py - rows.nodes.y) / rows.nodes.each);

/* Returns a node's role at a time as [since, role, term], or null before its first report. */
function roleAt(node, time) {
  let found = null;
  for (const role of node.roles) if (role[0] <= time) found = role;
  return found;
}

const hasTerms = D.nodes.some(n => n.roles.some(([, , term]) => term > 0));

function roleWords([, role, term]) {
  if (role === "down") return "no answer";
  return (role || "role not reported") + (term ? ", term " + term : role && hasTerms ? ", before the first term" : "");
}

function drawNodes() {
  D.nodes.forEach((node, row) => {
    node.roles.forEach((role, i) => {
      const until = i + 1 < node.roles.length ? node.roles[i + 1][0] : runEnd;
      if (until >= view.from && role[0] <= view.to) drawRole(role, until, row);
    });
    drawLogLines(node, row);
    drawChanges(node, row);
  });
}

function drawRole([since, role, term], until, row) {
  const y = barTop(row),
    from = Math.max(LABEL, x(since)),
    width = Math.max(1, Math.min(W, x(until)) - from),
    strong = role === "leader" || role === "candidate";
  c.fillStyle = colors[ROLE_COLOR[role] || "follower"];
  c.globalAlpha = strong || role === "down" ? 1 : 0.55;
  c.fillRect(from, y, width, BAR);
  c.globalAlpha = 1;
  if (role === "down") {
    c.strokeStyle = colors["line-strong"];
    line(from, barMiddle(row), from + width, barMiddle(row), [2, 3]);
  }
  const name = role === "down" ? "no answer" : role === "follower" ? "" : role;
  const text = fitText((name + (term ? " T" + term : "")).trim(), width - 8);
  if (text && width > 22) {
    const dark = document.documentElement.dataset.theme === "dark";
    c.fillStyle = !strong ? colors.text : dark ? "#10211b" : role === "leader" ? "#fff" : "#1d1d1b";
    c.fillText(text, from + 4, barMiddle(row) + 0.5);
  }
}

function line(x1, y1, x2, y2, dash = []) {
  c.setLineDash(dash);
  c.beginPath();
  c.moveTo(x1, y1);
  c.lineTo(x2, y2);
  c.stroke();
  c.setLineDash([]);
}

/* Draws a mark for each line of the node's log output, at the lower edge of the bar. Warnings and errors are taller. */
function drawLogLines(node, row) {
  let last = -9;
  for (const [when, level] of node.logs) {
    const px = x(when);
    if (when < view.from || when > view.to || (px - last < 1.5 && level === 0)) continue;
    last = px;
    c.fillStyle = level === 2 ? colors.bad : level === 1 ? colors.fail : colors.muted;
    c.fillRect(px, barTop(row) + BAR - (level ? 6 : 3), 1.5, level ? 7 : 4);
  }
}

/* Marks each truncation of the node's Raft log if less than 20 s of the run are in view. If no messages were recorded, draws the node's votes as arrows. */
function drawChanges(node, row) {
  for (const [when, topic, , value] of node.changes) {
    if (when < view.from || when > view.to) continue;
    if (topic === "vote" && !D.messages.length) {
      const candidate = D.nodes.findIndex(other => other.id === value);
      if (candidate >= 0 && candidate !== row) drawArrow(PURPOSES.vote, x(when), row, x(when), candidate);
    } else if (topic === "truncate" && view.to - view.from < 2e7) {
      c.fillStyle = colors.bad;
      c.fillRect(x(when) - 1, barTop(row) + BAR, 3, 5);
    }
  }
}

// ---- Messages ----

/* The arrow style for each group of messages. The user can hide each group. */
const PURPOSES = {
  vote: { name: "votes", color: "fail", dash: [], width: 1.8, shown: true },
  append: { name: "appends", color: "ok", dash: [], width: 1.1, shown: true },
  heartbeat: { name: "heartbeats", color: "muted", dash: [2, 3], width: 1, shown: true },
  other: { name: "other messages", color: "text", dash: [7, 3], width: 1, shown: true },
};

/* If more messages than this are in view, no arrows are drawn, because they would be unreadable. */
const MESSAGES_MAX = 700;
const longestMessage = D.messages.reduce((most, message) => Math.max(most, message[1]), 0);
const purposeOf = message => PURPOSES[D.messageTypes[message[4]][1]];
const isLost = message => message[1] < 0;
const messageWords = m => D.messageTypes[m[4]][0] + " from " + D.nodes[m[2]].id + " to " + D.nodes[m[3]].id;
const messageFate = m => (isLost(m) ? "lost" : "arrived after " + duration(m[1]));
let messagesInView = [];

function findMessagesInView() {
  const found = [];
  let i = lowerBound(D.messages, message => message[0], view.from - longestMessage);
  for (; i < D.messages.length && D.messages[i][0] <= view.to && found.length <= MESSAGES_MAX; i++) {
    const message = D.messages[i];
    if (message[0] + Math.max(0, message[1]) >= view.from && purposeOf(message).shown) found.push(message);
  }
  return found;
}

function drawMessages() {
  messagesInView = findMessagesInView();
  if (messagesInView.length > MESSAGES_MAX) {
    messagesInView = [];
    c.fillStyle = colors.muted;
    c.fillText("Zoom in to see the messages between the nodes.", LABEL + 6, barTop(0) + BAR + 12);
  }
  for (const message of messagesInView) {
    const [sent, took, from, to] = message,
      look = selected?.message === message ? { color: "match", dash: [], width: 3 } : purposeOf(message);
    if (isLost(message)) drawLost(look, x(sent), from, to);
    else drawArrow(look, x(sent), from, x(sent + took), to);
    if (!isLost(message) && moment > sent && moment < sent + took) drawOnItsWay(message);
  }
}

/* Returns where an arrow leaves or reaches a node's bar: at the edge that faces the other node. */
const edge = (row, other) => barTop(row) + (other > row ? BAR : 0);

function drawArrow(look, x1, from, x2, to) {
  const y1 = edge(from, to),
    y2 = edge(to, from),
    length = Math.hypot(x2 - x1, y2 - y1) || 1,
    dx = ((x2 - x1) / length) * 7,
    dy = ((y2 - y1) / length) * 7;
  c.strokeStyle = c.fillStyle = colors[look.color];
  c.lineWidth = look.width;
  line(x1, y1, x2, y2, look.dash);
  c.beginPath();
  c.moveTo(x2, y2);
  c.lineTo(x2 - dx - dy * 0.45, y2 - dy + dx * 0.45);
  c.lineTo(x2 - dx + dy * 0.45, y2 - dy - dx * 0.45);
  c.fill();
}

/* A lost message ends with a red cross shortly before its receiver. */
function drawLost(look, px, from, to) {
  const [endX, endY] = lostAt(px, from, to);
  c.strokeStyle = colors.bad;
  c.lineWidth = look.width;
  line(px, edge(from, to), endX, endY, look.dash);
  c.lineWidth = 2.2;
  line(endX - 4, endY - 4, endX + 4, endY + 4);
  line(endX - 4, endY + 4, endX + 4, endY - 4);
}
const lostAt = (px, from, to) => [px + 8, edge(to, from) + Math.sign(from - to) * 9];

function drawOnItsWay([sent, took, from, to]) {
  const share = (moment - sent) / took;
  c.fillStyle = colors.accent;
  c.beginPath();
  c.arc(x(moment), edge(from, to) + share * (edge(to, from) - edge(from, to)), 4, 0, 7);
  c.fill();
}

/* Returns the message whose arrow is nearest to a point, or null. */
function messageAt(px, py) {
  let best = null,
    nearest = 6;
  for (const message of messagesInView) {
    const [sent, took, from, to] = message,
      y1 = edge(from, to),
      x1 = x(sent),
      [x2, y2] = isLost(message) ? lostAt(x1, from, to) : [x(sent + took), edge(to, from)],
      share = Math.max(0, Math.min(1, (py - y1) / (y2 - y1))),
      distance = Math.hypot(px - x1 - share * (x2 - x1), py - y1 - share * (y2 - y1));
    if (distance < nearest) {
      nearest = distance;
      best = message;
    }
  }
  return best;
}

// ---- Failures ----

/* Marks the start and the end of a contradiction in the history with dashed vertical lines.
   Marks a broken Raft rule with one vertical line, and with a ring at each node involved. */
function drawFailures() {
  for (const failure of failures) {
    if (failure.to < view.from || failure.from > view.to) continue;
    c.strokeStyle = colors.accused;
    c.lineWidth = 1.6;
    for (const time of new Set([failure.from, failure.to]))
      line(x(time), rows.faults.y, x(time), H, failure.rule ? [] : [5, 4]);
    for (const row of failure.nodes) {
      c.lineWidth = 2.6;
      c.beginPath();
      c.arc(x(failure.to), barMiddle(row), BAR / 2 + 2, 0, 7);
      c.stroke();
    }
    if (failure.rule) drawRule(failure);
  }
}

/* Draws the name of a broken rule to the left of its line, or to the right if it does not fit there. */
function drawRule({ rule, to, nodes }) {
  const text = fitText("✗ " + rule, (W - LABEL) * 0.7),
    width = c.measureText(text).width + 12,
    px = x(to),
    left = px - width - 4 > LABEL ? px - width - 4 : px + 4,
    y = barTop(nodes[0] ?? 0) - 22;
  c.fillStyle = colors.accused;
  c.fillRect(left, y, width, 18);
  c.fillStyle = colors.surface;
  c.fillText(text, left + 6, y + 9.5);
}
