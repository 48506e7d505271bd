/** Handlers with and without the bugs that the trials of routes look for. */
import { type Handler, listOf } from "./application.js";

export const ORDERS = listOf("orders", "lines");

export const addNote: Handler = ({ insert }) => insert("notes");

export const atomicOrder: Handler = ({ insert }) => insert(["orders", "lines"]);

/** A failure between its statements leaves an order without a line. */
export const splitOrder: Handler = async ({ insert }) => {
  await insert("orders");
  await insert("lines");
};

/** Two of these may both read the old count. */
export const racyCount: Handler = async ({ select, update }) => {
  const [row] = await select("stock");
  await update("stock", `${Number(row?.text) + 1}`);
};

/** Two of these may both pass the check. */
export const racySignUp: Handler = async ({ select, insert }) =>
  (await select("notes")).length > 0 ? "409 taken" : insert("notes");

/** It confirms although its statement has failed. */
export const carelessNote: Handler = ({ insert }) => insert("notes").catch(() => {});

/** Gives an order the line that it lacks. */
export const mendOrders: Handler = async ({ select, insert }) => {
  if ((await select("orders")).length > (await select("lines")).length) await insert("lines");
};
