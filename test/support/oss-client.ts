import { installExtras } from '../../sandbox/hbase/install-extras.ts';

/** The SDK that each Hadoop names. */
const SDKS = { '2.10.2': '3.4.1', '3.4.3': '3.13.2' };

export function installOssClient(hadoop: string): Promise<string[]> {
  const artifacts = [`org.apache.hadoop:hadoop-aliyun:${hadoop}`, `com.aliyun.oss:aliyun-sdk-oss:${SDKS[hadoop]}`];
  return installExtras({ name: `oss-client-${hadoop}`, what: `OSS client of Hadoop ${hadoop}`, artifacts });
}
