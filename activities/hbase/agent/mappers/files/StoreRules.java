package temporalhbase.files;

import java.util.HashSet;
import java.util.Set;

import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.KeyValue;

import temporalhbase.CellTags;

/**
 * Decides which decoded cells of a store enter the digest of their row (H96). A cell is left out only if it cannot change what a
 * reader sees, whatever the common files hold. So equal digests mean equal rows; docs/internals/proof.md has the argument.
 */
final class StoreRules {
  enum Verdict {
    LEAVE_OUT,
    DIGEST,
    /** The decoded files do not say what a reader sees, so the row has to be read through the servers. */
    LIST_ROW
  }

  /** What the plan knows of the files that both sides have, and that are not decoded. */
  static final class Common {
    final long newestTime;
    final long maxSequenceId;
    final boolean mayHaveFamilyMarkers;

    Common(long newestTime, long maxSequenceId, boolean mayHaveFamilyMarkers) {
      this.newestTime = newestTime;
      this.maxSequenceId = maxSequenceId;
      this.mayHaveFamilyMarkers = mayHaveFamilyMarkers;
    }
  }

  /** Cells older than `fromMs` have expired. Puts from `untilMs` on are compared through the servers. */
  static final class Times {
    final long fromMs;
    final long untilMs;
    final long nowMs;

    Times(long fromMs, long untilMs, long nowMs) {
      this.fromMs = fromMs;
      this.untilMs = untilMs;
      this.nowMs = nowMs;
    }
  }

  private static final long NONE = Long.MIN_VALUE;
  private static final byte PUT = KeyValue.Type.Put.getCode();
  private static final byte DELETE_VERSION = KeyValue.Type.Delete.getCode();
  private static final byte DELETE_COLUMN = KeyValue.Type.DeleteColumn.getCode();
  private static final byte DELETE_FAMILY = KeyValue.Type.DeleteFamily.getCode();
  private static final byte DELETE_FAMILY_VERSION = KeyValue.Type.DeleteFamilyVersion.getCode();

  private final int maxVersions;
  private final Times times;
  /** Null if the store has no common file. */
  private final Common common;

  private final Set<Long> deletedFamilyVersions = new HashSet<>();
  private long familyDeletedUntil;
  private boolean hasUnnamedPut;
  /** Family markers sort into the column without a name, and a server may skip them after a put of that column (HB248). */
  private boolean mayMissMarker;

  private KeyValue previous;
  private long columnDeletedUntil;
  /** The timestamp at which every further put of the column is deleted or overwritten. */
  private long settledTime;
  private int visibleVersions;

  StoreRules(int maxVersions, Times times, Common common) {
    this.maxVersions = maxVersions;
    this.times = times;
    this.common = common;
  }

  void beginRow() {
    deletedFamilyVersions.clear();
    familyDeletedUntil = NONE;
    hasUnnamedPut = false;
    mayMissMarker = false;
    previous = null;
  }

  /** It has to be asked about every cell of the row, in the order of a scan. */
  Verdict judge(KeyValue cell, long sequenceId) {
    // A bulk load does not check the family of a cell. Servers sort such a cell by it, and the cursors here do not.
    if (previous != null && !CellUtil.matchingFamily(previous, cell)) return Verdict.LIST_ROW;
    if (previous == null || !CellUtil.matchingQualifier(previous, cell)) {
      columnDeletedUntil = NONE;
      settledTime = NONE;
      visibleVersions = 0;
    }
    previous = cell;
    if (cell.getTimestamp() < times.fromMs) return Verdict.LEAVE_OUT;
    if (mayMissMarkerWithCommon(cell)) return Verdict.LIST_ROW;
    return cell.getTypeByte() == PUT ? judgePut(cell, sequenceId) : judgeMarker(cell);
  }

  /** HB248 needs a family marker, and a newer cell in the column without a name. The common files may have either of the two. */
  private boolean mayMissMarkerWithCommon(KeyValue cell) {
    if (common == null || cell.getQualifierLength() > 0) return false;
    byte type = cell.getTypeByte();
    if (type != DELETE_FAMILY && type != DELETE_FAMILY_VERSION) return common.mayHaveFamilyMarkers;
    return cell.getTimestamp() <= common.newestTime;
  }

  /** A marker counts at any time: one from the future hides the cells of today. */
  private Verdict judgeMarker(KeyValue marker) {
    long time = marker.getTimestamp();
    byte type = marker.getTypeByte();
    if (getTtlMs(marker) != Long.MAX_VALUE) return Verdict.LIST_ROW;
    if (time <= familyDeletedUntil) return Verdict.LEAVE_OUT;
    mayMissMarker |= hasUnnamedPut && (type == DELETE_FAMILY || type == DELETE_FAMILY_VERSION);
    if (mayMissMarker && common != null) return Verdict.LIST_ROW;
    if (type == DELETE_FAMILY) familyDeletedUntil = time;
    else if (type == DELETE_FAMILY_VERSION) {
      if (!deletedFamilyVersions.add(time)) return Verdict.LEAVE_OUT;
    } else if (type != DELETE_COLUMN && type != DELETE_VERSION) return Verdict.LIST_ROW;
    else if (time <= columnDeletedUntil || time == settledTime) return Verdict.LEAVE_OUT;
    else if (type == DELETE_COLUMN) columnDeletedUntil = time;
    else settledTime = time;
    // Without common files, all that a marker hides is among the decoded cells.
    return common == null ? Verdict.LEAVE_OUT : Verdict.DIGEST;
  }

  private Verdict judgePut(KeyValue put, long sequenceId) {
    long time = put.getTimestamp();
    boolean isUnnamed = put.getQualifierLength() == 0;
    hasUnnamedPut |= isUnnamed;
    if (time <= familyDeletedUntil || (!deletedFamilyVersions.isEmpty() && deletedFamilyVersions.contains(time)))
      return mayMissMarker && !isUnnamed ? Verdict.LIST_ROW : Verdict.LEAVE_OUT;
    // No scan with a time range returns the largest timestamp, so the compare of the newer cells would miss it.
    if (time >= times.untilMs && time != Long.MAX_VALUE) return Verdict.LEAVE_OUT;
    if (time <= columnDeletedUntil || time == settledTime || visibleVersions >= maxVersions) return Verdict.LEAVE_OUT;
    long ttlMs = getTtlMs(put);
    if (ttlMs != Long.MAX_VALUE && time + ttlMs < times.nowMs) return Verdict.LEAVE_OUT;
    boolean isAboveCommon = common == null || time > common.newestTime;
    // A common file may have a put with the same timestamp, and the higher sequence ID wins, not the newer file (HB244).
    if (!isAboveCommon && sequenceId <= common.maxSequenceId) return Verdict.LIST_ROW;
    // A put that expires uncovers what it has replaced.
    if (ttlMs != Long.MAX_VALUE) return Verdict.DIGEST;
    settledTime = time;
    // A marker in a common file may hide a put that is not above it, and then the next version shows.
    if (isAboveCommon) visibleVersions += 1;
    return Verdict.DIGEST;
  }

  private static long getTtlMs(KeyValue cell) {
    return cell.getTagsLength() == 0 ? Long.MAX_VALUE : CellTags.getTtlMs(cell);
  }
}
