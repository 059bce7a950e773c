import { OperatorError } from '../../shared/util/errors.js';
import { type ConfiguredControls, type ControlSections, readControls } from './configured-controls.js';

/** The controls of the configuration file. Throws ERR_CONFIG_INVALID when a file that they name cannot be used. */
export function readUsableControls(sections: ControlSections): ConfiguredControls {
  const { controls, problems } = readControls(sections);
  if (problems.length === 0) return controls;
  const list = problems.map((problem) => `\n  ${problem}`).join('');
  throw new OperatorError('ERR_CONFIG_INVALID', `the configuration is invalid:${list}`);
}
