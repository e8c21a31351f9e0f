# For the clusters file. The run appends `fence` or `unfence` to the first command, where it becomes $0.
commands:
  fence-app:
    runOn: old
    argv: [sh, -c, 'curl -fsS -X POST "http://app.example.com:8099/old/$0"']
  switch-app:
    runOn: new
    argv: [curl, -fsS, --data-binary, '@-', 'http://app.example.com:8099/switch']
