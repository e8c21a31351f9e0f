import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Function;
import java.util.stream.Collectors;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.*;
import com.google.protobuf.RpcChannel;
import org.apache.hadoop.hbase.*;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.client.coprocessor.Batch;
import org.apache.hadoop.hbase.filter.*;
import org.apache.hadoop.hbase.ipc.CoprocessorRpcChannel;
import org.apache.hadoop.hbase.ipc.CoprocessorRpcUtils.BlockingRpcCallback;
import org.apache.hadoop.hbase.ipc.ServerRpcController;
import org.apache.hadoop.hbase.protobuf.generated.RowProcessorProtos.*;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.hbase.util.Pair;

/** One call of any method of HBase's client. It makes the arguments from their types and a seed, and gives the answer as text. */
final class Call {
  static final byte[] FAMILY = Bytes.toBytes("d");
  static final byte[] COLUMN = Bytes.toBytes("q");
  /** A long, so that increments can use the same column. */
  static final byte[] VALUE = Bytes.toBytes(7L);
  private static final ProcessRequest REQUEST = ProcessRequest.newBuilder().setRowProcessorClassName("").build();

  private final Method method;
  private final List<byte[]> rows;
  private final Random random;
  private final List<String> callbacks = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> completed = new CompletableFuture<>();
  private final Object[] results;

  Call(Method method, List<byte[]> rows, long seed) {
    this.method = method;
    this.rows = rows;
    random = new Random(seed);
    results = new Object[rows.size()];
  }

  String run(Object client) throws Throwable {
    Iterator<byte[]> bytes = listByteArguments().iterator();
    List<Object> arguments = new ArrayList<>();
    for (Type type : method.getGenericParameterTypes()) arguments.add(type == byte[].class ? bytes.next() : make(type));
    try {
      String answer = describe(method.invoke(client, arguments.toArray()));
      if (method.getName().equals("scan")) completed.get();
      return answer + " " + describe(results) + " " + callbacks.stream().sorted().collect(Collectors.toList());
    } catch (InvocationTargetException wrapped) {
      throw wrapped.getCause();
    }
  }

  private List<byte[]> listByteArguments() {
    if (method.getName().equals("getScanner")) return List.of(FAMILY, COLUMN);
    boolean hasRange = Collections.frequency(List.of(method.getParameterTypes()), byte[].class) == 2;
    if (method.getName().endsWith("oprocessorService") && hasRange) return List.of(new byte[0], new byte[0]);
    return List.of(rows.get(0), FAMILY, COLUMN, VALUE);
  }

  private Object make(Type generic) throws Exception {
    Type raw = generic instanceof ParameterizedType ? ((ParameterizedType) generic).getRawType() : generic;
    String name = raw instanceof Class ? ((Class<?>) raw).getSimpleName() : raw.getTypeName();
    switch (name) {
      case "List":
        String element = ((ParameterizedType) generic).getActualTypeArguments()[0].getTypeName().replaceAll(".*\\.", "");
        List<Object> list = new ArrayList<>();
        for (byte[] row : rows) list.add(makeOperation(element, row));
        return list;
      case "Object[]": return results;
      case "boolean": return random.nextBoolean();
      case "int": return method.getName().startsWith("set") ? 60_000 : RegionInfo.DEFAULT_REPLICA_ID;
      case "long": return 1_000L;
      case "TimeUnit": return TimeUnit.SECONDS;
      case "Durability": return pick(Durability.values());
      case "CompareOperator": return pick(CompareOperator.EQUAL, CompareOperator.NOT_EQUAL);
      case "CompareOp": return pick(CompareFilter.CompareOp.EQUAL, CompareFilter.CompareOp.NOT_EQUAL);
      case "Filter": return new SingleColumnValueFilter(FAMILY, COLUMN, CompareOperator.EQUAL, VALUE);
      case "Scan": return new Scan().withStartRow(Arrays.copyOf(rows.get(0), 4)).setReversed(random.nextBoolean()).setCaching(50);
      case "Class": return RowProcessorService.class;
      case "MethodDescriptor": return describeEndpoint();
      case "Message": return REQUEST;
      case "R": return ProcessResponse.getDefaultInstance();
      case "Call": return (Batch.Call<RowProcessorService, ProcessResponse>) Call::countRows;
      case "Function": return (Function<RpcChannel, RowProcessorService>) RowProcessorService::newStub;
      case "ServiceCaller":
        return (ServiceCaller<RowProcessorService, ProcessResponse>) (stub, controller, done) -> stub.process(controller, REQUEST, done);
      case "C": return record(AdvancedScanResultConsumer.class);
      default:
        if (name.endsWith("Callback")) return record((Class<?>) raw);
        return makeOperation(name, rows.get(0));
    }
  }

  private Object makeOperation(String type, byte[] row) throws Exception {
    switch (type) {
      case "Get": return new Get(row);
      case "Put": return toPut(row);
      case "Delete": return new Delete(row);
      case "Append": return new Append(row).addColumn(FAMILY, COLUMN, VALUE);
      case "Increment": return new Increment(row).addColumn(FAMILY, COLUMN, 2);
      case "RowMutations": return RowMutations.of(List.of(toPut(row)));
      case "CheckAndMutate": return CheckAndMutate.newBuilder(row).ifEquals(FAMILY, COLUMN, pick(VALUE, COLUMN)).build(toPut(row));
      case "Mutation": return makeOperation(pick("Put", "Delete", "Increment"), row);
      case "Row": return makeOperation(pick("Get", "Put", "Delete", "Append", "Increment", "RowMutations"), row);
      default: throw new IllegalArgumentException("The test cannot make a " + type);
    }
  }

