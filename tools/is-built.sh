# Succeeds if the last build completed and no source file has changed since, so that `npm start` can
# skip the build. This is a shell script because it runs before any TypeScript is compiled.
first=dist/index.d.ts
last=dist/page/centre.html
[ -f "$first" ] && [ "$last" -nt "$first" ] || exit 1
changed=$(find */ package*.json tsconfig*.json ./*.config.ts \
  \( -path 'dist/*' -o -path 'docs/*' -o -path 'node_modules/*' -o -path 'test/*' \) -prune \
  -o -type f -newer "$first" -print) && [ -z "$changed" ]
