module TemporalHBase
  # Reads rows in parts, so that a row of any width fits into memory, and no server refuses it as too big (HB129).
  module RowParts
    LOOK_PARTS = 1000

    # Yields false, and starts again with true, for cell by cell, if a server refuses a part as too big.
    def self.patiently
      yield false
    rescue Java::JavaIo::IOException => e
      raise unless ([e] + ErrorReport.chain(e)).any? { |cause| "#{ErrorReport.name(cause)} #{cause.message}" =~ /RowTooBig/ }
      yield true
    end

    def self.scan_of_row(row)
      Digests.scan_of(row, "#{row}00")
    end

    # Gives the parts of at most `limit` rows to `reader.add`, and calls `reader.end_row` with the last part of each row.
    def self.read(request, scanner, limit, reader)
      rows = parts = 0
      open = nil
      while rows < limit && (part = scanner.next)
        # A part may promise more cells, and then have been the last one of its row.
        if open && !HBUtil::Bytes.equals(open.getRow, part.getRow)
          reader.end_row(open)
          open = nil
          break if (rows += 1) == limit
        end
        reader.add(part)
        open = part.mayHaveMoreCellsInRow ? part : nil
        unless open
          reader.end_row(part)
          rows += 1
        end
        request.stop_if_cancelled if ((parts += 1) % LOOK_PARTS).zero?
      end
      reader.end_row(open) if open
    ensure
      scanner.close
    end

    def self.open(table, scan, cell_by_cell)
      scan.setAllowPartialResults(true)
      scan.setBatch(1) if cell_by_cell
      table.getScanner(scan)
    end
  end
end
