import type { ConfigOf, ControlDefinition } from '../../../controls/control-definition.js';
import { CONTROLS, type KnownControl } from '../../../controls/definitions.js';
import { type Stage, STAGES } from '../../../shared/ir/request-order.js';

/** A section of the configuration file, with the class parameter that applies an entry to all routes of a class. */
interface ClassControl {
  readonly stage: Stage;
  readonly section: string;
  readonly parameter: string;
  readonly field: string;
  readonly meaning: string;
  /** It also applies to TCP, TLS and UDP listeners. */
  readonly checksAddress: boolean;
}

/** The controls that a class can apply, in the order in which they run. */
export function classControlsOf(controls: readonly ControlDefinition[]): readonly ClassControl[] {
  return controls
    .flatMap(({ stage, config, policy }) => {
      if (!config) return [];
      const { name, field, meaning } = config.parameter;
      const checksAddress = policy?.checksAddress !== undefined;
      return [{ stage, section: config.section, parameter: name, field, meaning, checksAddress }];
    })
    .toSorted((a, b) => STAGES.indexOf(a.stage) - STAGES.indexOf(b.stage));
}

export const CLASS_CONTROLS = classControlsOf(CONTROLS);

/** Names of the entries that a class has chosen. */
export type ClassControls = Readonly<Partial<Record<ConfigOf<KnownControl>['parameter']['field'], string>>>;

/** The controls that a class applies to all its routes, as `section/name`. */
export function controlsOfClass(parameters: ClassControls, among = CLASS_CONTROLS): readonly string[] {
  const names: Readonly<Record<string, string | undefined>> = parameters;
  return among.flatMap(({ field, section }) => {
    const name = names[field];
    return name === undefined ? [] : [`${section}/${name}`];
  });
}

/** The controls that a class also applies to its TCP, TLS and UDP listeners. */
export function addressControlsOfClass(parameters: ClassControls): readonly string[] {
  return controlsOfClass(
    parameters,
    CLASS_CONTROLS.filter(({ checksAddress }) => checksAddress),
  );
}

/** The names of the parameters with which a class restricts only HTTP requests. */
export function httpOnlyParameters(parameters: ClassControls): readonly string[] {
  const names: Readonly<Record<string, string | undefined>> = parameters;
  return CLASS_CONTROLS.filter(
    ({ stage, field, checksAddress }) => stage === 'access' && !checksAddress && names[field] !== undefined,
  ).map(({ parameter }) => parameter);
}
