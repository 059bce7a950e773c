import { sendRequest } from '../send-request.js';

export interface Sample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** The metrics of ingress-nginx on a metrics port, without the prefix of their names. */
export async function scrapeNginxMetrics(port: number): Promise<readonly Sample[]> {
  const { body } = await sendRequest(port, { path: '/metrics' });
  return Array.from(
    body.matchAll(/^nginx_ingress_controller_(\w+)\{(.*)\} (\S+)$/gm),
    ([, name, labels, value]) => ({
      name: name!,
      labels: Object.fromEntries(
        Array.from(labels!.matchAll(/(\w+)=("(?:\\.|[^"\\])*")/g), ([, key, text]) => [
          key,
          JSON.parse(text!),
        ]),
      ) as Sample['labels'],
      value: Number(value),
    }),
  );
}
