// A small chart: a line for each node, over the last ten minutes.

import { element, list, say } from './dom.js';

export const SPAN = 10 * 60_000;
export const GAP = 12_000; // a longer silence is not bridged by a line
const [WIDTH, HEIGHT] = [600, 100];

function drawn(name, attributes) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  Object.entries(attributes).forEach(([key, value]) => made.setAttribute(key, value));
  return made;
}

/** The next of 1, 2, 5, 10, 20, …, or of the powers of two for bytes. */
function ceiling(number, binary, least) {
  if (binary) {
    return 2 ** Math.ceil(Math.log2(Math.max(number, 1024)));
  }
  const ten = 10 ** Math.floor(Math.log10(Math.max(number, least)));
  return [1, 2, 5, 10].map((step) => step * ten).find((limit) => limit >= number);
}

/**
 * Creates a chart `{root, update}`.
 *
 * @param title what it shows
 * @param read takes the number from a node's part of a sample; undefined if there is none
 * @param write turns a number into a text with its unit
 */
export function chart({ title, read, write, binary = false, least = 1 }) {
  const lines = drawn('svg', {
    viewBox: `0 0 ${WIDTH} ${HEIGHT}`,
    preserveAspectRatio: 'none',
    'aria-hidden': 'true',
  });
  const limit = element('span', { class: 'limit' });
  const time = element('span');
  const reading = element('span', { class: 'reading' }, time);
  const cursor = element('i', { class: 'cursor', hidden: true });
  const area = element('div', { class: 'area' }, lines, limit, cursor);
  const showLines = list(lines, () => {
    const root = drawn('path', { 'vector-effect': 'non-scaling-stroke' });
    return {
      root,
      update({ path, colour }) {
        root.setAttribute('d', path);
        root.style.setProperty('--own', `var(--node-${colour})`);
      },
    };
  });
  const showNumbers = list(reading, ({ isTime }) => {
    const root = isTime ? time : element('b');
    return {
      root,
      update({ node = '', text, colour }) {
        say(root, text);
        root.title = node;
        root.style.setProperty('--own', `var(--node-${colour})`);
      },
    };
  });
  let last = { samples: [], nodes: [], now: 0 };
  let pointed; // how long before now, while the pointer is on the chart

  function readAt({ samples, nodes, now }) {
    const at = pointed === undefined ? now : now - pointed;
    const near = samples.findLast((sample) => sample.at <= at) ?? samples[0];
    const numbers = nodes.map(({ node, colour }) => {
      const number = read(near?.loads.get(node) ?? {});
      return { node, colour, text: number === undefined ? '–' : write(number) };
    });
    const when = { isTime: true, text: pointed === undefined ? '' : ago(pointed) };
    showNumbers([when, ...numbers], ({ node }) => node);
  }

  function point(event) {
    const { left, width } = area.getBoundingClientRect();
    const share = Math.min(1, Math.max(0, (event.clientX - left) / width));
    pointed = (1 - share) * SPAN;
    cursor.hidden = false;
    cursor.style.left = `${share * 100}%`;
    readAt(last);
  }
  area.addEventListener('pointermove', point);
  area.addEventListener('pointerdown', point);
  area.addEventListener('pointerleave', () => {
    pointed = undefined;
    cursor.hidden = true;
    readAt(last);
  });

  return {
    root: element(
      'figure',
      { class: 'chart' },
      element('figcaption', {}, element('b', {}, title), reading),
      area,
      element('div', { class: 'times' }, element('span', {}, '10 min ago'), element('span', {}, 'now')),
    ),
    update(shown) {
      last = shown;
      const { samples, nodes, now } = shown;
      const numbers = samples.flatMap(({ loads }) => [...loads.values()].map((l) => read(l) ?? 0));
      const top = ceiling(Math.max(0, ...numbers), binary, least);
      say(limit, write(top));
      const x = (at) => (WIDTH * (1 - (now - at) / SPAN)).toFixed(1);
      const y = (number) => (HEIGHT * (1 - number / top)).toFixed(1);
      showLines(
        nodes.map(({ node, colour }) => ({ node, colour, path: path(samples, node, read, x, y) })),
        ({ node }) => node,
      );
      readAt(shown);
    },
  };
}

function path(samples, node, read, x, y) {
  const steps = [];
  let before = -Infinity;
  for (const { at, loads } of samples) {
    const number = read(loads.get(node) ?? {});
    if (number !== undefined) {
      // h0 makes a point of a line without a length
      steps.push(at - before > GAP ? `M${x(at)} ${y(number)}h0` : `L${x(at)} ${y(number)}`);
      before = at;
    }
  }
  return steps.join('');
}

const ago = (time) =>
  time < 60_000 ? `${Math.round(time / 1000)} s ago` : `${Math.round(time / 60_000)} min ago`;
