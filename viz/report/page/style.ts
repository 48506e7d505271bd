/** The look of lanes, in a page and in a picture by itself. */
export const LANE_COLOURS = `
:root {
  --leader: #2d4fa3; --member: #c3d2f3; --candidate: #f2c14e; --up: #d9dfe6; --down: #333c47; --down-line: #6b7786;
  --rebooting: #f7d9a8; --fault: #e58a3c; --lock: #8a4fbf; --active: #b9e0cf; --many: #e6e9ed; --enough: #9fd3bd;
}
@media screen and (prefers-color-scheme: dark) {
  :root {
    --leader: #7d9cf0; --member: #33466f; --candidate: #a8801f; --up: #39434f; --down: #0a0d10; --down-line: #5d6a79;
    --rebooting: #6b4d1d; --fault: #b5651f; --lock: #9d6bd0; --active: #22513f; --many: #2a323c; --enough: #235c48;
  }
}
`;

export const LANE_STYLE = `
svg text { font-size: 11px; fill: var(--ink); }
svg .tick, svg .beside { fill: var(--faint); }
svg .grid { stroke: var(--rule); stroke-width: 1; }
svg .cursor { stroke: var(--ink); stroke-width: 1.5; }
svg line.mark { stroke: var(--faint); stroke-width: 1; stroke-dasharray: 2 3; }
svg rect.mark { fill: var(--ink); }
svg text.mark { fill: var(--paper); font-weight: 600; }
.leader { fill: var(--leader); } .member { fill: var(--member); } .candidate { fill: var(--candidate); } .up { fill: var(--up); }
.bad, .few, .failed { fill: var(--bad); } .warn { fill: var(--candidate); } .fault { fill: var(--fault); } .action { fill: var(--ink); }
.lock { fill: var(--lock); } .active { fill: var(--active); } .enough, .served { fill: var(--enough); }
.down { fill: url(#hatch-down); } .rebooting { fill: url(#hatch-rebooting); }
.removed, .unknown { fill: none; stroke: var(--faint); stroke-dasharray: 2 4; } .stopped { fill: url(#hatch-stopped); } .many { fill: url(#hatch-many); }
svg .on-leader, svg .on-bad, svg .on-failed, svg .on-few, svg .on-lock { fill: var(--paper); }
svg .on-down, svg .on-rebooting, svg .on-stopped, svg .on-many {
  paint-order: stroke; stroke: var(--paper); stroke-width: 4px; stroke-linejoin: round;
}
.needed { fill: none; stroke: var(--ink); stroke-width: 1.5; stroke-dasharray: 5 3; }
.v0 { fill: var(--old); background: var(--old); } .v1 { fill: var(--c6); background: var(--c6); }
.v2 { fill: var(--c1); background: var(--c1); } .v3 { fill: var(--c3); background: var(--c3); } .v4 { fill: var(--c4); background: var(--c4); }
`;

