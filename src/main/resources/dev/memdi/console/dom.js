// Builds and updates the page. Text is only ever set as text: whatever keys and values contain, it
// is never markup.

/** Creates an element. `attributes` that are functions listen to the event of their name. */
export function element(name, attributes = {}, ...children) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'function') {
      made.addEventListener(key, value);
    } else if (value === true) {
      made.setAttribute(key, '');
    } else if (value !== false && value !== undefined) {
      made.setAttribute(key, value);
    }
  }
  made.append(...children);
  return made;
}

export const byId = (id) => document.getElementById(id);

/** Focuses the first usable one of these elements, if the focus is lost. */
export function refocus(...ids) {
  const isUsable = (one) => one?.offsetParent && !one.disabled;
  if (!isUsable(document.activeElement)) {
    ids.map(byId).find(isUsable)?.focus();
  }
}

// A double click or a double Enter counts once, whichever button or form its second half hits.
const DOUBLE = 500; // milliseconds
let entered = -DOUBLE;
const repeats = (target) => target.matches('[id$=next], [id$=previous], .branch');

function ignore(event) {
  event.preventDefault();
  event.stopPropagation();
}

addEventListener('click', (event) => event.detail > 1 && event.target.closest('button') && !repeats(event.target) && ignore(event), true);
addEventListener('keydown', (event) => {
  const isSecond = event.key === 'Enter' && event.timeStamp - entered < DOUBLE;
  entered = isSecond || (event.key === 'Enter' && event.target.matches('button, input') && !repeats(event.target)) ? event.timeStamp : -DOUBLE;
  if (isSecond) {
    ignore(event);
  }
}, true);

/** Sets a text if it is another one, so that a selection survives and nothing is read out again. */
export function say(target, text) {
  const wanted = String(text);
  if (target.textContent !== wanted) {
    target.textContent = wanted;
  }
}

/** A part for `list`: a table row with a cell of each class, for items that have `texts`. */
export function row(...classes) {
  const cells = classes.map((name, i) => element(i ? 'td' : 'th', { class: name, scope: !i && 'row' }));
  return { root: element('tr', {}, ...cells), update: ({ texts }) => cells.forEach((cell, i) => say(cell, texts[i])) };
}

/**
 * Shows one element for each item, in order. An element stays as long as there is an item with its
 * key, so that focus and open menus survive a refresh.
 *
 * @param make creates a part `{root, update}` for an item
 */
export function list(parent, make) {
  let parts = new Map();
  return (items, keyOf) => {
    const kept = new Map();
    for (const item of items) {
      const key = keyOf(item);
      const part = parts.get(key) ?? make(item);
      part.update(item);
      kept.set(key, part);
    }
    parts.forEach((part, key) => kept.has(key) || part.root.remove());
    let place = parent.firstChild;
    for (const { root } of kept.values()) {
      if (root === place) {
        place = place.nextSibling;
      } else {
        parent.insertBefore(root, place);
      }
    }
    parts = kept;
  };
}
