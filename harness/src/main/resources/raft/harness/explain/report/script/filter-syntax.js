/* Splits a filter into terms, and reads its times. The terminal has the same in FilterSyntax and TimeRange. */
/* global FilterError */
/* exported parseFilter, timeRange, durationRange, quoted */

/* Returns the alternatives of a filter. An operation must match all terms of one. */
function parseFilter(filter) {
  if (filter.split('"').length % 2 === 0) throw new FilterError('a quote is not closed; add a "');
  const alternatives = [[]];
  let isNegated = false;
  let pending = "";
  for (const word of joinPasted(filter).match(/(?:[^\s"]|"[^"]*")+/g) || []) {
    const keyword = word.toLowerCase();
    const terms = alternatives[alternatives.length - 1];
    if (keyword === "not") {
      isNegated = !isNegated;
      pending = keyword;
    } else if (keyword === "or" || keyword === "and") {
      if (!terms.length || pending) throw new FilterError(`'${keyword}' needs a term before it`);
      if (keyword === "or") alternatives.push([]);
      pending = keyword;
    } else {
      terms.push(parseTerm(word, isNegated));
      isNegated = false;
      pending = "";
    }
  }
  if (pending) throw new FilterError(`'${pending}' needs a term after it`);
  return alternatives;
}

/* The lab prints "1.5 s" and "kill #2" with a space, and people paste that. */
function joinPasted(filter) {
  const joined = filter.replace(
    /((?:time|took|duration):\S*\d) (?=(?:ms|s|min|m|h)\b)|((?:during|fault):\S+) (?=[#@]\d)/gi,
    "$1$2",
  );
  return joined === filter ? filter : joinPasted(joined);
}

function parseTerm(word, isNegated) {
  // A minus before a digit belongs to a number.
  const negated = /^(?:!|-(?!\d))(.+)$/s.exec(word);
  if (negated) return parseTerm(negated[1], !isNegated);
  if (word.startsWith("(")) {
    throw new FilterError("a filter has no brackets; write alternatives as op:read,write or with 'or'");
  }
  const field = /^([a-zA-Z]+)[:=](.*)$/s.exec(word);
  const values = (field ? field[2] : word).match(/(?:[^,"]|"[^"]*")+/g);
  if (!values) throw new FilterError(`'${word}' needs a value, without a space before it`);
  return { isNegated, field: field ? field[1].toLowerCase() : "", values: values.map(unquoted) };
}

const unquoted = text => text.split('"').join("");

/* Writes a text so that a filter reads it as one value. */
const quoted = text => (/^[^\s,"]+$/.test(text) ? text : `"${unquoted(text)}"`);

/* A range counts microseconds. It includes "from", but not "to". Returns null if the text is a single time. */
function parseRange(text) {
  const bound = /^([<>])=?(.*)$/.exec(text);
  if (bound) {
    const isLower = bound[1] === ">";
    const limit = parseMicros(bound[2]) + (text.includes("=") === isLower ? 0 : 1);
    return isLower ? { from: limit, to: Infinity } : { from: 0, to: limit };
  }
  const both = /^(.*?)(?:\.\.|-)(.*)$/.exec(text);
  if (!both) return null;
  const [, from, to] = both;
  // In "100..500ms", the unit counts for both ends.
  const unit = /^[\d.]+$/.test(from) ? to.replace(/^[\d.]+([a-z]*).*/, "$1") : "";
  const range = { from: from ? parseMicros(from + unit) : 0, to: to ? parseMicros(to) : Infinity };
  if (range.from >= range.to) throw new FilterError(`the range '${text}' must begin before it ends`);
  return range;
}

/* Reads a range, or a moment. A moment lasts until its last digit changes. */
function timeRange(text) {
  const range = parseRange(text);
  if (range) return range;
  const from = parseMicros(text);
  const lastNumber = text.replace(/^.*?([\d.]+[a-z]*)$/, "$1");
  const lastDigit = lastNumber.replace(/\d/g, "0").replace(/0([a-z]*)$/, "1$1");
  return { from, to: from + Math.max(1, parseMicros(lastDigit)) };
}

/* Reads a range, or a minimum. */
const durationRange = text => parseRange(text) || { from: parseMicros(text), to: Infinity };

/* Reads "500ms", "1m30s", or a bare number of seconds. */
function parseMicros(text) {
  const UNIT_NANOS = { ms: 1e6, s: 1e9, m: 60e9, min: 60e9, h: 3600e9 };
  const part = /(\d{1,9}(?:\.\d{1,9})?) ?(ms|s|min|m|h) ?/y;
  const withUnit = /^[\d.]+$/.test(text) ? text + "s" : text;
  let nanos = 0;
  let previousUnit = Infinity;
  do {
    const found = part.exec(withUnit);
    if (!found || UNIT_NANOS[found[2]] >= previousUnit) {
      throw new FilterError(`'${text}' is not a time; write 500ms, 20s or a range such as 20s..25s`);
    }
    previousUnit = UNIT_NANOS[found[2]];
    nanos += Number(found[1]) * previousUnit;
  } while (part.lastIndex < withUnit.length);
  return Math.floor(Math.round(nanos) / 1000);
}
