package temporalhbase;

/** HBase's lines share no library for JSON. */
public final class Json {
  private Json() {}

  /** A JSON string in ASCII. */
  public static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (char letter : text.toCharArray()) {
      boolean isPlain = letter >= ' ' && letter < 127 && letter != '"' && letter != '\\';
      quoted.append(isPlain ? String.valueOf(letter) : String.format("\\u%04x", (int) letter));
    }
    return quoted.append('"').toString();
  }
}
