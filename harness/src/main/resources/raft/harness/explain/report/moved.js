// A page that was moved with its runs corrects the paths in its commands.
(() => {
  if (location.protocol !== "file:") {
    return;
  }
  const pathOf = link => decodeURIComponent(new URL(link, location.href).pathname).replace(/\/$/, "");
  const quoted = path => /^[\w./:,@%+=-]+$/.test(path) ? path : "'" + path.split("'").join("'\\''") + "'";
  document.querySelectorAll(".command[data-link]").forEach(command => {
    const {link, name, word} = command.dataset;
    const path = pathOf(link);
    // A report that was saved outside its run's folder cannot know where the run is.
    if (path.endsWith("/" + name) && !path.endsWith(word)) {
      const text = command.querySelector("pre");
      text.textContent = text.textContent.split(word).join(quoted(path));
      command.querySelector("button").dataset.copy = text.textContent;
    }
  });
  document.querySelectorAll("a[data-parent]").forEach(link => {
    if (!pathOf("..").endsWith("/" + link.dataset.parent)) {
      link.remove();
    }
  });
})();
