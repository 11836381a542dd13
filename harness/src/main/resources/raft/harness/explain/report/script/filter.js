/* What each field of a filter means. The terminal has the same in FilterFields, and "filter-cases.txt" tests both.
   A test gets the number of an operation. */
/* global D, O, N, start, index, outcome, unquoted, timeRange, durationRange, FilterError, unknownName, similarNames */
/* exported selectOperations */

const FIELDS = ["client", "key", "op", "outcome", "node", "value", "time", "took", "during", "error", "process"];
const OUTCOMES = ["ok", "failed", "unknown", "open"];
const OUTCOME_CODES = new Map([
  ["open", [0]],
  ["ok", [1]],
  ["failed", [2]],
  ["fail", [2]],
  ["unknown", [0, 3]],
  ["info", [3]],
]);
const allOperations = Array.from({ length: N }, (_, i) => i);
const lower = text => text.toLowerCase();
const distinct = list => [...new Set(list)];

/* Returns the numbers of the matching operations. Throws a FilterError for a name that the history lacks. */
function selectOperations(alternatives) {
  const tests = alternatives.map(terms => terms.map(termTest));
  return allOperations.filter(i => tests.some(all => all.every(test => test(i))));
}

function termTest({ isNegated, field, values }) {
  const tests = values.map(value => fieldTest(field, value));
  return i => tests.some(test => test(i)) !== isNegated;
}

function fieldTest(field, value) {
  switch (field) {
    case "":
      return /^#\d{1,18}$/.test(value) ? eventTest(Number(value.slice(1))) : wordTest(value);
    case "client":
      return clientTest(lower(value));
    case "process":
    case "p":
      return processTest(value);
    case "key":
      return keyTest(value);
    case "op":
    case "operation":
    case "f":
      return operationTest(lower(value));
    case "outcome":
      return outcomeTest(lower(value));
    case "node":
      return nodeTest(lower(value));
    case "value":
      return valueTest(value);
    case "error":
      return errorTest(lower(value));
    case "time":
      return timeTest(timeRange(timed(value)));
    case "took":
    case "duration":
      return tookTest(durationRange(timed(value)));
    case "during":
    case "fault":
      return duringTest(lower(value));
    default:
      throw unknownName("field", field, FIELDS);
  }
}

function clientTest(name) {
  const client = D.clients.indexOf(name);
  if (client < 0) throw unknownName("client", name, D.clients);
  return i => O.client[i] === client;
}

function processTest(number) {
  if (!/^\d{1,18}$/.test(number)) throw new FilterError("a process is a number; for a name, write client:" + number);
  return i => O.p[i] === Number(number);
}

/* Returns a value as the terminal prints it. */
function literal(value) {
  if (Array.isArray(value)) return "[" + value.map(literal).join(", ") + "]";
  return value === null ? "nil" : typeof value === "string" ? `"${value}"` : String(value);
}
const plain = value => (typeof value === "string" ? value : literal(value));

function keyTest(name) {
  const test = hasKey(name);
  if (allOperations.some(test)) return test;
  // Shorter names come first, so numbers are in their order.
  const keys = distinct(O.k).map(number => plain(D.keys[number]));
  throw unknownName("key", name, keys.sort().sort((one, other) => one.length - other.length));
}

function hasKey(name) {
  const wanted = D.keys.map(key => unquoted(plain(key)) === name);
  return i => wanted[O.k[i]];
}

const operationNames = () => distinct(O.f).map(number => lower(D.functions[number])).sort();

/* The beginning of a name is enough. */
function operationTest(name) {
  const names = operationNames();
  if (!names.some(one => one.startsWith(name))) throw unknownName("operation", name, names);
  return hasOperation(names.includes(name) ? one => one === name : one => one.startsWith(name));
}

function hasOperation(isWanted) {
  const wanted = D.functions.map(name => isWanted(lower(name)));
  return i => wanted[O.f[i]];
}

function outcomeTest(name) {
  const codes = OUTCOME_CODES.get(name);
  if (!codes) throw unknownName("outcome", name, OUTCOMES);
  return i => codes.includes(outcome[i]);
}

function nodeTest(name) {
  const names = distinct([...D.members, ...D.nodeNames].map(lower)).sort();
  if (!names.includes(name)) throw unknownName("node", name, names);
  return hasNode(name);
}

/* Tests the node that got the request, and the one that answered. */
function hasNode(name) {
  const wanted = D.nodeNames.map(node => lower(node) === name);
  return i => Boolean(wanted[O.asked[i]] || wanted[O.n[i]]);
}

function valueTest(text) {
  const holds = value => plain(value) === text || (Array.isArray(value) && value.some(holds));
  // A read without an answer has not seen nil.
  return i => (text !== "nil" || outcome[i] === 1) && holds(O.v[i]);
}

function errorTest(part) {
  const wanted = D.errors.map(error => lower(error).includes(part));
  return i => Boolean(wanted[O.e[i]]);
}

function timed(value) {
  if (!D.hasTimes) throw new FilterError("this history has no times; leave out 'time' and 'took'");
  return lower(value);
}

const recordedEnd = i => (O.d[i] < 0 ? D.lastEvent : start[i] + O.d[i]);
const timeTest = range => i => start[i] < range.to && recordedEnd(i) >= range.from;
const tookTest = range => i => range.from <= recordedEnd(i) - start[i] && recordedEnd(i) - start[i] < range.to;

function duringTest(label) {
  const faults = D.faults.filter(fault => fault.labels.includes(label));
  if (faults.length) return i => faults.some(fault => fault.from <= recordedEnd(i) && start[i] <= fault.to);
  const kind = label.replace(/[:#@]?\d*$/, "");
  const all = distinct(D.faults.flatMap(fault => fault.labels));
  const sameKind = all.filter(one => one.startsWith(kind + ":"));
  throw unknownName("fault", label, sameKind.length ? sameKind : all.filter(one => !/\d$/.test(one)));
}

const eventTest = number => i => index[i] === number || (O.c[i] >= 0 && index[i] + O.c[i] === number);

/* A bare word is an outcome. Otherwise it may be in any field that has text. */
function wordTest(word) {
  const name = lower(word);
  if (OUTCOME_CODES.has(name)) return outcomeTest(name);
  const tests = [hasOperation(one => one === name), hasKey(word), hasNode(name), errorTest(name), valueTest(word)];
  const test = i => tests.some(one => one(i));
  const similar = similarNames(name, [...OUTCOMES, ...operationNames(), ...FIELDS.map(field => field + ":")]);
  if (similar.length && !allOperations.some(test)) throw unknownName("term", name, similar);
  return test;
}
