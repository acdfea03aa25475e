// Shows the keys of a keyspace, a folder and a page at a time, and keeps the page up to date.

import { address, json, scopeLabel } from './api.js';
import { openBulkDeletion } from './bulk.js';
import { byId, element, list, say } from './dom.js';
import { countDatabases, showDatabases } from './databases.js';
import { NAMELESS, checkKey, openEditor } from './editor.js';
import { typeLabel } from './elements.js';
import { readPage } from './folders.js';
import { SEPARATOR, bytesOf, encode, isText, label } from './names.js';
import { mayWrite } from './rights.js';
import { endSearch, forget, prefixesOf, refreshSearch, search } from './search.js';
import { showPreview } from './store.js';
import { bytes, counted, remaining } from './units.js';

const PAUSE = 1000; // between two looks, however fast the keys change
const REST = 15_000; // between two looks if no change is heard of
const PATTERN = '='; // begins a pattern in place of a folder: in a name, it is %3D
export const ALL_LARGEST = `${PATTERN}*;;largest`;
const ELEMENTS = { hash: 'field', set: 'member', zset: 'member' };

let shown; // {keyspace, folder, key}
let starts = [undefined]; // where each page up to this one begins
let next; // where the next one does
let turnedBy; // the button that loses the focus while it is disabled
let boxed; // the text of the box that stands for the list
let watch;
let timer;
let routine;
let looks = 0;

export const linkTo = (keyspace, folder = '', key) =>
  `#keys/${keyspace}/${folder}${key === undefined ? '' : `/${key || NAMELESS}`}`;

const isSearch = (folder = shown.folder) => folder.startsWith(PATTERN);

/** A name as it is in a pattern. A label would spell its control characters, and so match other keys. */
function typed(name) {
  try {
    return decodeURIComponent(name);
  } catch {
    return label(name);
  }
}

