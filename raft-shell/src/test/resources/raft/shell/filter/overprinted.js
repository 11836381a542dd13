/* global window, document, CanvasRenderingContext2D */

/* Draws the timeline again, and returns the box of each text. */
function canvasLabels() {
  const labels = [];
  const { fillText } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
    const size = this.measureText(text);
    labels.push({
      text,
      left: x - size.actualBoundingBoxLeft,
      right: x + size.actualBoundingBoxRight,
      top: y - size.actualBoundingBoxAscent,
      bottom: y + size.actualBoundingBoxDescent,
    });
  };
  window.raft.draw();
  CanvasRenderingContext2D.prototype.fillText = fillText;
  return labels;
}

const svgLabels = () =>
  [...document.querySelectorAll("svg text")].map(node => {
    const { left, right, top, bottom } = node.getBoundingClientRect();
    return { text: node.textContent, left, right, top, bottom };
  });

function collisions(labels) {
  const overlap = (one, other) =>
    Math.min(one.right, other.right) > Math.max(one.left, other.left) &&
    Math.min(one.bottom, other.bottom) > Math.max(one.top, other.top);
  return labels.flatMap((one, i) =>
    labels
      .slice(i + 1)
      .filter(other => overlap(one, other))
      .map(other => `${one.text} / ${other.text}`),
  );
}

/* Returns the pairs of labels that cover each other. */
window.overprinted = () => {
  const labels = canvasLabels();
  return labels.length ? [...collisions(labels), ...collisions(svgLabels())] : ["the timeline has no labels"];
};
