// The memory of a keyspace by key prefix: a treemap, and a table with the same links for keyboards
// and screen readers. The node scans only while this page waits for it.

import { ask } from './api.js';
import { byId, element, list, refocus, row, say } from './dom.js';
import { label, nameOf } from './names.js';
import { readable } from './rights.js';
import { bytes, counted, whole } from './units.js';

let scan;

const memoryLink = (keyspace, prefix = '') => `#memory/${keyspace}/${prefix}`;
const sum = (groups) => groups.reduce((all, { memoryBytes }) => all + memoryBytes, 0);

const showRows = list(byId('memory-rows'), ({ text, href }) => {
  const part = row('', 'number', 'number', 'number roomy', 'roomy');
  part.root.firstChild.append(element(href ? 'a' : 'span', { href, title: text }, text));
  return { root: part.root, update: ({ texts }) => texts.forEach((one, i) => say(part.root.cells[i + 1], one)) };
});

/** Halves the groups by memory, and cuts the longer side of their rectangle. */
function treemap(groups, width, height) {
  if (groups.length === 1) {
    const [{ text, href, colour, memoryBytes }] = groups;
    const words = width > 60 && height > 44 ? [element('b', {}, text), bytes(memoryBytes)] : [];
    const tile = element('a', { href, tabindex: -1, title: `${text} ${bytes(memoryBytes)}` }, element('span', {}, ...words));
    tile.style.background = `var(--${colour})`;
    return tile;
  }
  const cut = Math.max(1, groups.findIndex((_, i) => sum(groups.slice(0, i + 1)) > sum(groups) / 2));
  const halves = [groups.slice(0, cut), groups.slice(cut)].map((some) => {
    const share = sum(some) / sum(groups);
    const half = width > height ? treemap(some, width * share, height) : treemap(some, width, height * share);
    half.style.flex = `0 0 ${100 * share}%`;
    return half;
  });
  return element('div', { class: width > height ? 'across' : 'down' }, ...halves);
}

function show(keyspace, { done, keys, memoryBytes, prefixes, others, ungrouped, problem }) {
  if (problem) {
    throw new Error(problem);
  }
  const groups = [
    ...prefixes.map((group, i) => {
      const name = nameOf({ key: group.prefix, keyBase64: group.prefixBase64 });
      return { ...group, text: label(name), href: memoryLink(keyspace, name), colour: `node-${i % 5}` };
    }),
    { ...others, text: '(other prefixes)', colour: 'pale' },
    { ...ungrouped, text: '(no further prefix)', colour: 'node-7' },
  ].filter((group) => group.keys).sort((a, b) => b.memoryBytes - a.memoryBytes);
  const textsOf = (group) => [whole(group.keys), bytes(group.memoryBytes), `${(100 * group.memoryBytes / memoryBytes).toFixed(1)}%`, group.databases?.join(', ') ?? ''];
  showRows(groups.map((group) => ({ ...group, texts: textsOf(group) })), ({ href, text }) => href ?? text);
  const map = byId('memory-map');
  map.hidden = groups.length === 0;
  map.replaceChildren(groups.length ? treemap(groups, map.clientWidth, map.clientHeight) : '');
  say(byId('memory-state'), `${done ? '' : 'Measuring… So far '}${bytes(memoryBytes)} in ${counted(keys, 'key')}`);
  return done;
}

function showPath(keyspace, prefix) {
  const parts = prefix.split(/(?<=%3A|%2F)/).filter(Boolean);
  const steps = parts.map((part, i) => element('a', { href: memoryLink(keyspace, parts.slice(0, i + 1).join('')) }, label(part)));
  byId('memory-path').replaceChildren(...[element('a', { href: memoryLink(keyspace) }, keyspace), ...steps].map((link) => element('li', {}, link)));
  byId('memory-keyspace').replaceChildren(...readable().map((name) => element('option', { selected: name === keyspace }, name)));
}

/** Ends the scan, and begins the one that the address names if the page is open. */
export async function updateMemory() {
  scan?.abort();
  if (byId('memory').hidden) {
    return;
  }
  const { signal } = (scan = new AbortController());
  const [, keyspace = readable()[0], prefix = ''] = location.hash.split('/');
  showPath(keyspace, prefix);
  show(keyspace, { keys: 0, memoryBytes: 0, prefixes: [] });
  refocus('memory-title');
  try {
    const response = await ask('prefixes', { query: { keyspace, prefix, limit: 40 }, signal });
    let [rest, done] = ['', false];
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    while (!done) {
      const { value } = await reader.read();
      signal.throwIfAborted();
      if (value === undefined) {
        throw new Error('the answer of this node was cut short');
      }
      const lines = (rest + value).split('\n');
      rest = lines.pop();
      done = lines.length > 0 && show(keyspace, JSON.parse(lines.at(-1)));
    }
  } catch ({ message }) {
    if (!signal.aborted) {
      show(keyspace, { keys: 0, memoryBytes: 0, prefixes: [] });
      say(byId('memory-state'), `The memory can't be measured: ${message}.`);
    }
  }
}

byId('memory-refresh').addEventListener('click', updateMemory);
byId('memory-keyspace').addEventListener('change', ({ target }) => (location.hash = memoryLink(target.value)));
