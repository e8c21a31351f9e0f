module TemporalHBase
  # The coprocessors of a hold in a table's descriptor. Several runs may have one each, above all in hbase:meta.
  module HoldDescriptors
    CLASSES = %w[CutoverHold CutoverRedirect].freeze
    ENTRY = /\A(.+)\/hold\.jar\|temporalhbase\.hold\./
    # With these, a jar that is missing or damaged neither aborts a server nor makes the master refuse an alter (HB174).
    SWITCHED_OFF = %w[hbase.coprocessor.abortonerror hbase.table.sanity.checks].freeze
    # The table's own value of such a setting waits under this prefix.
    BEFORE = 'temporal-hbase.before.'.freeze

    # The folder of each hold, by the key of its coprocessor.
    def self.folders(attributes)
      found = attributes.select { |key, value| key =~ /\Acoprocessor\$\d+\z/i && value =~ ENTRY }
      Hash[found.map { |key, value| [key, value[ENTRY, 1]] }]
    end

    # The change of attributes that adds a hold. Priority 0 puts it before every other coprocessor.
    def self.adding(attributes, table, folder)
      return {} if folders(attributes).value?(folder)
      number = attributes.keys.map { |key| key[/\Acoprocessor\$(\d+)\z/i, 1].to_i }.max.to_i + 1
      name = CLASSES[table == 'hbase:meta' ? 1 : 0]
      # The arguments also reach an instance that a reload of the configuration has made (HB179).
      arguments = "temporal-hbase.folder=#{folder},temporal-hbase.table=#{table},hbase.coprocessor.abortonerror=false"
      entry = "#{folder}/hold.jar|temporalhbase.hold.#{name}|0|#{arguments}"
      SWITCHED_OFF.inject("coprocessor$#{number}" => entry) do |change, key|
        change[BEFORE + key] = attributes[key] if folders(attributes).empty?
        change.update(key => 'false')
      end
    end

    # The change that removes one hold, or all of them. The settings go with the last one.
    def self.removing(attributes, folder = nil)
      all = folders(attributes)
      change = Hash[all.keys.select { |key| folder.nil? || all[key] == folder }.map { |key| [key, nil] }]
      return change if all.empty? || change.size < all.size
      SWITCHED_OFF.inject(change) { |sum, key| sum.update(key => attributes[BEFORE + key], BEFORE + key => nil) }
    end

    # A hold is no part of a table's schema, so no plan, proof or copy gets to see it.
    def self.without(descriptor)
      change = removing(Descriptors.attributes(descriptor))
      change.empty? || !descriptor.respond_to?(:getCoprocessorDescriptors) ? descriptor : Descriptors::Modern.changed(descriptor, 'attributes' => change)
    end

    def self.change_of(descriptor, change)
      attributes = Descriptors.attributes(descriptor)
      return adding(attributes, descriptor.getTableName.getNameAsString, change['addHold']) if change['addHold']
      change['removeHold'] ? removing(attributes, change['removeHold']) : {}
    end
  end
end
