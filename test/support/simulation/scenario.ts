import { MemoryCluster } from './memory-cluster.js';
import type { Replica } from './replica.js';
import { Simulation } from './simulation.js';
import type { TeamGateway, TeamRoute } from './teams.js';
import { inVirtualTime } from './virtual-time.js';

export interface Stage {
  readonly api: MemoryCluster;
  readonly simulation: Simulation;
  readonly replica: Replica;
  readonly gateway: TeamGateway;
  readonly open: TeamRoute;
  readonly guarded: TeamRoute;
}

/** One replica serves an open and a guarded route of `shop-1`. */
export function scenario(watchesByName: boolean, run: (stage: Stage) => Promise<void>): () => Promise<void> {
  return () =>
    inVirtualTime(1, async () => {
      const api = new MemoryCluster();
      const simulation = new Simulation({ api, id: 1, watchesByName });
      try {
        await simulation.install();
        const gateway = await simulation.teams.addGateway('shop-1', simulation.release, false);
        const open = await simulation.teams.addRoute('shop-1', gateway, 'open');
        const guarded = await simulation.teams.addRoute('shop-1', gateway, 'guarded');
        const replica = simulation.start(simulation.slots[0]);
        await simulation.pass(5_000);
        await run({ api, simulation, replica, gateway, open, guarded });
      } finally {
        await simulation.close();
      }
    });
}
