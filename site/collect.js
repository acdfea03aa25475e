// Copies the manual to pages/, with every file of the repository that it links to. Such a file
// becomes a page below repository/, so the site needs no Git host.
import fs from 'node:fs'
import { posix as path } from 'node:path'

const REPOSITORY = '..'
const PAGES = 'pages'
const IMAGE = /\.(png|svg)$/
const BLOCK_OF_CODE = /(^ *```[^]*?^ *```$)/m
const LINK = /\]\((?![a-z]+:)([^)#\s]+)/g

const inRepository = (file) => path.join(REPOSITORY, file)
const read = (file) => fs.readFileSync(inRepository(file), 'utf8').replaceAll('\r\n', '\n')
const isFolder = (file) => fs.statSync(inRepository(file)).isDirectory()

// A loop over a set also visits the files that the links add meanwhile.
const files = new Set(['docs/README.md'])

function placeOf(file) {
  if (file === 'docs/README.md') return 'index.md'
  const place = file.startsWith('docs/') ? file.slice('docs/'.length) : `repository/${file}`
  // VitePress leaves out hidden files.
  const visible = place.replaceAll('/.', '/_')
  return IMAGE.test(file) || file.endsWith('.md') ? visible : `${visible}.md`
}

function link(from, to) {
  if (!fs.existsSync(inRepository(to))) throw new Error(`${from} links to ${to}, which is missing`)
  files.add(to)
  return `./${path.relative(path.dirname(placeOf(from)), placeOf(to))}`
}

function markdownPage(file) {
  const target = (href) => path.join(path.dirname(file), href).replace(/\/$/, '')
  const prose = (text) =>
    text.replace(/^<!--[^]*?-->$/gm, '').replace(LINK, (_, href) => `](${link(file, target(href))}`)
  return read(file)
    .split(BLOCK_OF_CODE)
    .map((part, i) => (i % 2 ? part : prose(part)))
    .join('')
}

function folderPage(folder) {
  const item = (name) => {
    const file = path.join(folder, name)
    const title = name.endsWith('.md') ? read(file).match(/^# (.*)/)[1] : `\`${name}\``
    return `- [${title}](${link(folder, file)})\n`
  }
  return `# ${folder}\n\n${fs.readdirSync(inRepository(folder)).map(item).join('')}`
}

function sourcePage(file) {
  return `---\nsearch: false\n---\n# \`${file}\`\n\n~~~~text\n${read(file).trimEnd()}\n~~~~\n`
}

function contentOf(file) {
  if (IMAGE.test(file)) return fs.readFileSync(inRepository(file))
  if (file.endsWith('.md')) return markdownPage(file)
  return isFolder(file) ? folderPage(file) : sourcePage(file)
}

fs.rmSync(PAGES, { recursive: true, force: true })
for (const file of files) {
  const copy = path.join(PAGES, placeOf(file))
  fs.mkdirSync(path.dirname(copy), { recursive: true })
  fs.writeFileSync(copy, contentOf(file))
}
