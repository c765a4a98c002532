import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ExecaError, execa } from 'execa'

/** A Kafka version on this machine, ready to run. */
export interface KafkaJars {
  readonly version: string
  /** For java -cp: all jars, and the launcher KafkaNode. */
  readonly classpath: string
  /** Where the JVM's archive of loaded classes lies, once class-archive.ts has made it. */
  readonly classArchive: string
  /** The message definitions of that version's kafka-clients jar: Name.json. */
  readonly messages: string
}

/** Where jars are kept between runs. Root runs some brokers as another user, who cannot enter root's home. */
function cacheFolder(): string {
  const caches = process.getuid?.() === 0 ? '/var/cache' : join(homedir(), '.cache')
  return process.env.KAFKA_RECOVERY_TEST_CACHE ?? join(caches, 'kafka-recovery-test')
}

/**
 * Gets Kafka's jars with Maven, once for each version; later runs need no network. All of it appears in the cache at once or
 * not at all, so that an interrupted download is never taken for a whole one.
 */
export async function kafkaJars(version: string): Promise<KafkaJars> {
  if (!/^\d+\.\d+\.\d+$/.test(version)) throw new Error(`not a Kafka version: ${version}`)
  const folder = join(cacheFolder(), version)
  if (!existsSync(folder)) await installAtomically(folder, (temporary) => download(version, temporary))
  const libraries = join(folder, 'libs')
  const launcher = await compiledJar('KafkaNode', version, join(libraries, '*'))
  return {
    version,
    classpath: `${launcher}:${join(libraries, '*')}`,
    classArchive: launcher.replace(/\.jar$/, '.jsa'),
    messages: join(folder, 'common', 'message'),
  }
}

async function installAtomically(folder: string, fill: (temporary: string) => Promise<void>): Promise<void> {
  await mkdir(join(folder, '..'), { recursive: true })
  const temporary = await mkdtemp(`${folder}.incomplete-`)
  try {
    await fill(temporary)
    await execa('chmod', ['-R', 'a+rX', temporary])
    await execa('chmod', ['a+x', cacheFolder()])
    await rename(temporary, folder)
  } catch (error) {
    await rm(temporary, { recursive: true, force: true })
    // Another run was faster: its result is as good.
    if (!existsSync(folder)) throw error
  }
}

/** Gets another library and what it needs, in the same way. Gives its entry for a classpath. */
export async function libraryJars(...artifact: Artifact): Promise<string> {
  const folder = join(cacheFolder(), artifact.slice(1).join('-'))
  if (!existsSync(folder)) await installAtomically(folder, (temporary) => copyJars([artifact], temporary))
  return join(folder, 'libs', '*')
}

type Artifact = readonly [group: string, name: string, version: string]

async function copyJars(artifacts: readonly Artifact[], folder: string): Promise<void> {
  const pom = join(folder, 'pom.xml')
  const libraries = join(folder, 'libs')
  await writeFile(pom, pomOf(artifacts))
  await run(
    'mvn',
    // Without the logging that Kafka 2 and 3 bring along: slf4j-simple is the one that writes our log files.
    [
      '-q',
      '-B',
      '-f',
      pom,
      'dependency:copy-dependencies',
      `-DoutputDirectory=${libraries}`,
      '-DincludeScope=runtime',
      '-DexcludeArtifactIds=slf4j-reload4j,slf4j-log4j12',
    ],
    folder,
    'Maven gets the jars: install it (Debian: apt-get install maven), with access to Maven Central',
  )
}

async function download(version: string, folder: string): Promise<void> {
  const libraries = join(folder, 'libs')
  await copyJars(
    [
      ['org.apache.kafka', 'kafka_2.13', version],
      ['org.apache.kafka', 'kafka-tools', version],
      ['org.slf4j', 'slf4j-simple', '1.7.36'],
    ],
    folder,
  )
  const names = await readdir(libraries)
  const clients = `kafka-clients-${version}.jar`
  if (!names.includes(clients)) throw new Error(`Maven brought no ${clients} into ${libraries}`)
  await run('jar', ['--extract', '--file', join(libraries, clients), 'common/message'], folder, JDK_HINT)
}

/** The folder with the definitions of that version's metadata records, from its kafka-metadata jar: NameRecord.json. */
export async function metadataDefinitions({ version }: KafkaJars): Promise<string> {
  const jar = join(cacheFolder(), version, 'libs', `kafka-metadata-${version}.jar`)
  const folder = join(cacheFolder(), version, 'metadata')
  const extract = (into: string) => run('jar', ['--extract', '--file', jar, 'common/metadata'], into, JDK_HINT)
  if (!existsSync(folder)) await installAtomically(folder, extract)
  return join(folder, 'common', 'metadata')
}

const JDK_HINT = 'the tests with real brokers need JDK 25'

/** The programs also have to run on Java 17, in starts/jvm.ts. */
export const JAVAC_OPTIONS = ['-proc:none', '--release', '17']

/** The arguments of `java` that run a program of java/ with this version's clients. */
export async function javaProgram(
  version: string,
  program: string,
  moreJars: readonly string[] = [],
): Promise<string[]> {
  const classpath = [(await kafkaJars(version)).classpath, ...moreJars].join(':')
  return ['-cp', `${classpath}:${await compiledJar(program, version, classpath)}`, program]
}

/** A program's folder is named after its source, so only an edited source is compiled again. Class archives need a jar. */
async function compiledJar(program: string, version: string, classpath: string): Promise<string> {
  const source = fileURLToPath(new URL(`java/${program}.java`, import.meta.url))
  const hash = createHash('sha256')
    .update(await readFile(source))
    .update(JAVAC_OPTIONS.join())
    .digest('hex')
    .slice(0, 16)
  const compiled = join(cacheFolder(), version, `${program}-${hash}`)
  if (!existsSync(compiled)) {
    await installAtomically(compiled, async (temporary) => {
      await run('javac', [...JAVAC_OPTIONS, '-cp', classpath, '-d', temporary, source], temporary, JDK_HINT)
      const classes = (await readdir(temporary)).filter((name) => name.endsWith('.class'))
      await run('jar', ['--create', '--file', 'program.jar', ...classes], temporary, JDK_HINT)
    })
  }
  return join(compiled, 'program.jar')
}

async function run(command: string, args: readonly string[], cwd: string, hint: string): Promise<void> {
  try {
    await execa(command, args, { cwd, stdin: 'ignore', all: true })
  } catch (error) {
    if (!(error instanceof ExecaError)) throw error
    if (error.code === 'ENOENT') throw new Error(`${command} is not installed. ${hint}.`)
    throw new Error(`${error.shortMessage}\n${error.all ?? ''}\n${hint}.`)
  }
}

function pomOf(artifacts: readonly Artifact[]): string {
  const dependencies = artifacts
    .map(
      ([group, artifact, artifactVersion]) =>
        `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${artifactVersion}</version></dependency>`,
    )
    .join('')
  return `<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>jars</artifactId><version>1</version><dependencies>${dependencies}</dependencies></project>\n`
}
