/** The colours of all pages, as variables of CSS: light or dark as the reader's system. */
export const COLOURS = `
:root {
  color-scheme: light dark;
  --ink: #18212d; --faint: #566273; --rule: #dde2e8; --paper: #fff; --panel: #f4f6f8; --bad: #c2312a; --good: #12795a;
  --old: #cdd4dc; --busy: #efb23f; --staged: #7ba4e6; --new: #168a66;
  --c0: #2462b8; --c1: #d0600c; --c2: #12795a; --c3: #9a3fb5; --c4: #a07c00; --c5: #c2185b; --c6: #00818c; --c7: #6b7280;
  --gutter: 9rem;
}
@media screen and (prefers-color-scheme: dark) {
  :root {
    --ink: #e4e9ef; --faint: #9da9b8; --rule: #2d3641; --paper: #11161c; --panel: #1a2129; --bad: #f07167; --good: #3cc196;
    --old: #3a4552; --busy: #c8912e; --staged: #4b78c2; --new: #2ba680;
    --c0: #6ea4f0; --c1: #f29350; --c2: #3cc196; --c3: #cf83e6; --c4: #d9b33a; --c5: #f0709f; --c6: #3cbcc8; --c7: #9aa5b4;
  }
}
`;

/** The look of all pages that are one file: from 360 px wide, and on paper. */
export const STYLE = `${COLOURS}* { box-sizing: border-box; }
body {
  margin: 0 auto; max-width: 72rem; padding: 2rem 1.5rem 4.5rem; background: var(--paper); color: var(--ink);
  font: 16px/1.5 system-ui, -apple-system, "Segoe UI", Roboto, "DejaVu Sans", sans-serif; overflow-wrap: anywhere;
}
h1 { font-size: 1.75rem; line-height: 1.2; margin: 0 0 .25rem; }
h2 { font-size: 1.3rem; margin: 2.75rem 0 .75rem; padding-top: .75rem; border-top: 1px solid var(--rule); }
h3 { font-size: 1rem; margin: 1.75rem 0 .25rem; }
p { margin: .25rem 0 .75rem; max-width: 46rem; }
.faint { color: var(--faint); font-size: .875rem; }
.bad { color: var(--bad); font-weight: 600; }
.good { color: var(--good); }
a { color: inherit; text-underline-offset: .2em; }
nav { display: flex; flex-wrap: wrap; gap: .25rem 1.25rem; margin-top: 1.25rem; font-size: .9rem; }
:focus-visible { outline: 2px solid var(--c0); outline-offset: 2px; }

table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; font-size: .95rem; }
th, td { text-align: left; vertical-align: top; padding: .45rem 1rem .45rem 0; border-bottom: 1px solid var(--rule); }
.wordy :is(th, td:not(:last-child)) { overflow-wrap: break-word; min-width: 5rem; }
thead th { color: var(--faint); font-size: .8rem; font-weight: 500; vertical-align: bottom; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: .3rem 1.25rem; margin: .75rem 0; font-size: .95rem; }
dt { color: var(--faint); }
dd { margin: 0; }
ul.plain { list-style: none; margin: .75rem 0; padding: 0; }

.key { display: flex; flex-wrap: wrap; gap: .1rem 1.1rem; margin: .35rem 0 .6rem; font-size: .85rem; color: var(--faint); }
.key b { display: inline-block; width: .8em; height: .8em; margin-right: .4em; border-radius: 2px; vertical-align: -.05em; }
.key b.line { height: 3px; width: 1.3em; vertical-align: .25em; }
.told { margin: -.4rem 0 0; min-height: 1.4em; font-size: .85rem; font-variant-numeric: tabular-nums; }

.plot { position: relative; margin: .75rem 0 3.4rem var(--gutter); font-size: .75rem; border-bottom: 1px solid var(--faint); }
.plot svg, .row svg { display: block; width: 100%; height: 100%; }
.plot svg * { vector-effect: non-scaling-stroke; }
.plot i { position: absolute; font-style: normal; color: var(--faint); white-space: nowrap; line-height: 1.25; }
.plot i.up { right: 100%; padding-right: .5rem; transform: translateY(50%); }
.plot i.across { top: 100%; padding-top: .35rem; transform: translateX(-50%); text-align: center; }
.plot i.across::before { content: ""; position: absolute; left: 50%; top: 0; height: .25rem; border-left: 1px solid var(--faint); }
.plot i.across.last { transform: translateX(-100%); text-align: right; }
.plot i.across.last::before { left: 100%; }
.plot time { display: block; }
.plot.pointed::after {
  content: ""; position: absolute; top: 0; bottom: 0; left: var(--at); border-left: 1.5px solid var(--ink); pointer-events: none;
}
.plot[data-end] { cursor: crosshair; }

.rows { height: auto; }
.row { position: relative; height: 14px; }
.row + .row.apart { margin-top: 6px; }
.row > span {
  position: absolute; right: 100%; width: var(--gutter); padding-right: .5rem; text-align: right; line-height: 14px;
  overflow: hidden; text-overflow: ellipsis; white-space: nowrap; color: var(--faint);
  /* The end of a name differs more often than its beginning. */
  direction: rtl;
}
.few .row, .few .row > span { height: 22px; line-height: 22px; }
.band { fill: var(--ink); fill-opacity: .12; stroke: var(--ink); stroke-width: 1; stroke-opacity: .55; }
.key b.band { border: 1px solid var(--faint); background: color-mix(in srgb, var(--ink) 12%, transparent); }
.bars { display: grid; grid-template-columns: var(--gutter) 1fr max-content; gap: .35rem .75rem; font-size: .875rem; align-items: center; }
.bars > :nth-child(3n+1) { text-align: right; color: var(--faint); }
.bar { position: relative; height: 14px; background: var(--panel); border-radius: 2px; }
.bar > b { position: absolute; top: 0; bottom: 0; border-radius: 2px; }
.bar > i { position: absolute; top: 6px; height: 2px; background: var(--ink); }
.members b { display: inline-block; width: 1em; height: 1em; border-radius: 50%; margin-right: .25em; vertical-align: -.1em; }
.answer { font-size: 1.1rem; max-width: 52rem; }
.split { display: flex; height: 22px; border-radius: 3px; overflow: hidden; gap: 1px; }

#moment {
  position: fixed; inset: auto 0 0; display: flex; flex-wrap: wrap; justify-content: center; gap: .1rem 1rem; padding: .5rem 1rem;
  background: var(--panel); border-top: 1px solid var(--rule); font-size: .875rem; font-variant-numeric: tabular-nums;
}
#moment[hidden] { display: none; }
#moment label { display: flex; align-items: center; gap: .75rem; flex: 0 1 34rem; }
#moment input { flex: 1; min-width: 8rem; accent-color: var(--c0); }
#moment output { min-width: 15rem; }

@media (max-width: 640px) {
  :root { --gutter: 3.6rem; }
  body { padding: 1.25rem 1rem 5.5rem; }
  h1 { font-size: 1.4rem; }
  .plot[data-end] i.across:not(:nth-child(3n+1 of .across)) { display: none; }
  .bars { grid-template-columns: 1fr max-content; grid-auto-flow: dense; }
  .bars > :nth-child(3n+1) { text-align: left; }
  .bars > .bar { grid-column: 1 / -1; }
  .bars > :nth-child(3n) { text-align: right; }
  dl { grid-template-columns: 1fr; gap: 0; }
  dd { margin-bottom: .5rem; }
  thead { display: none; }
  tbody tr { display: block; padding: .6rem 0; border-bottom: 1px solid var(--rule); }
  tbody th, tbody td { display: flex; justify-content: space-between; gap: 1rem; border: 0; padding: .1rem 0; text-align: right; }
  tbody td::before { content: attr(data-label); color: var(--faint); text-align: left; }
}
@media print {
  :root { color-scheme: light; }
  body { max-width: none; padding: 0; font-size: 11pt; }
  nav, #moment, .told { display: none !important; }
  .plot, .bars, tr, dl { break-inside: avoid; }
  h2, h3 { break-after: avoid; }
  * { print-color-adjust: exact; -webkit-print-color-adjust: exact; }
}
`;
