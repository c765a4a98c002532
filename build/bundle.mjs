// Second half of `npm run build`: one file for each part of the program that is loaded on its own, out of what tsc made of it and of its dependencies.
// Finding, opening and linking some 500 small files would delay every command.
// A dynamic import stays one, so what a command does not need is still not loaded.
//   node build/bundle.mjs [dist folder]
import { readdir, rm, writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'rolldown'
import { billOfMaterials, licencesText, packagesIn } from './contents.mjs'
import { EMBEDDED_NODE } from './embedded-node.mjs'
import { embedHostScripts } from './host-scripts.mjs'
import { INK_FIXES } from './ink-fixes.mjs'
import { copyNativeModule } from './native.mjs'
import { versionOf } from './version.mjs'

const dist = resolve(process.argv[2] ?? fileURLToPath(new URL('../dist', import.meta.url)))
const folder = join(dist, 'bundle')
const version = versionOf(fileURLToPath(new URL('..', import.meta.url)))

// What a program asks of its environment when it starts, and a bundle knows beforehand, by the file that asks.
const SETTLED = new Map([
  // From sources it is read from package.json, which a single file does not have beside it.
  ['/lib/files/package-version.js', `export const packageVersion = () => '${version}'`],
])
// What would cost each start some time and is hardly ever needed: which file, what in it, and what stands there instead.
const SHORTENED = [
  {
    // Of its definitions of requests kafkajs needs two to log in; the others are 230 files. All requests of this program have their own.
    file: '/kafkajs/src/protocol/requests/index.js',
    what: /^ {2}(?!SaslHandshake:|SaslAuthenticate:)\w+: .*,\n/gm,
    instead: '',
  },
  {
    // The first segmenter takes 20 ms, and is needed for text that is not ASCII.
    file: '/string-width/index.js',
    what: /new Intl\.Segmenter\(\)/,
    instead: '{ segment(text) { return (this.made ??= new Intl.Segmenter()).segment(text) } }',
  },
]
const REPLACED = [...SHORTENED, ...INK_FIXES]
const unused = new Set([...SETTLED.keys(), ...REPLACED.map(({ file }) => file)])

embedHostScripts(dist)

const { output } = await build({
  input: [join(dist, 'cli/main.js'), join(dist, 'kafka/cluster/logins/kerberos-helper.js')],
  platform: 'node',
  // jsonc-parser's `main` requires its parts in a way that no bundler can follow.
  resolve: { mainFields: ['module', 'main'] },
  transform: {
    target: `node${EMBEDDED_NODE}`,
    define: { 'process.env.NODE_ENV': '"production"' },
  },
  plugins: [
    {
      name: 'settled-while-building',
      load(id) {
        const path = [...SETTLED.keys()].find((end) => id.endsWith(end))
        if (path === undefined) return null
        unused.delete(path)
        return SETTLED.get(path)
      },
      transform(code, id) {
        const short = REPLACED.find(({ file }) => id.endsWith(file))
        if (short === undefined || code.search(short.what) === -1) return null
        unused.delete(short.file)
        return code.replace(short.what, short.instead)
      },
    },
  ],
  output: {
    dir: folder,
    format: 'esm',
    entryFileNames: '[name].js',
    chunkFileNames: '[name]-[hash].js',
    // What most commands load is two files: each file costs the loader 0.7 ms, and there would be twice as many. `--help` needs the first alone.
    codeSplitting: {
      groups: [
        // Alone, since it is loaded before the command is known.
        { name: 'error-text', priority: 2, test: /\/dist\/lib\/text\/error-text/ },
        // `--version` needs nothing else.
        { name: 'package-version', priority: 2, test: /\/dist\/lib\/files\/package-version/ },
        // Every command line needs this, for the file of an internal error.
        { name: 'state-folder', priority: 2, test: /\/dist\/kafka\/config\/state-folder/ },
        {
          name: 'planning',
          priority: 1,
          minShareCount: 12,
          test: /\/dist\/(lib\/text\/|assessment\/plan\/plan\.|kafka\/cluster\/topic-name)/,
        },
        { name: 'core', minShareCount: 12, test: /\/dist\/(?!cli\/)|\/kafkajs\/|\/zod\// },
      ],
    },
    // Doc comments are a sixth of what each start would read.
    comments: { jsdoc: false },
    // Errors are told apart by the names of their classes, too.
    keepNames: true,
  },
  // An import that leads nowhere is only a warning, and would be found by the first who runs into it.
  onLog(_level, { message }) {
    throw new Error(`the bundle is not made: ${message}`)
  },
})

if (unused.size > 0) throw new Error(`the bundle has no ${[...unused].join(' and no ')}: another version?`)

// Last, and of other builds alone: a program that is running may still have parts to load.
const made = new Set(output.map(({ fileName }) => fileName))
for (const name of await readdir(folder)) if (!made.has(name)) await rm(join(folder, name), { recursive: true })

const native = await copyNativeModule(join(dist, 'native'))
const packages = packagesIn([...output.flatMap(({ moduleIds = [] }) => moduleIds), ...native])
await writeFile(join(dist, 'licences.txt'), licencesText(packages))
await writeFile(join(dist, 'sbom.json'), `${JSON.stringify(billOfMaterials(version, packages), null, 2)}\n`)
