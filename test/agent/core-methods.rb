# Prints the name of each method that this Ruby has in its core classes.
require 'java'
require 'strscan'

CORE = [Array, Hash, String, Symbol, 1.class, Float, Range, Regexp, MatchData, Time, Proc, Struct, File, Dir, Thread,
        Exception, StringScanner, Process, Math, Kernel, [].each.class]
puts CORE.map { |type| type.instance_methods + type.methods }.flatten.map(&:to_s).uniq
