/** The style rules that the report of a Synchro retiming adds to those of every report. */

/** In print, the first page is a column of the page's height, in which only the diagram shrinks. */
export const UTDF_REPORT_STYLE = `
header h2 { margin: 0.9rem 0 0.4rem; font-size: 1.15rem; }
header .finding { padding: 0.2rem 0.9rem; }
.lane-groups tbody th { min-width: 9.5rem; }
.lane-groups :is(td, th + th) { padding-inline: 0.3rem; }
.lane-groups .approach > * { font-style: italic; border-bottom-color: #55625e; }
.lane-groups th small { display: block; font-size: 0.85em; color: #55625e; }
.volumes { margin-bottom: 0.8rem; }
.volumes td { white-space: nowrap; }
code { white-space: nowrap; font: inherit; }
.figures { display: flex; gap: 0.6rem; margin: 0.2rem 0; }
.figures div { flex: auto; display: flex; flex-direction: column; justify-content: space-between;
  padding: 0.4rem 0.7rem; border: 1px solid #dbe1df; }
.figures dt { font-size: 0.78rem; }
.figures dd { font-size: 1.3rem; font-weight: 600; }
.signatures { display: flex; gap: 1.5rem; padding-top: 2.4rem; break-inside: avoid; }
.signatures span { flex: 1; border-top: 1px solid #17211e; font-size: 0.85rem; color: #55625e;
  overflow-wrap: anywhere; }
.warnings h3 { margin: 1.1rem 0 0.1rem; }
.warnings p, .warnings ul { margin: 0.1rem 0; }
.warnings ul { padding-left: 1.2rem; overflow-wrap: anywhere; }
.warnings li { break-inside: avoid; }
.sheet { margin-top: 3rem; }
.sheet .byline { font-size: 0.85rem; }
.sheet h2 { margin-top: 0; }
.sheet dl { grid-template-columns: 5rem 1fr; }
.sheet svg { display: block; width: 100%; margin: 1rem 0; }
.sheet table { table-layout: fixed; }
.sheet thead th:first-child { width: 12rem; }
.sheet td, .sheet thead th + th { text-align: center; border-left: 1px solid #dbe1df; }
.sheet .heading th { padding-top: 0.7rem; font-weight: 600; border-bottom: 1px solid #17211e; }
.dense table { font-size: 0.74rem; }
.dense td { padding: 0.2rem 0; }
.sheet .dense thead th:first-child { width: 9.2rem; }
.barrier { stroke: var(--text); stroke-width: 2; }
@media screen and (max-width: 44rem) {
  .figures { flex-wrap: wrap; }
  .figures div { flex-basis: 40%; }
}
@media print {
  header { display: flex; flex-direction: column; height: 100vh; break-after: page; }
  header > * { flex: none; }
  header .finding { margin: 0; }
  header figure { flex: 0 1 auto; display: flex; flex-direction: column; min-height: 0; margin: 0; }
  header figure svg { min-height: 0; }
  header .signatures { margin-top: auto; }
  .sheet tr > * { padding-block: 0.1rem; }
  .sheet svg { margin: 0.5rem 0; }
  .warnings > h2 { margin-top: 0; }
  .sheet { break-before: page; break-after: page; margin: 0; }
}
`;