  /** A batch names its service with the package, but a server knows HBase's own services without it. */
  private static MethodDescriptor describeEndpoint() throws Exception {
    ServiceDescriptor service = RowProcessorService.getDescriptor();
    FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setName("users.proto").addService(service.toProto());
    file.addDependency(service.getFile().getName());
    return FileDescriptor.buildFrom(file.build(), new FileDescriptor[] {service.getFile()}).getServices().get(0).getMethods().get(0);
  }

  @SafeVarargs
  private <T> T pick(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static Put toPut(byte[] row) {
    return new Put(row).addColumn(FAMILY, Bytes.toBytes("new"), VALUE);
  }

  private static ProcessResponse countRows(RowProcessorService stub) throws java.io.IOException {
    ServerRpcController controller = new ServerRpcController();
    BlockingRpcCallback<ProcessResponse> done = new BlockingRpcCallback<>();
    stub.process(controller, REQUEST, done);
    controller.checkFailed();
    return done.get();
  }

  /** Any kind of callback. What it is told becomes part of the answer. */
  private Object record(Class<?> type) {
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, called, arguments) -> {
      String name = called.getName();
      if (name.equals("onComplete")) completed.complete(null);
      else if (name.endsWith("Error")) completed.completeExceptionally((Throwable) arguments[arguments.length - 1]);
      else if (name.equals("onNext")) for (Result row : (Result[]) arguments[0]) callbacks.add(describe(row));
      else if (name.equals("update") || name.equals("onRegionComplete")) callbacks.add(describe(arguments));
      return name.equals("getWaitInterval") ? Duration.ZERO : null;
    });
  }

  /** Waits for whatever is not finished, and completes whatever is only a builder. */
  private String describe(Object answer) throws Exception {
    byte[] row = rows.get(0);
    if (answer instanceof Future) return describe(((Future<?>) answer).get());
    if (answer instanceof Table.CheckAndMutateBuilder)
      return describe(((Table.CheckAndMutateBuilder) answer).qualifier(COLUMN).ifEquals(VALUE).thenPut(toPut(row)));
    if (answer instanceof AsyncTable.CheckAndMutateBuilder)
      return describe(((AsyncTable.CheckAndMutateBuilder) answer).qualifier(COLUMN).ifEquals(VALUE).thenPut(toPut(row)));
    if (answer instanceof Table.CheckAndMutateWithFilterBuilder)
      return describe(((Table.CheckAndMutateWithFilterBuilder) answer).thenPut(toPut(row)));
    if (answer instanceof AsyncTable.CheckAndMutateWithFilterBuilder)
      return describe(((AsyncTable.CheckAndMutateWithFilterBuilder) answer).thenPut(toPut(row)));
    if (answer instanceof CoprocessorRpcChannel)
      return describe(RowProcessorService.newBlockingStub((CoprocessorRpcChannel) answer).process(null, REQUEST));
    if (answer instanceof AsyncTable.CoprocessorServiceBuilder) {
      ((AsyncTable.CoprocessorServiceBuilder<?, ?>) answer).execute();
      return describe(completed);
    }
    if (answer instanceof Map) return describe(((Map<?, ?>) answer).entrySet());
    if (answer instanceof Map.Entry) return describe(List.of(((Map.Entry<?, ?>) answer).getKey(), ((Map.Entry<?, ?>) answer).getValue()));
    if (answer instanceof Pair) return describe(List.of(((Pair<?, ?>) answer).getFirst(), ((Pair<?, ?>) answer).getSecond()));
    if (answer instanceof byte[]) return Bytes.toStringBinary((byte[]) answer);
    List<String> parts = new ArrayList<>();
    if (answer instanceof Iterable) for (Object part : (Iterable<?>) answer) parts.add(describe(part));
    else if (answer != null && answer.getClass().isArray())
      for (int at = 0; at < Array.getLength(answer); at++) parts.add(describe(Array.get(answer, at)));
    else return describeValue(answer);
    return parts.toString();
  }

  /** Without timestamps and sequence numbers, which two equal calls do not share. */
  static String describeValue(Object value) {
    if (value instanceof Result && !((Result) value).isEmpty())
      return ((Result) value).listCells().stream().map(Call::describeCell).collect(Collectors.joining(" "));
    if (value instanceof CheckAndMutateResult) return "checked " + ((CheckAndMutateResult) value).isSuccess();
    if (value instanceof RegionInfo) return ((RegionInfo) value).getRegionNameAsString();
    if (value instanceof HRegionLocation)
      return describeValue(((HRegionLocation) value).getRegion()) + " on " + ((HRegionLocation) value).getServerName();
    if (value instanceof ProcessResponse) return ((ProcessResponse) value).getRowProcessorResult().toStringUtf8();
    if (value instanceof RegionLocator) return "locator of " + ((RegionLocator) value).getName();
    if (value instanceof AsyncTableRegionLocator) return "locator of " + ((AsyncTableRegionLocator) value).getName();
    return String.valueOf(value);
  }

  private static String describeCell(Cell cell) {
    String column = Bytes.toString(CellUtil.cloneRow(cell)) + "/" + Bytes.toString(CellUtil.cloneQualifier(cell));
    return column + "=" + Bytes.toHex(CellUtil.cloneValue(cell));
  }
}
