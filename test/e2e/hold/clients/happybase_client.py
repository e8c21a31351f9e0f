"""Makes one call of happybase for each line of its input, in a thread of its own, and answers as plain-client.rb does."""
import sys
import threading

import happybase

COLUMN = b'thrift:q'
CALLS = {
    'put': lambda table, row, value: table.put(row, {COLUMN: value}),
    'get': lambda table, row: table.row(row).get(COLUMN, b'').decode(),
    'increment': lambda table, row: table.counter_inc(row, b'thrift:count'),
    # Small batches keep a scanner open in the gateway from one call to the next.
    'scan': lambda table: b' '.join(
        row + b'=' + cells[COLUMN] for row, cells in table.scan(columns=[COLUMN], batch_size=20)
    ).decode(),
    'regions': lambda table: ' '.join(f"{one['name'].decode()}@{one['port']}" for one in table.regions()),
}

pool = happybase.ConnectionPool(size=10, host=sys.argv[1], port=int(sys.argv[2]))
output = threading.Lock()


def answer(number, call, table, *arguments):
    try:
        with pool.connection() as connection:
            line = f'ANSWER {number} {CALLS[call](connection.table(table), *arguments)}'
    except Exception as error:
        line = f'ERROR {number} {error!r}'
    with output:
        print(line, flush=True)


for request in sys.stdin:
    threading.Thread(target=answer, args=request.split(), daemon=True).start()
