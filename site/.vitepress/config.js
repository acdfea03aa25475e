import fs from 'node:fs'
import { slug } from 'github-slugger'
import { defineConfig } from 'vitepress'

/** Each `##` part of the index is a group. The first link of each of its items is an entry. */
function sidebar() {
  const index = fs.readFileSync(new URL('../pages/index.md', import.meta.url), 'utf8')
  return index
    .split(/^## /m)
    .slice(1)
    .map((part) => ({
      text: part.split('\n')[0],
      collapsed: false,
      items: [...part.matchAll(/^ *- [^[\n]*\[([^\]]+)\]\(\.([^)]+)\)/gm)].map(([, text, link]) => ({
        text: text.replaceAll('`', ''),
        link,
      })),
    }))
}

/** Vue would evaluate the text between two braces. */
function keepBraces(markdown) {
  for (const token of ['text', 'code_inline']) {
    const render = markdown.renderer.rules[token]
    markdown.renderer.rules[token] = (...all) => render(...all).replaceAll('{{', '&#123;&#123;')
  }
}

export default defineConfig({
  title: 'memdi',
  description: 'The manual of memdi, a replicated key-value store that speaks the Redis protocol',
  base: process.env.MEMDI_SITE_BASE ?? '/',
  srcDir: 'pages',
  outDir: '../target/manual',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  ignoreDeadLinks: 'localhostLinks',
  // The search index is large, but only a search loads it.
  vite: { build: { chunkSizeWarningLimit: 4000 } },
  // As on a Git host: <name> and {key} are text, and the anchors are GitHub's.
  markdown: {
    html: false,
    attrs: { disable: true },
    anchor: { slugify: (heading) => slug(heading) },
    languageAlias: { hocon: 'properties' },
    config: keepBraces,
  },
  themeConfig: {
    sidebar: sidebar(),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: { detailedView: true, miniSearch: { searchOptions: { combineWith: 'AND' } } },
    },
  },
})
