import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.RpcCallback;
import com.google.protobuf.RpcController;
import com.google.protobuf.Service;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CoprocessorEnvironment;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.coprocessor.*;
import org.apache.hadoop.hbase.protobuf.generated.RowProcessorProtos.*;
import org.apache.hadoop.hbase.regionserver.Region;
import org.apache.hadoop.hbase.regionserver.RegionScanner;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.hbase.wal.WALEdit;

/** Coprocessors as users write them. */
public final class Coprocessors {
  /** Counts the rows of its region, as an aggregation does. It borrows a service of HBase, so that the tests need no protoc. */
  public static final class CountRows extends RowProcessorService implements RegionCoprocessor {
    private Region region;

    @Override
    public void start(CoprocessorEnvironment environment) {
      region = ((RegionCoprocessorEnvironment) environment).getRegion();
    }

    @Override
    public Iterable<Service> getServices() {
      return Collections.singleton(this);
    }

    @Override
    public void process(RpcController controller, ProcessRequest request, RpcCallback<ProcessResponse> done) {
      int count = 0;
      try (RegionScanner scanner = region.getScanner(new Scan())) {
        List<Cell> cells = new ArrayList<>();
        for (boolean hasMore = true; hasMore; cells.clear()) {
          hasMore = scanner.next(cells);
          if (!cells.isEmpty()) count++;
        }
      } catch (IOException error) {
        controller.setFailed(error.toString());
      }
      done.run(ProcessResponse.newBuilder().setRowProcessorResult(ByteString.copyFromUtf8(count + " rows")).build());
    }
  }

  /** As an index or a constraint does, it uses another table at each put: it copies r001 from there, and writes its row there. */
  public static final class UseOtherTable implements RegionCoprocessor, RegionObserver {
    @Override
    public Optional<RegionObserver> getRegionObserver() {
      return Optional.of(this);
    }

    @Override
    public void prePut(ObserverContext<RegionCoprocessorEnvironment> context, Put put, WALEdit edit, Durability durability)
        throws IOException {
      RegionCoprocessorEnvironment environment = context.getEnvironment();
      byte[] family = Bytes.toBytes("d");
      try (Table other = environment.getConnection().getTable(TableName.valueOf(environment.getConfiguration().get("other")))) {
        put.addColumn(family, Bytes.toBytes("copied"), other.get(new Get(Bytes.toBytes("r001"))).value());
        other.put(Collections.singletonList(new Put(put.getRow()).addColumn(family, Bytes.toBytes("seen"), put.getRow())));
      }
    }
  }
}
