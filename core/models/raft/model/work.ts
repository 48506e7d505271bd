import type { Ready } from "../batch.js";
import { entriesOf, lastIndexOf, lastTermOf } from "./log.js";
import { fitting } from "./replication.js";
import type { Model } from "./state.js";

/**
 * Takes all work of a member: what to write, what to send once that is on disk, and what to apply. Votes, terms and
 * entries must be on disk before anything else happens.
 */
export function takeWork<D, S>(model: Model<D, S>): Ready<D, S> {
  const { id, term, vote, lead, role, committed, reported, restored, promises } = model;
  const entries = entriesOf(model, model.writing + 1, lastIndexOf(model));
  const committedEntries =
    restored !== null
      ? []
      : fitting(
          entriesOf(model, model.applied + 1, committed),
          model.settings.maxCommittedSizePerReady,
        );
  const isNewVote = reported.vote !== vote || reported.term !== term;
  const hasNewSoftState = reported.lead !== lead || reported.role !== role;
  const hasNewHardState = isNewVote || reported.commit !== committed;
  const work: Ready<D, S> = {
    softState: hasNewSoftState ? { lead, role } : null,
    hardState: hasNewHardState ? { term, vote, commit: committed } : null,
    readStates: model.answers,
    entries,
    snapshot: model.isRestoreWriting ? null : restored,
    committedEntries,
    messages: [...model.outbox, ...promises.filter(({ to }) => to !== id)],
    mustSync: entries.length > 0 || isNewVote,
  };
  const isWriting = model.written < lastIndexOf(model);
  model.afterwards = {
    own: promises.filter(({ to }) => to === id),
    written: isWriting
      ? { index: lastIndexOf(model), term: lastTermOf(model), during: term }
      : null,
    restored: work.snapshot?.index ?? null,
    applied: committedEntries.at(-1)?.index ?? null,
  };
  model.reported = { term, vote, commit: committed, lead, role };
  model.answers = [];
  model.outbox = [];
  model.promises = [];
  model.writing = lastIndexOf(model);
  model.isRestoreWriting = restored !== null;
  return work;
}
