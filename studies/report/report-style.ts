/** The style sheet of a report, for screens and for A4 or Letter paper. */
import { PRINT_STYLE } from '../diagrams/svg.ts';

export const REPORT_STYLE = `${PRINT_STYLE}
@page { margin: 16mm 15mm 18mm;
  @bottom-right { content: counter(page) " / " counter(pages); font: 8pt sans-serif; color:
  #5b6965; } }
html { color-scheme: light; background: #fff; color: #17211e; print-color-adjust: exact;
  font: 15px/1.45 system-ui, "Segoe UI", Helvetica, Arial, sans-serif; }
body { max-width: 60rem; margin: 2.5rem auto; padding: 0 1rem; }
h1, h2, h3, p, dd, figcaption, th[scope=row], .bars span { overflow-wrap: anywhere; }
h1 { font-size: 1.9rem; line-height: 1.2; margin: 0; }
h2 { font-size: 1.35rem; margin: 2.2rem 0 0.6rem; padding-bottom: 0.2rem; border-bottom: 2px solid
  #0b6e8f; }
h3 { font-size: 1.08rem; margin: 1.6rem 0 0.4rem; }
h2, h3, .lead { break-after: avoid; }
p { margin: 0.5rem 0; }
a { color: #0b6e8f; }
.note, .margin, .byline { color: #55625e; font-weight: 400; }
.note, figcaption { font-size: 0.9rem; }
.margin { font-size: 0.9em; }
.better { color: #0a6b39; font-weight: 600; }
.worse { color: #b3261e; font-weight: 600; }
.finding, .remark { padding: 0.4rem 1rem 0.7rem; margin: 0.8rem 0; background: #f2f6f7;
  break-inside: avoid; }
.remark { padding: 0.5rem 1rem; background: #fdf4e0; }
.bars { display: grid; grid-template-columns: fit-content(40%) 1fr auto; gap: 0.3rem 0.8rem;
  align-items: center; }
.bars svg { width: 100%; height: 16px; }
.bars .before { fill: #a9b5b1; }
.bars .after { fill: #4fa3bf; }
.bars line { stroke: #17211e; stroke-width: 2; }
table { width: 100%; margin: 0.7rem 0; border-collapse: collapse; font-size: 0.93rem;
  font-variant-numeric: tabular-nums; }
th, td { padding: 0.2rem 0.45rem; text-align: right; border-bottom: 1px solid #dbe1df; }
td { white-space: nowrap; }
th:first-child { text-align: left; padding-left: 0; }
thead th { vertical-align: bottom; border-bottom: 1.5px solid #17211e; font-weight: 600; }
tbody th { font-weight: 400; min-width: 9rem; }
p, tr, figure, tbody:has(.total), dl, pre { break-inside: avoid; }
.overview tbody { break-inside: auto; }
.overview thead th:first-child { width: 36%; }
.total { break-after: avoid; }
.total > * { font-weight: 600; background: #f2f6f7; }
.part th:first-child { padding-left: 1.2rem; }
.level { display: inline-block; width: 1.5em; text-align: center; border-radius: 3px; font-weight:
  600; }
.level-A, .level-B, .level-C { background: #d9efe1; }
.level-D { background: #fbeec2; }
.level-E { background: #f8cfa6; }
.level-F { background: #b3261e; color: #fff; }
dl { display: grid; grid-template-columns: 12rem 1fr; gap: 0.15rem 1rem; margin: 0.5rem 0; }
dt { color: #55625e; }
dd { margin: 0; }
.remark ul { margin: 0.2rem 0; padding-left: 1.2rem; overflow-wrap: anywhere; }
dl.totals { grid-template-columns: max-content 1fr; }
.lane-groups table { font-size: 0.85rem; }
.lane-groups tbody th { min-width: 6rem; }
.phases td { white-space: normal; }
figure { margin: 0.8rem 0; }
figcaption { font-weight: 600; }
figure svg { display: block; width: 100%; }
pre { padding: 0.6rem 1rem; background: #f2f6f7; white-space: pre-wrap; overflow-wrap: anywhere; }
pre span { display: inline-block; }
@media screen and (max-width: 44rem) {
  table { display: block; overflow-x: auto; }
  dl { grid-template-columns: 8rem 1fr; }
}
@media print {
  html { font-size: 9.5pt; }
  body { max-width: none; margin: 0; padding: 0; }
  a { color: inherit; text-decoration: none; }
  .diagrams { break-inside: avoid; }
  .new-page { break-before: page; }
}
`;
