// What a single executable starts with: the files of the bundle are its assets, and are loaded from there as modules.
const { registerHooks } = require('node:module')
const { basename } = require('node:path')
const { getAsset } = require('node:sea')
const { pathToFileURL } = require('node:url')

// As if they lay in a folder of the executable's own name.
const folder = `${pathToFileURL(process.execPath).href}/`

registerHooks({
  resolve(name, context, next) {
    if (!name.startsWith('.') && !name.startsWith(folder)) return next(name, context)
    return { url: new URL(name, context.parentURL ?? folder).href, shortCircuit: true }
  },
  load(url, context, next) {
    if (!url.startsWith(folder)) return next(url, context)
    return { format: 'module', source: getAsset(url.slice(folder.length), 'utf8'), shortCircuit: true }
  },
})

// The other program is a link to this one.
const program = basename(process.argv0) === 'kafka-unclean-recovery' ? 'kafka-unclean-recovery' : 'kafka-recovery'
// A Kerberos login forks this executable, with the path of its helper as the argument.
if (process.argv[2] === `${process.execPath}/kerberos-helper.js`) import(`${folder}kerberos-helper.js`)
else import(`${folder}main.js`).then(({ main }) => main(program, process.argv.slice(2)))
