import type { OmahaRequest, OmahaResponse } from "../../../../core/models/update/index.js";
import { readOmahaRequest } from "./omaha-request.js";
import { type AnsweredApp, isKnown, writeOmahaResponse, XML_HEADER } from "./omaha-response.js";

/**
 * Answers the body of an Omaha request. Yields what to ask the update service, one application after the other, takes its
 * responses, and returns the document to send.
 */
export function* answerOmaha(body: Uint8Array): Generator<OmahaRequest, string, OmahaResponse> {
  const apps = readOmahaRequest(body);
  if (apps === null) return XML_HEADER;
  const answered: AnsweredApp[] = [];
  for (const app of apps) {
    const one = { app, response: yield app.request };
    answered.push(one);
    if (!isKnown(one)) break;
  }
  return writeOmahaResponse(answered);
}
