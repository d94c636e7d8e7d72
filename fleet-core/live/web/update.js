// Brings a part of the page up to date in place, so that focus, selected text and a click under way survive.
// A child with `data-key` is matched by that key. One that also has `data-fixed` is never changed, so its open parts stay open.

function update(parent, ...children) {
  const focused = document.activeElement;
  updateChildren(parent, el("div", {}, children.flat(Infinity)));
  if (focused !== document.activeElement && focused.isConnected) focused.focus({ preventScroll: true });
}

function updateChildren(parent, model) {
  const unused = [...parent.childNodes];
  const wanted = [...model.childNodes].map((fresh) => {
    const at = unused.findIndex((old) => old.nodeName === fresh.nodeName && old.dataset?.key === fresh.dataset?.key);
    return at < 0 ? fresh : updateNode(unused.splice(at, 1)[0], fresh);
  });
  for (const old of unused) old.remove();
  wanted.forEach((node, i) => {
    if (parent.childNodes[i] !== node) parent.insertBefore(node, parent.childNodes[i] ?? null);
  });
}

function updateNode(old, fresh) {
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== fresh.data) old.data = fresh.data;
  } else if (!("fixed" in old.dataset)) {
    for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
    for (const name of fresh.getAttributeNames()) {
      const value = fresh.getAttribute(name);
      if (old.getAttribute(name) === value) continue;
      // The content security policy forbids the attribute `style`, but not the property.
      if (name === "style") old.style.cssText = value;
      else old.setAttribute(name, value);
    }
    old.onclick = fresh.onclick;
    updateChildren(old, fresh);
  }
  return old;
}
