import { messageOf } from '../../src/shared/util/errors.js';

/** Runs checks one after another. A failed check does not stop the others. */
export class Checklist {
  #passed = 0;
  #failed = 0;

  async check(name: string, run: () => unknown): Promise<void> {
    try {
      await run();
      this.#passed += 1;
      console.log(`ok   ${name}`);
    } catch (error) {
      this.#failed += 1;
      console.log(`FAIL ${name}: ${messageOf(error)}`);
    }
  }

  /** Prints `N passed, N failed` and sets the exit status. */
  finish(): void {
    console.log(`${this.#passed} passed, ${this.#failed} failed`);
    process.exitCode = this.#failed === 0 ? 0 : 1;
  }
}
