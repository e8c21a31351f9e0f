import type { MetricMeter } from '@temporalio/common';
import { Runtime } from '@temporalio/worker';
import type { Metrics } from '../activities/metrics.ts';
import type { MetricSpec } from '../workflows/contract/metrics.ts';

type Write = (value: number, labels: Record<string, string>) => void;

/**
 * Records metrics through the process's Temporal Runtime, so they are exported only if the SDK's own metrics are. The
 * user installs the Runtime, not the plugin. So `Runtime.instance()` is not called until a metric is first recorded.
 */
export function createRuntimeMetrics(getMeter: () => MetricMeter = () => Runtime.instance().metricMeter): Metrics {
  const made = new Map<string, Write>();
  return {
    record(metric, value, labels) {
      const write = made.getOrInsertComputed(metric.name, () => create(getMeter(), metric));
      write(value, labels);
    },
  };
}

function create(meter: MetricMeter, { name, kind, unit, about }: MetricSpec): Write {
  if (kind === 'counter') {
    const counter = meter.createCounter(name, unit, about);
    return (value, labels) => counter.add(value, labels);
  }
  const gauge = meter.createGauge(name, 'float', unit, about);
  return (value, labels) => gauge.set(value, labels);
}