/** The look of an incident's page, after that of all pages. */
export const INCIDENT_STYLE = `${LANE_COLOURS}${LANE_STYLE}body { max-width: 96rem; }
h1 { font-size: 1rem; font-weight: 600; color: var(--faint); margin: 0 0 .5rem; }
.sentence { font-size: 1.6rem; line-height: 1.3; font-weight: 600; max-width: 60rem; margin: 0 0 .6rem; }
.sentence.long { font-size: 1.3rem; }
header { border-left: 5px solid var(--bad); padding-left: 1.1rem; }
header:has(.fine) { border-color: var(--rule); }
header .faint { margin: 0; }
h2 { font-size: 1.1rem; margin-top: 2rem; }
h3 { font-size: .9rem; margin: 1rem 0 .25rem; color: var(--faint); }
.steps { list-style: none; margin: 0; padding: 0; counter-reset: step; }
.steps li { counter-increment: step; }
.steps a {
  display: grid; grid-template-columns: 1.5rem minmax(6.4rem, max-content) 1fr; gap: 0 .4rem; padding: .3rem .4rem; text-decoration: none;
  border-radius: 4px; font-size: .925rem;
}
.steps a::before { content: counter(step); color: var(--faint); text-align: right; }
.steps a:hover { background: var(--panel); }
.steps a[aria-current=true] { background: var(--panel); box-shadow: inset 3px 0 var(--c0); }
.steps time { color: var(--faint); font-weight: 400; font-variant-numeric: tabular-nums; white-space: nowrap; }
.steps .loss { color: var(--bad); font-weight: 600; }
p > samp { font-size: .8rem; overflow-wrap: anywhere; }
.steps samp { display: block; margin: 0 0 .4rem 2.4rem; color: var(--faint); font-size: .8rem; font-weight: 400; overflow-wrap: anywhere; }
.steps .origin { font-weight: 600; }
details { border-top: 1px solid var(--rule); padding: .4rem 0; font-size: .925rem; }
summary { cursor: pointer; }
.buttons { display: flex; flex-wrap: wrap; gap: .35rem; margin: 0 0 .5rem; }
[hidden] { display: none !important; }
button {
  font: inherit; font-size: .85rem; min-width: 2.1rem; min-height: 2rem; padding: .15rem .6rem; color: var(--ink);
  background: var(--panel); border: 1px solid var(--rule); border-radius: 4px; cursor: pointer;
}
button:hover { border-color: var(--faint); }
#picture { touch-action: pan-y; cursor: crosshair; user-select: none; -webkit-user-select: none; }
#overview { cursor: pointer; touch-action: none; margin-bottom: .25rem; }
#picture svg, #overview svg { display: block; width: 100%; height: auto; }
svg text { font-family: inherit; }
.ground { fill: var(--panel); } .other { fill: var(--faint); }
.window { fill: var(--c0); fill-opacity: .12; stroke: var(--c0); stroke-width: 1.5; }
#state dl { grid-template-columns: minmax(5rem, max-content) 1fr; font-size: .875rem; gap: .1rem .9rem; margin: .25rem 0; }
#state dd.bad { color: var(--bad); }
#record-list { max-height: 26rem; overflow: auto; position: relative; border: 1px solid var(--rule); border-radius: 4px; }
.records { font-size: .8rem; }
.records caption { position: sticky; bottom: 0; caption-side: bottom; padding: .3rem .6rem; background: var(--panel); text-align: left; }
.records th, .records td { padding: .2rem .6rem; border: 0; }
.records thead th { position: sticky; top: 0; background: var(--panel); }
.records th, .records td { white-space: nowrap; }
.records td:last-child { white-space: normal; width: 100%; }
.records a { text-decoration: none; }
.records [aria-current] { background: var(--c0); color: var(--paper); }
.what-if { list-style: none; margin: 0 0 .75rem; padding: 0; font-size: .925rem; }
.what-if li { display: grid; grid-template-columns: minmax(0, 1fr) 16rem 11rem; gap: .25rem 1.25rem; align-items: center; padding: .35rem 0; border-bottom: 1px solid var(--rule); }
.what-if svg { width: 100%; height: 14px; }
.filter { display: block; margin-bottom: .5rem; font-size: .875rem; }
input, textarea {
  font: inherit; font-size: .9rem; color: var(--ink); background: var(--paper); border: 1px solid var(--faint); border-radius: 4px;
  padding: .25rem .5rem;
}
textarea { display: block; width: 100%; max-width: 46rem; margin: .25rem 0 .5rem; }
code { font-size: .875rem; user-select: all; }
#moment { flex-wrap: nowrap; align-items: center; z-index: 1; }
#moment output { flex: 0 1 60rem; min-width: 0; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }

@media screen and (min-width: 1100px) {
  main { display: grid; grid-template-columns: 24rem minmax(0, 1fr); gap: 0 2.25rem; }
  #trace, #operations, #what-if, #rollouts, #hosts, #changes, #notes, #again, main:not(:has(#story)) #over-time { grid-column: 1 / -1; }
}
@media (max-width: 640px) {
  .sentence, .sentence.long { font-size: 1.2rem; }
  .steps a { grid-template-columns: 1.2rem 1fr; }
  .steps time, .steps span { grid-column: 2; }
  .steps time { font-size: .8rem; }
  .records tbody tr { padding: .3rem .6rem; }
  .records tbody td { display: inline; padding: 0 .5rem 0 0; text-align: left; color: var(--faint); }
  .records tbody td:last-child { display: block; color: var(--ink); }
  .records tbody [aria-current] td { color: inherit; }
  .what-if li { grid-template-columns: 1fr; }
  #moment { padding: .4rem .5rem; gap: .5rem; }
  #moment output { white-space: normal; max-height: 2.8em; flex: 1; }
  #state dl { grid-template-columns: minmax(5rem, max-content) 1fr; }
  #state dd { margin: 0; }
}
@media print {
  .sentence, .sentence.long { font-size: 15pt; }
  #record-list { max-height: none; overflow: visible; }
  #notes:not(:has(li)) { display: none; }
  .what-if li { grid-template-columns: minmax(0, 1fr) 9rem 8rem; }
  .buttons, .filter, p[data-script] { display: none; }
  .steps a[aria-current=true] { background: none; box-shadow: none; }
  #over-time { break-inside: avoid; }
  details::details-content { content-visibility: visible; height: auto; }
}
`;
