// Embeddings without a model: each distinct word gets a dimension, which counts its occurrences.

import { Embeddings } from '@langchain/core/embeddings';

// A developer's environment must not make the tests send traces to LangSmith.
for (const name of Object.keys(process.env)) {
  if (/^LANG(SMITH|CHAIN)_/.test(name)) delete process.env[name];
}

export const DIMENSIONS = 1536;

export class WordCounts extends Embeddings {
  #dimensions = new Map();

  async embedQuery(text) {
    const vector = Array(DIMENSIONS).fill(0);
    for (const word of text.toLowerCase().match(/\w+/g)) {
      if (!this.#dimensions.has(word)) this.#dimensions.set(word, this.#dimensions.size);
      vector[this.#dimensions.get(word) % DIMENSIONS]++;
    }
    return vector;
  }

  embedDocuments(texts) {
    return Promise.all(texts.map((text) => this.embedQuery(text)));
  }
}
