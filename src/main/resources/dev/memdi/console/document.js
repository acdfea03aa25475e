// Reads a JSON document as the rows of a tree, and changes it by path. Values stay text, because
// parsed numbers would lose digits, and parsed objects the order of their members.

import { ask } from './api.js';
import { encode } from './names.js';
import { call, utf8 } from './ordered.js';
import { TOKEN } from './pretty.js';
import { bytes } from './units.js';

export const DOCUMENT = 'ReJSON-RL';

const LONGEST = 4 << 20; // a longer document is not loaded
const APPEND = '[]'; // ends the path of an array that gets a new element

const textIn = (content) => new TextDecoder().decode(content);

/** Returns the root of a compact text. A node is `{parent, step, depth, start, end, children}`. */
function parse(text) {
  const top = { depth: -1, children: [] };
  let parent = top;
  let name;
  for (const { 0: token, index: start } of text.matchAll(TOKEN)) {
    const end = start + token.length;
    if (token === '}' || token === ']') {
      parent.end = end;
      parent = parent.parent;
    } else if (text[end] === ':') {
      name = token;
    } else if (token !== ',' && token !== ':') {
      const node = { parent, step: name ?? parent.children.length, depth: parent.depth + 1, start, end };
      parent.children.push(node);
      name = undefined;
      if (token === '{' || token === '[') {
        parent = Object.assign(node, { children: [] });
      }
    }
  }
  return top.children[0];
}

const plainName = (step) => /^"([A-Za-z_]\w*)"$/.exec(step)?.[1];
const pathOf = ({ parent, step, depth }) =>
  depth === 0 ? '$' : pathOf(parent) + (plainName(step) ? `.${plainName(step)}` : `[${step}]`);

/** The outermost array element that is or contains the node, if any. */
const outermostElement = (node) =>
  node.depth === 0 ? undefined : (outermostElement(node.parent) ?? (typeof node.step === 'number' ? node : undefined));

/** Keeps the tree in `place`, and loads it again only after a change. */
async function load(place) {
  const headers = place.tree?.tag ? { 'If-None-Match': place.tree.tag } : {};
  let response;
  try {
    response = await ask(`kv/${place.key}`, { query: { keyspace: place.keyspace }, headers });
  } catch (problem) {
    if (problem.status === 304) {
      return place.tree;
    }
    throw problem;
  }
  const tag = response.headers.get('ETag');
  const length = Number(response.headers.get('Content-Length'));
  if (length > LONGEST) {
    await response.body.cancel();
    place.tree = { tag, length };
  } else {
    const text = await response.text();
    place.tree = { tag, length, text, root: parse(text) };
  }
  return place.tree;
}

/** A page of the nodes whose parents are in `place.expanded`. A search gets all leaves instead. */
export async function readDocument(place, rows, first = 0) {
  const { length, text, root } = await load(place);
  if (!root) {
    throw new Error(`a document of ${bytes(length)} is too long for this page. Use JSON.GET with a path under Commands.`);
  }
  const { search, expanded } = place;
  const nodes = [];
  const visit = (node) => {
    if (!search || !node.children) {
      nodes.push(node);
    }
    if (node.children && (search || expanded.has(pathOf(node)))) {
      node.children.every(visit);
    }
    return nodes.length <= first + rows;
  };
  visit(root);
  const elements = nodes.slice(first, first + rows).map((node) => {
    const path = pathOf(node);
    const around = outermostElement(node); // an index may come to have another element
    return {
      name: encode(path),
      nameBytes: utf8(path),
      value: utf8(text.slice(node.start, node.end)),
      path,
      around: around && { path: pathOf(around), value: utf8(text.slice(around.start, around.end)) },
      caption: search || node === root ? undefined : encode(plainName(node.step) ?? `${node.step}`),
      depth: search ? 0 : node.depth,
      isExpanded: node.children && expanded.has(path),
      isPermanent: node === root,
    };
  });
  return { count: length, elements, next: nodes.length > first + rows ? first + rows : undefined };
}

/** Resolves with the present text of a node, or of the array element around it. */
export const lookUpValue = async (place, node) => (await call(place, 'JSON.GET', (node.around ?? node).path))?.slice(1, -1) || null;

/** Replaces a node that has a `value`, or adds a member or an element. */
export async function writeValue(place, node, content) {
  const path = textIn(node.nameBytes);
  const command = path.endsWith(APPEND)
    ? ['JSON.ARRAPPEND', path.slice(0, -APPEND.length), content]
    : ['JSON.SET', path, content, node.value ? 'XX' : 'NX'];
  const reply = await call(place, ...command);
  if (![reply].flat().some(Boolean)) {
    throw new Error(`Nothing is saved: ${path} exists already, or its object or array does not.`);
  }
}

export const removeValue = (place, node) => call(place, 'JSON.DEL', node.path);
