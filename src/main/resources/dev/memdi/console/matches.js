// Searches within a collection. The browser compares the elements, because Redis has no command that
// searches the values of a hash, a list or a stream.

import { readElements } from './elements.js';

const CHUNK = 500; // elements of one request
const MATCHES = 50; // a page of results ends after this many matches,
const MAX_EXAMINED = 100_000; // or after this many elements

const decoder = new TextDecoder();

/** An index and a score are not searched. */
function textsOf(type, { name, nameBytes, value }) {
  const texts = [nameBytes, type !== 'zset' && value].filter(Boolean).map((bytes) => decoder.decode(bytes));
  return type === 'stream' ? [name, ...texts] : texts;
}

/** Whether the text has the parts in this order. */
function contains(text, parts) {
  let end = 0;
  return parts.every((part) => {
    const at = text.indexOf(part, end);
    end = at + part.length;
    return at >= 0;
  });
}

/**
 * Like `readElements`, but only with the elements that contain `place.search`, in any case. A star
 * stands for any text.
 *
 * @param goesOn gets the number of examined elements, and returns false to end the search
 */
export async function findElements(place, after, goesOn) {
  const parts = place.search.toLowerCase().split('*');
  const elements = [];
  let examined = 0;
  let page = { next: after };
  do {
    page = await readElements(place, page.next, CHUNK);
    if (!page) {
      return undefined;
    }
    elements.push(...page.elements.filter((one) => textsOf(page.type, one).some((text) => contains(text.toLowerCase(), parts))));
    examined += page.elements.length;
  } while (page.next !== undefined && elements.length < MATCHES && examined < MAX_EXAMINED && goesOn(examined));
  return { ...page, elements, examined };
}
