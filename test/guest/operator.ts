import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFailed, onTestFinished } from 'vitest'
import { bin } from '../cli/run-main.js'
import type { Deployment } from './deployments/deployment.js'
import { GUEST_PATH, RUN_FOLDER } from './guest.js'
import { NODES } from './nodes.js'

/** Runs the program outside the guest. A test takes minutes, so its output goes to a file as it comes. */
export class Operator {
  readonly folder: string
  private home = ''

  constructor(
    private readonly deployment: Deployment,
    incident: string,
  ) {
    this.folder = join(RUN_FOLDER, `${deployment.name}-${incident}`)
    rmSync(this.folder, { recursive: true, force: true })
    mkdirSync(this.folder)
    this.note('The test begins.')
    console.log(`The program's output is in ${this.folder}/output.log.`)
    onTestFailed(async () => {
      for (const node of NODES) writeFileSync(join(this.folder, `node-${node}.log`), await deployment.outputOf(node))
    })
  }

  note(line: string): void {
    appendFileSync(join(this.folder, 'output.log'), `${new Date().toISOString().slice(11, 19)} ${line}\n`)
  }

  /** Each run has a fresh state folder. */
  run(...command: readonly string[]) {
    this.home = mkdtempSync(join(this.folder, 'state-'))
    return this.launch(command)
  }

  /** The incident summary of the last run, as JSON. */
  async summary(): Promise<unknown> {
    return JSON.parse((await this.launch(['incident', 'show', '--json'])).stdout)
  }

  private launch(command: readonly string[]) {
    const args = [...command, ...this.deployment.options]
    this.note(`$ kafka-recovery ${args.join(' ')}`)
    const program = execa(process.execPath, [bin('kafka-recovery'), ...args], {
      cwd: this.deployment.folder,
      env: { PATH: GUEST_PATH, KAFKA_RECOVERY_HOME: this.home, KAFKA_RECOVERY_HOLD_MS: undefined },
      stdin: 'ignore',
      all: true,
      reject: false,
    })
    program.all.on('data', (chunk) => this.note(String(chunk).trimEnd()))
    onTestFinished(() => void program.kill('SIGKILL'))
    return program
  }

  async succeed(...command: readonly string[]) {
    const result = await this.run(...command)
    const { exitCode, all } = result
    this.note(`The exit code is ${exitCode}.`)
    expect(exitCode, all).toBe(0)
    return result
  }
}