/** What the folder asks for. A search has the form `=pattern;type;largest`. */
function wanted(folder = shown.folder) {
  const literal = typed(folder).replace(/[*?[\\]/g, '\\$&');
  const [pattern, type = '', largest] = folder.slice(1).split(';');
  return isSearch(folder) ? { pattern: typed(pattern), type, largest } : { pattern: `${literal}*`, type: '' };
}

/** The folder that the box asks for. A text that may not match itself is a prefix if it begins a key. */
async function folderOfBox() {
  const { value } = byId('beginning');
  const query = { keyspace: shown.keyspace, prefix: encode(value), limit: 1, show: 'names' };
  const isPrefix = /[[\\]/.test(value)
    ? await json('kv', { query }).then(({ entries }) => entries.length > 0, () => false)
    : !/[*?]/.test(value);
  return isPrefix ? encode(value) : PATTERN + encode(value);
}

/** Lists what the box and the filters ask for, also without Enter. Resolves with that folder. */
async function find(changes) {
  const { type, largest } = { ...wanted(), ...changes };
  const asked = byId('beginning').value === boxed ? shown.folder : await folderOfBox();
  const { pattern } = wanted(asked);
  const options = `;${type};${largest ? 'largest' : ''}`.replace(/;+$/, '');
  const prefix = changes && pattern.match(/^([^*?[\\]*)\*$/)?.[1];
  const plain = isSearch(asked) ? (prefix === undefined ? PATTERN + encode(pattern) : encode(prefix)) : asked;
  const folder = options ? PATTERN + encode(pattern) + options : plain;
  location.hash = linkTo(shown.keyspace, folder);
  return folder;
}

/** The list of the largest keys is the same in all databases. */
const listOf = ({ keyspace, folder }) => (wanted(folder).largest ? keyspace.split('@')[0] : keyspace);

export function openKeys(place) {
  const isElsewhere = !shown || listOf(shown) !== listOf(place);
  const isOther = isElsewhere || shown.folder !== place.folder;
  const closed = !place.key && shown?.key && linkTo(shown.keyspace, shown.folder, shown.key);
  shown = place;
  if (isElsewhere) { // the old rows would stay if the new ones can't be read
    showRows([], idOf);
    say(byId('count'), '');
    byId('empty').hidden = byId('pages').hidden = true;
  }
  showPath();
  showDatabases(place.keyspace);
  openEditor(place, linkTo(place.keyspace, place.folder));
  if (isOther) {
    starts = [undefined];
    next = undefined;
    byId('keys').setAttribute('aria-busy', 'true');
    startSearch();
  }
  if ((isOther || !watch) && !document.hidden) {
    listen();
    look();
  }
  showMarked();
  if (closed) {
    rescueFocus([...byId('rows').children].filter((row) => row.querySelector('a').hash === closed));
  }
}

/** If the focus was lost, gives it to the first of these rows that is left, or else to the list. */
function rescueFocus(rows) {
  if (document.activeElement === document.body || !document.activeElement.checkVisibility()) {
    const row = rows.find(({ isConnected }) => isConnected) ?? byId('rows').firstChild;
    (row ?? byId('path').lastChild).querySelector('a').focus();
  }
}

function showBox() {
  byId('beginning').value = isSearch() ? wanted().pattern : typed(shown.folder);
  boxed = byId('beginning').value;
}

function startSearch() {
  endSearch();
  say(byId('second-column'), isSearch() ? 'Type' : 'Value');
  const { type, largest } = wanted();
  say(byId('third-column'), largest ? 'Memory' : 'Size');
  byId('type-filter').value = type;
  byId('type-filter').disabled = byId('largest').disabled = !isText(shown.folder); // a pattern is text
  byId('delete-keys').disabled = Boolean(largest); // the list has only some of the filter's keys
  byId('largest').setAttribute('aria-pressed', Boolean(largest));
  showBox();
  if (isSearch()) {
    byId('keys').removeAttribute('aria-busy');
    byId('pages').hidden = true;
    search({ keyspace: shown.keyspace, ...wanted() }, (rows) => {
      showRows(rows, ({ scope, name }) => `${scope} ${name}`);
      showMarked();
      say(byId('count'), counted(rows.length, largest ? 'largest key' : 'key'));
      byId('empty').hidden = rows.length > 0;
    }, ({ scope }) => scope === shown.keyspace);
  }
}

export function closeKeys() {
  watch?.close();
  watch = undefined;
  clearInterval(routine);
  clearTimeout(timer);
  timer = undefined;
}

/** Any change below the folder reloads the list, which is cheaper than applying each one. */
function listen() {
  closeKeys();
  const { keyspace, folder } = shown;
  // A watch misses what changes while it starts, and the open key may be outside the folder.
  routine = setInterval(lookSoon, REST);
  const prefixes = isSearch() ? prefixesOf(keyspace, wanted().pattern) : [folder];
  if (prefixes.length !== 1 || wanted().largest) {
    return;
  }
  const opened = new EventSource(address('watch', { keyspace, prefix: prefixes[0] }));
  watch = opened;
  opened.addEventListener('open', lookSoon);
  opened.addEventListener('change', lookSoon);
  opened.addEventListener('gap', lookSoon);
  opened.addEventListener('error', () => {
    // the browser connects again by itself, unless the node has refused
    if (opened.readyState === EventSource.CLOSED && watch === opened) {
      setTimeout(() => watch === opened && listen(), 5 * PAUSE);
    }
    lookSoon();
  });
}

/** A browser has six connections to a node, for all its tabs: those in the background need none. */
document.addEventListener('visibilitychange', () => {
  if (document.hidden) {
    closeKeys();
  } else if (!byId('keys').hidden) {
    listen();
    look();
  }
});

function lookSoon() {
  timer ??= setTimeout(() => look(), PAUSE);
}

async function look() {
  clearTimeout(timer);
  timer = undefined;
  const own = ++looks;
  const { keyspace, folder } = shown;
  countDatabases();
  if (isSearch()) {
    const rest = refreshSearch();
    timer = rest > 0 && rest < REST ? setTimeout(() => look(), rest + PAUSE) : undefined;
    await checkKey();
    return;
  }
  try {
    const [page, { count }] = await Promise.all([
      readPage(keyspace, folder, starts.at(-1)),
      json('kv', { query: { keyspace, prefix: folder, count: true } }),
    ]);
    if (own !== looks) {
      return; // another look has begun
    }
    next = page.next;
    showRows(page.rows, idOf);
    showMarked();
    say(byId('count'), counted(count, 'key'));
    byId('empty').hidden = page.rows.length > 0;
    say(byId('empty'), folder ? `No key begins with ${label(folder)}` : 'There are no keys yet.');
    say(byId('keys-trouble'), '');
    countFolders(keyspace, page.rows);
  } catch (problem) {
    if (own === looks) {
      say(byId('keys-trouble'), `The keys can't be read: ${problem.message}. Trying again…`);
      timer ??= setTimeout(() => look(), 3 * PAUSE);
    }
  }
  if (own === looks) {
    byId('keys').removeAttribute('aria-busy');
    byId('previous').disabled = starts.length === 1;
    byId('next').disabled = next === undefined;
    byId('pages').hidden = starts.length === 1 && next === undefined;
    if (turnedBy && document.activeElement === document.body) {
      (turnedBy.disabled ? byId('pages').querySelector(':enabled') : turnedBy)?.focus();
    }
    turnedBy = undefined;
    checkKey();
  }
}

const folderCounts = new Map(); // by link: {text, at}

/** One after the other, and seldom: a count may read all keys of its folder from a disk. */
async function countFolders(keyspace, rows) {
  const [own, now] = [looks, Date.now()];
  const links = rows.filter(({ folder }) => folder).map(({ name }) => [linkTo(keyspace, name), name]);
  folderCounts.forEach((_, link) => links.some(([one]) => one === link) || folderCounts.delete(link));
  for (const [link, prefix] of links.filter(([one]) => !(folderCounts.get(one)?.at > now - REST))) {
    const { count } = await json('kv', { query: { keyspace, prefix, count: true } }).catch(() => ({}));
    if (count === undefined) {
      return;
    }
    folderCounts.set(link, { text: counted(count, 'key'), at: now });
    if (own !== looks) {
      return;
    }
    showRows(rows, idOf);
  }
}

const idOf = ({ folder, name }) => `${folder ? 'folder' : 'key'} ${name}`;

function showRows(rows, id) {
  const old = [...byId('rows').children];
  const at = old.findIndex((row) => row.contains(document.activeElement));
  fillRows(rows, id);
  if (at >= 0) {
    rescueFocus([...old.slice(at), ...old.slice(0, at).reverse()]);
  }
}

const fillRows = list(byId('rows'), ({ name, folder, scope }) => {
  const link = element('a', { title: label(name) });
  const value = element('td', { class: 'preview' });
  const size = element('td', { class: 'number size' });
  const ttl = element('td', { class: 'number' });
  return {
    root: element('tr', { 'data-key': !folder && name, 'data-scope': scope }, element('th', {}, link), value, size, ttl),
    update({ entry }) {
      const start = shown.folder.lastIndexOf(SEPARATOR) + SEPARATOR.length;
      const own = shown.folder.includes(SEPARATOR) && !isSearch() ? name.slice(start) : name;
      say(link, label(own || name));
      link.href = folder ? linkTo(shown.keyspace, name) : linkTo(scope ?? shown.keyspace, shown.folder, name);
      if (folder) {
        say(value, 'folder');
        say(size, folderCounts.get(linkTo(shown.keyspace, name))?.text ?? '');
        value.classList.add('binary');
        return;
      }
      const { type, value: text, valueBase64, ttlMillis, elements, memoryBytes } = entry;
      say(ttl, ttlMillis === undefined ? '' : remaining(ttlMillis));
      if (type !== 'string' || isSearch()) {
        say(value, typeLabel(type) + (wanted().largest ? `, database ${scope.split('@')[1] ?? 0}` : ''));
        value.classList.add('binary');
        const memory = memoryBytes && `${bytes(memoryBytes)}${wanted().largest ? '' : ' in memory'}`;
        say(size, memory || (elements ? counted(elements, ELEMENTS[type] ?? 'item') : ''));
      } else {
        const content = text === undefined ? bytesOf(valueBase64) : new TextEncoder().encode(text);
        showPreview(value, content);
        say(size, bytes(content.length));
      }
    },
  };
});

/** Marks the key that is open beside the list. */
function showMarked() {
  for (const row of byId('rows').children) {
    const isOpen = Boolean(shown.key) && row.dataset.key === shown.key.replace(NAMELESS, '') && (row.dataset.scope ?? shown.keyspace) === shown.keyspace;
    row.firstChild.firstChild.setAttribute('aria-current', isOpen);
  }
}

const showSteps = list(byId('path'), () => {
  const link = element('a');
  return {
    root: element('li', {}, link),
    update({ text, href }) {
      say(link, text);
      link.href = href;
    },
  };
});

function showPath() {
  const { keyspace, folder } = shown;
  const steps = [{ text: scopeLabel(listOf(shown)), href: linkTo(keyspace) }];
  let end = 0;
  if (isSearch()) {
    steps.push({ text: wanted().pattern, href: linkTo(keyspace, folder) });
  }
  for (const part of isSearch() ? [] : folder.split(SEPARATOR)) {
    const start = end;
    end = Math.min(folder.length, start + part.length + SEPARATOR.length);
    if (end > start) {
      steps.push({ text: label(folder.slice(start, end)), href: linkTo(keyspace, folder.slice(0, end)) });
    }
  }
  showSteps(steps, ({ href }) => href);
  byId('new-key').href = linkTo(keyspace, isSearch() ? '' : folder, '+');
  byId('new-key').hidden = byId('delete-keys').hidden = !mayWrite(keyspace);
}

function reload() {
  folderCounts.clear();
  if (!byId('keys').hidden) {
    startSearch();
    look();
  }
}

byId('keys').addEventListener('keyrenamed', reload);
byId('collection').addEventListener('keychange', () => look());
byId('keys').addEventListener('keygone', ({ detail }) => detail.keyspace === shown.keyspace && forget(detail.key));
byId('next').addEventListener('click', ({ target }) => turn(target, () => starts.push(next)));
byId('previous').addEventListener('click', ({ target }) => turn(target, () => starts.pop()));

function turn(button, step) {
  step();
  turnedBy = button;
  button.blur();
  byId('previous').disabled = byId('next').disabled = true;
  look();
}

byId('path').addEventListener('click', showBox);
byId('type-filter').addEventListener('change', ({ target }) => find({ type: target.value }));
byId('largest').addEventListener('click', () => find({ largest: !wanted().largest }));
byId('delete-keys').addEventListener('click', async () => {
  const { keyspace } = shown;
  const folder = byId('beginning').value === boxed ? shown.folder : await find();
  const { pattern, type } = wanted(folder);
  const filter = isSearch(folder)
    ? { prefixes: prefixesOf(keyspace, pattern), match: encode(pattern), type, text: `Keys that match "${pattern}"` }
    : { prefixes: [folder], match: '*', text: folder ? `Keys that begin with "${label(folder)}"` : 'All keys' };
  openBulkDeletion({ keyspace, ...filter }, reload);
});
byId('find').addEventListener('submit', async (event) => {
  event.preventDefault();
  const before = shown.folder;
  if ((await find()) === before) {
    startSearch();
  }
});
