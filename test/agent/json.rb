# Prints what the agent's codec makes of each line of a file: the value as its own JSON, or that it is refused.
agent, lines = ARGV
load agent

File.open(lines).each_line do |line|
  begin
    puts TemporalHBase::Json.dump('value' => [TemporalHBase::Json.parse(line)])
  rescue ArgumentError
    puts '"refused"'
  end
end
