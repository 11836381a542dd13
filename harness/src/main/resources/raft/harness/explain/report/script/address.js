/* Keeps the filter and the zoom in the page's address, so that a link opens the same view. For example:
   report.html#filter=client:3+key:5&from=20&to=25 */
/* global $, view, search, setView, listeners */
/* exported followAddress */

let addressTimer = 0;

/* Shows the view that the address names. Returns false if it names none. */
function readAddress() {
  const state = new URLSearchParams(location.hash.slice(1));
  if (!state.has("filter") && !state.has("from")) return false;
  search(state.get("filter") || "");
  const from = parseFloat(state.get("from")) * 1e6;
  const to = parseFloat(state.get("to")) * 1e6;
  if (from < to) setView(from, to);
  $("timeline").scrollIntoView({ behavior: "instant" });
  return true;
}

function writeAddress() {
  const seconds = micros => String(Math.round(micros) / 1e6);
  const filter = $("search").value.trim();
  const state = new URLSearchParams(filter ? { filter } : {});
  state.set("from", seconds(view.from));
  state.set("to", seconds(view.to));
  history.replaceState(null, "", "#" + state.toString().replace(/%3A/g, ":"));
}

/* Browsers limit how often a page may change its address. */
function scheduleAddress() {
  clearTimeout(addressTimer);
  addressTimer = setTimeout(writeAddress, 200);
}

function followAddress() {
  readAddress();
  listeners.push(scheduleAddress);
  addEventListener("hashchange", () => {
    // A link to a part of the page has replaced the view that the user chose.
    if (!readAddress() && addressTimer) scheduleAddress();
  });
}
