// Preact without a build step: `const { div, p } = tags` makes elements as div({ class: "x" }, child, ...).
const { h, render } = window.preact;
export const { useEffect, useLayoutEffect, useRef, useState } = window.preactHooks;
export { h, render };

/** @type {Record<string, (props: object | null, ...children: unknown[]) => unknown>} */
export const tags = new Proxy({}, { get: (_, tag) => (props, ...children) => h(tag, props, ...children) });

/** Calls `task` now and then again `millis` after it has finished, while the component is shown and the page is visible. */
export function useRepeated(task, millis, inputs = []) {
  useEffect(() => {
    let timer;
    let isShown = true;
    const run = async () => {
      if (!document.hidden) {
        await task();
      }
      if (isShown) {
        timer = setTimeout(run, millis);
      }
    };
    run();
    return () => {
      isShown = false;
      clearTimeout(timer);
    };
  }, inputs);
}

/** A modal dialog. Escape, a click on `Cancel` and `onClose` close it; Escape not while it `isBusy`. */
export function Dialog({ title, onClose, isBusy = false, children }) {
  const dialog = useRef(null);
  // At once: until then its buttons exist, but lose the keys that are pressed.
  useLayoutEffect(() => dialog.current.showModal(), []);
  // The late event of a dialog that is gone must not close the next one.
  const closed = () => dialog.current?.isConnected && onClose();
  return h(
    "dialog",
    { ref: dialog, onClose: closed, closedby: isBusy ? "none" : "closerequest", "aria-label": title },
    h("article", null, h("header", null, h("strong", null, title)), children),
  );
}
