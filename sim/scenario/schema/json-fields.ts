import * as z from "zod";
import type { Span } from "../values/span.js";

// Values of a resolved scenario, as log headers store them.

export const text = z.string();
export const count = z.int().min(0);
export const micros = z.int().min(0);
export const duration = z.int().min(1);
export const node = z.int().min(0);
export const nodes: z.ZodType<readonly number[]> = z.array(node);
export const someNodes = nodes.optional();
export const ppm = z.int().min(0).max(1_000_000);
export const span: z.ZodType<Span> = z
  .strictObject({ low: z.int(), high: z.int() })
  .refine(({ low, high }) => low <= high, "low exceeds high");
export const positiveSpan = span.refine(({ low }) => low >= 0, "a negative duration");
export const texts: z.ZodType<readonly string[]> = z.array(text);
export const textMap: z.ZodType<Readonly<Record<string, string>>> = z.record(text, text);
/** The host that receives a request; null for any that replies. */
export const via = node.nullable();
const offset = z.int().min(-86_400).max(86_400);
export const zoneTable = z.strictObject({
  offset,
  changes: z.array(z.strictObject({ from: z.int(), offset })),
});
