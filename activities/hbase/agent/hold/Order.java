package temporalhbase.hold;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/** One file order-NUMBER.json, as activities/migration/hold/orders.ts writes it. */
final class Order {
  int number;
  /** The tables of the cutover. They take writes until an order names a mark. */
  Set<String> tables = Collections.emptySet();
  /** The path of the file that decides the attempt. Writes are held until it exists. */
  String mark;
  /** The tables of an earlier cutover, which were made READONLY. */
  Set<String> moved = Collections.emptySet();
  /** The cluster key of the target. It is null without a redirect. */
  String target;

  transient String stamp;
  transient String author;

  Set<String> listAll() {
    Set<String> all = new HashSet<>(tables);
    all.addAll(moved);
    return all;
  }
}
