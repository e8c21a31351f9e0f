package temporalhbase.copier;

import java.io.IOException;
import java.io.Writer;
import java.util.HashMap;
import java.util.Map;

import org.apache.hadoop.conf.Configuration;

import temporalhbase.TaskMapper;

/** One mapper of the copier. Each word names a part: a list of files in the job's folder. Its outcomes go into `<part>.out`. */
public final class CopierLane extends TaskMapper {
  @Override
  protected void run(String name, String[] parts, Writer out, Context context) throws IOException {
    Configuration conf = context.getConfiguration();
    Map<String, String> route = new HashMap<>();
    conf.getValByRegex("^" + PREFIX).forEach((key, value) -> route.put(key.substring(PREFIX.length()), value));
    Copier copier = new Copier(conf, route, context);
    for (String part : parts) if (!exists(part + ".out", context)) publish(part + ".out", copier.run(read(part, context)), context);
  }
}
