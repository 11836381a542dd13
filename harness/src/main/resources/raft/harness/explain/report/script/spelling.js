/* Mistakes in a filter, and what a mistyped word may have meant. The terminal has the same in FilterException. */
/* exported unknownName */

class FilterError extends Error {}

/* Swapping two adjacent letters counts as one edit. */
function editDistance(one, other) {
  const cost = [];
  for (let i = 0; i <= one.length; i++) {
    cost.push([i]);
    for (let j = 1; j <= other.length; j++) {
      if (i === 0) {
        cost[i][j] = j;
        continue;
      }
      const replaced = cost[i - 1][j - 1] + (one[i - 1] === other[j - 1] ? 0 : 1);
      cost[i][j] = Math.min(replaced, cost[i - 1][j] + 1, cost[i][j - 1] + 1);
      if (i > 1 && j > 1 && one[i - 1] === other[j - 2] && one[i - 2] === other[j - 1]) {
        cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
      }
    }
  }
  return cost[one.length][other.length];
}

/* All short names and numbers resemble each other. */
const canBeMistyped = word => word.length >= 3 && !/\d$/.test(word);

/* Returns the names that resemble a word or begin with it, the closest first. */
function similarNames(word, names) {
  if (!canBeMistyped(word)) return [];
  const slips = word.length < 4 ? 1 : 2;
  return names
    .filter(name => word.length <= name.length + slips)
    .filter(name => editDistance(word, name) <= slips || name.startsWith(word))
    .sort((one, other) => editDistance(word, one) - editDistance(word, other));
}

/* Suggests the closest name, or else lists the first ones. */
function unknownName(what, word, names) {
  const LISTED_MAX = 12;
  const problem = `there is no ${what} '${word}'`;
  const similar = similarNames(word, names);
  if (similar.length) return new FilterError(`${problem}; did you mean '${similar[0]}'?`);
  if (!names.length) return new FilterError(`${problem}; this history has none`);
  const listed = names.slice(0, LISTED_MAX).join(", ");
  return new FilterError(`${problem}; choose from ${listed}${names.length > LISTED_MAX ? ", …" : ""}`);
}
