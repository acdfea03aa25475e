// Shows JSON with indentation. It only moves white space: parsed numbers would lose digits.

import { element } from './dom.js';

export const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:]+/g;
const MOST = 20_000; // tokens
const DEEPEST = 30; // levels that are indented

function tokensOf(text) {
  try {
    return /^\s*[{[]/.test(text) && JSON.parse(text) ? text.match(TOKEN) : [];
  } catch {
    return [];
  }
}

/** Fills a `details` element, or hides it unless the text is a JSON object or array. */
export function showJson(details, text) {
  if (details.source === text) {
    return;
  }
  details.source = text;
  const tokens = tokensOf(text);
  let depth = 0;
  const line = () => `\n${'  '.repeat(Math.min(depth, DEEPEST))}`;
  const parts = tokens.slice(0, MOST).map((token, i) => {
    depth += { '{': 1, '[': 1, '}': -1, ']': -1 }[token] ?? 0;
    if (/^[{}[\],:]/.test(token)) {
      return /^[{[,]$/.test(token) ? token + line() : /^[}\]]/.test(token) ? line() + token : token.replace(':', ': ');
    }
    const kind = tokens[i + 1] === ':' ? 'name' : token[0] === '"' ? 'string' : 'literal';
    return element('span', { class: kind }, token);
  });
  details.hidden = tokens.length === 0;
  details.lastElementChild.replaceChildren(...parts, tokens.length > MOST ? '\n… The rest is in the field above.' : '');
}
