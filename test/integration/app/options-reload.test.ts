import { once } from 'node:events';
import { renameSync, symlinkSync } from 'node:fs';
import { connect } from 'node:net';

import { expect } from 'chai';
import { Subject } from 'rxjs';

import { GatewayProcess } from '../../../src/app/gateway-process.js';
import { optionReloads, OptionsFile } from '../../../src/options/options-file.js';
import { statusCommand } from '../../../src/tools/cli/status-command.js';
import { siteOn } from '../../support/basic-objects.js';
import { freePorts } from '../../support/free-ports.js';
import { sendRequest } from '../../support/send-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { until } from '../../support/until.js';

describe('the configuration file of a running gateway', function () {
  this.timeout(30_000);

  let directory: TemporaryDirectory;
  let gateway: GatewayProcess;
  let ports: {
    readonly http: number;
    readonly mgmt: number;
    readonly metrics: number;
    readonly origin: number;
  };
  let versions = 0;

  /** As the kubelet swaps a mounted ConfigMap: by a link above the file. */
  function mount(more: string): void {
    versions += 1;
    directory.write(
      `..${String(versions)}/config.yaml`,
      `kubernetes: {defaults: {addressing: pool}}
mgmt: {listen_port: ${String(ports.mgmt)}}
metrics: {listen_address: 127.0.0.1, listen_port: ${String(ports.metrics)}}
logging: {log_level: silent}
demo_origin: {listen_ports: [${String(ports.origin)}]}
${more}`,
    );
    symlinkSync(`..${String(versions)}`, directory.at('..next'));
    renameSync(directory.at('..next'), directory.at('..data'));
  }

  /**
   * New listener settings close idle connections, which shows that they are in effect. Polling would race with that
   * close on systems that accept a connection before its first byte.
   */
  async function mountListenerChange(more: string): Promise<void> {
    const idle = connect(ports.http, '127.0.0.1');
    idle.write('HEAD / HTTP/1.1\r\nHost: localhost\r\n\r\n');
    await once(idle, 'data');
    mount(more);
    await once(idle.resume(), 'close');
  }

  const get = (port: number, path: string): Promise<Response> =>
    fetch(`http://127.0.0.1:${String(port)}${path}`);
  /** On a connection of its own: those that are open keep the settings of their listener. */
  const post = async (): Promise<number> =>
    (await sendRequest(ports.http, { method: 'POST', body: '0123456789' })).status;
  const status = (): Promise<string> =>
    statusCommand(undefined, { mgmt: `http://127.0.0.1:${String(ports.mgmt)}` });
  const scrape = async (): Promise<string> => (await get(ports.metrics, '/metrics')).text();

  before(async () => {
    directory = new TemporaryDirectory();
    const [http = 0, mgmt = 0, metrics = 0, origin = 0] = await freePorts(4);
    ports = { http, mgmt, metrics, origin };
    directory.write('objects/all.yaml', siteOn(http, origin));
    mount('engine: {workers: 1}');
    symlinkSync('..data/config.yaml', directory.at('config.yaml'));
    const file = new OptionsFile(directory.at('config.yaml'), {});
    gateway = await GatewayProcess.create({
      input: { type: 'files', directory: directory.at('objects') },
      options: file.options,
      reloads$: optionReloads(file, new Subject(), 20),
      version: '1.2.3',
    });
    await gateway.start();
    await until(async () => (await get(mgmt, '/trickster/ready')).status === 200);
  });

  after(async () => {
    await gateway.stop(AbortSignal.abort());
    directory.remove();
  });

  it('is picked up where that is possible, and the rest is named', async () => {
    expect(await post()).to.equal(200);
    await mountListenerChange('engine: {workers: 2}\nlisteners: {default: {max_request_body_size_bytes: 5}}');
    expect(await post()).to.equal(413);
    expect(await status()).to.include('The new value of engine.workers is not in effect');
    expect(await scrape()).to.include('trickster_config_restart_required{key="engine.workers"} 1');
  });

  it('changes nothing when it has a fault, and reports which', async () => {
    mount('listeners: {default: {max_request_body_size_byte: 50}}');
    await until(async () => (await status()).includes('did you mean max_request_body_size_bytes?'));
    expect(await post()).to.equal(413);
    expect(await scrape()).to.include('trickster_config_last_reload_successful 0');
  });

  it('has nothing to report any more when it is right again', async () => {
    await mountListenerChange('engine: {workers: 1}');
    expect(await post()).to.equal(200);
    expect(await status()).not.to.include('BAD');
    const text = await scrape();
    expect(text).to.include('trickster_config_last_reload_successful 1');
    expect(text).to.include('trickster_config_restart_required{key="engine.workers"} 0');
  });
});
