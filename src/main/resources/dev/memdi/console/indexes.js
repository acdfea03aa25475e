// The search indexes of a keyspace with their state, and a query of one of them.

import { byId, element, list, say } from './dom.js';
import { linkTo } from './keys.js';
import { folderAround, label, nameOfBytes } from './names.js';
import { lettersOf, octetsOf, readable, replyTo, split } from './resp.js';
import { bytes, counted, whole } from './units.js';

const REFRESH = 3000;
const PAGE = 20;
const SHOWN_BYTES = 400; // of each value

let timer;
let listing; // the latest requests: replies to earlier ones are dropped
let search;

const pairs = (items) => Array.from({ length: items.length / 2 }, (_, i) => items.slice(2 * i, 2 * i + 2));
const fieldsOf = (items) => Object.fromEntries(pairs(items));

/** Like `row`, but the first text is in the element `name`. */
function namedRow(name, ...classes) {
  const cells = classes.map((each) => element('td', { class: each }));
  return {
    root: element('tr', {}, element('th', { scope: 'row' }, name), ...cells),
    update: ({ texts }) => [name, ...cells].forEach((cell, i) => say(cell, texts[i])),
  };
}

const showIndexes = list(byId('index-rows'), () => namedRow(element('span', { class: 'name' }), '', 'number', 'number roomy', 'words roomy'));
const showChoices = list(byId('index'), ({ name }) => ({ root: element('option', { value: name }, readable(name)), update() {} }));
const showHits = list(byId('hit-rows'), ({ href }) => {
  const { root, update } = namedRow(element('a', { class: 'name words', href }), 'words');
  const note = root.firstChild.appendChild(element('small'));
  return {
    root,
    update(hit) {
      update(hit);
      say(note, hit.score ? `score ${hit.score}` : '');
    },
  };
});

function stateOf(info) {
  const errors = fieldsOf(info['Index Errors']);
  if (errors['background indexing status'] !== 'OK') {
    return `failed: ${readable(errors['background indexing status'])}`;
  }
  const state = Number(info.indexing) ? `building, ${Math.floor(100 * info.percent_indexed)} %` : 'ready';
  const failures = Number(info.hash_indexing_failures);
  const last = readable(`${errors['last indexing error key']}: ${errors['last indexing error']}`);
  return failures ? `${state}; ${counted(failures, 'document')} left out (${last})` : state;
}

async function describe(keyspace, name) {
  try {
    const info = fieldsOf(await replyTo(keyspace, ['FT.INFO', name]));
    const { key_type: kind, prefixes } = fieldsOf(info.index_definition);
    const fields = info.attributes.map(fieldsOf).map(({ attribute, type }) => `@${attribute} ${type}`);
    const schema = readable(`${kind} ${prefixes.join('* ')}*\n${fields.join(', ')}`);
    return [stateOf(info), whole(Number(info.num_docs)), bytes(info.total_index_memory_sz_mb * 2 ** 20), schema];
  } catch ({ message }) {
    return [message, '', '', ''];
  }
}

export async function openIndexes() {
  clearTimeout(timer);
  const own = (listing = { keyspace: byId('index-keyspace').value });
  const indexes = [];
  let news = 'This keyspace has no index. FT.CREATE on the page Commands creates one.';
  try {
    for (const name of await replyTo(own.keyspace, ['FT._LIST'])) {
      indexes.push({ name, texts: [readable(name), ...(await describe(own.keyspace, name))] });
    }
  } catch ({ message }) {
    news = `The indexes can't be read: ${message}.`;
  }
  if (own === listing) {
    showIndexes(indexes, ({ name }) => name);
    showChoices(indexes, ({ name }) => name);
    say(byId('index-news'), indexes.length ? '' : news);
    byId('index-search').hidden = !indexes.length;
    timer = setTimeout(() => byId('indexes').hidden || openIndexes(), REFRESH);
  }
}

function preview(value) {
  if (/[\0-\x08\x0e-\x1f\ufffd]/.test(readable(value))) {
    return `(binary, ${bytes(value.length)})`;
  }
  return readable(value.slice(0, SHOWN_BYTES)) + (value.length > SHOWN_BYTES ? '…' : '');
}

/** RESP3 names the parts of a hit, which depend on the options. */
function hitRow(hit) {
  const { id, score, extra_attributes: fields = [] } = fieldsOf(hit);
  const lines = pairs(fields).map(([name, value]) => `${readable(name)}: ${preview(value)}`);
  const key = nameOfBytes(octetsOf(id));
  return { href: linkTo(search.keyspace, folderAround(key), key), score, texts: [label(key), lines.join('\n')] };
}

function showResult(news, hits = [], hasPrevious = false, hasNext = false) {
  say(byId('hit-news'), news);
  showHits(hits.map(hitRow), ({ href }) => href);
  byId('hits').hidden = !hits.length;
  byId('hits-previous').hidden = !hasPrevious;
  byId('hits-next').hidden = !hasNext;
}

async function run(own) {
  search = own;
  say(byId('hit-news'), 'Searching…');
  try {
    const options = split(own.options).flat();
    const lacks = (name) => !options.some((word) => word.toUpperCase() === name);
    const isPaged = lacks('LIMIT');
    options.unshift(...(isPaged ? ['LIMIT', `${own.offset}`, `${PAGE}`] : []), ...(lacks('DIALECT') ? ['DIALECT', '2'] : []));
    const reply = await replyTo(own.keyspace, ['HELLO', '3'], ['FT.SEARCH', own.index, own.query, ...options]);
    const { total_results: total, results } = fieldsOf(reply);
    const end = own.offset + results.length;
    const range = isPaged && results.length && total > PAGE ? `${whole(own.offset + 1)} to ${whole(end)} of ` : '';
    if (own === search) {
      showResult(range + counted(Number(total), 'document'), results, own.offset > 0, isPaged && end < total);
    }
  } catch ({ message }) {
    if (own === search) {
      showResult(`The query failed: ${message}`);
    }
  }
}

byId('index-form').addEventListener('submit', (event) => {
  event.preventDefault();
  const query = lettersOf(new TextEncoder().encode(byId('index-query').value || '*'));
  run({ keyspace: listing.keyspace, index: byId('index').value, query, options: byId('index-options').value, offset: 0 });
});
byId('hits-previous').addEventListener('click', () => run({ ...search, offset: Math.max(0, search.offset - PAGE) }));
byId('hits-next').addEventListener('click', () => run({ ...search, offset: search.offset + PAGE }));
byId('index-keyspace').addEventListener('change', () => {
  search = undefined;
  showResult('');
  openIndexes();
});
