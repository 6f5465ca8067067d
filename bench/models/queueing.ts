import { Cluster } from "../../src/runtime/index.ts";
import { type ServiceState } from "../../src/services/index.ts";
import { arrivals } from "../../test/services/arrivals.ts";
import { clusterOf, distribution, node } from "./setup.ts";
import type { Facility, SimJs } from "./simjs.ts";
import { entry } from "../../src/services/service/service.ts";

const SLICE_US = 10_000_000;

/**
 * Runs workload W2 until `customers` have been served: an M/M/1 queue at ρ = 0.8, with an open-loop Poisson source.
 * Both this model and the simjs one track the mean response time.
 *
 * This model uses a `service` over a zero-latency link. It takes four events per customer, including the response, and
 * records histograms of response time and queue time.
 */
export function runQueue(customers: number): Cluster {
  const { program, options } = entry;
  const gap = distribution("exponential(100ms)");
  const nodes = [
    node("service", program, options.parse({ serviceTime: "exponential(80ms)" })),
    node("source", arrivals, { gap }, "client"),
  ];
  const cluster = Cluster.create(clusterOf(nodes, distribution("0")), "queueing", "off");
  // Disable time series, as sweeps do. At this rate there would be one sample per customer.
  cluster.samples.stop();
  const station = (): ServiceState | undefined => cluster.nodes[0]!.state as ServiceState | undefined;
  for (let untilUs = SLICE_US; (station()?.sojourn.count ?? 0) < customers; untilUs += SLICE_US) {
    cluster.run(untilUs);
  }
  return cluster;
}

/** Implements the workload in simjs: an `Entity` generates arrivals for a FIFO `Facility` that collects statistics. */
export function createQueueSimjs(sim: SimJs): (customers: number) => number {
  let random: InstanceType<SimJs["Random"]>;
  let station: Facility;
  let served = 0;
  class Source extends sim.Entity {
    start(): void {
      this.setTimer(random.exponential(1 / 100)).done(() => this.arrive());
    }
    arrive(): void {
      this.useFacility(station, random.exponential(1 / 80)).done(() => served++);
      this.setTimer(random.exponential(1 / 100)).done(() => this.arrive());
    }
  }
  return (customers) => {
    random = new sim.Random(1);
    station = new sim.Facility("server");
    served = 0;
    const run = new sim.Sim();
    run.addEntity(Source);
    run.simulate(customers * 100, Infinity);
    return served;
  };
}
