package temporalhbase;

import java.io.IOException;
import java.util.Map;

/** The part of `CellBounds` in row-verbs.ts that the reader applies, and not the server. For digests.rb. */
public final class DigestRules {
  private final String[] expiring;
  private final boolean withTags;
  private final Map<String, String> familyNames;

  /**
   * @param expiring as for {@link ExpiringCells}.
   * @param familyNames as for {@link RenamedCellDigest}; null if no family of the two tables has another name.
   */
  public DigestRules(String[] expiring, boolean withTags, Map<String, String> familyNames) {
    this.expiring = expiring;
    this.withTags = withTags;
    this.familyNames = familyNames;
  }

  CellDigest createDigest() throws IOException {
    return familyNames == null ? new CellDigest(withTags) : new RenamedCellDigest(familyNames);
  }

  ExpiringCells createExpiring() {
    return new ExpiringCells(expiring);
  }
}
