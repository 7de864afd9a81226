# Succeeds if the last build came to its end and no source has changed since, so that `npm start`
# need not build again. It is no TypeScript because it runs before anything is built.
first=dist/index.d.ts
last=dist/page/centre.html
[ -f "$first" ] && [ "$last" -nt "$first" ] || exit 1
changed=$(find */ package*.json tsconfig*.json ./*.config.ts \
  \( -path 'dist/*' -o -path 'docs/*' -o -path 'node_modules/*' -o -path 'test/*' \) -prune \
  -o -type f -newer "$first" -print) && [ -z "$changed" ]
