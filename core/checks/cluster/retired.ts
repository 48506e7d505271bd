/** Names of earlier releases that stored scenarios, logs and options files may contain. They parse, but no run acts on them. */

function namesIn(list: string): ReadonlySet<string> {
  return new Set(list.trim().split(/\s+/));
}

/** Checks of Orrery's own models. */
export const RETIRED_CHECKS: ReadonlySet<string> = namesIn(`
  balancer-trial bottlerocket-trial etcd-trial flannel-trial fleet-trial fleetlock-trial raft-trial reboot-lock-trial
  rollout-trial systemd-trial update-trial zincati-trial
  discovery-completes discovery-full discovery-members discovery-patience
  etcd-consistent-member etcd-equal-replicas etcd-header etcd-healthy-changes etcd-leader-required etcd-learner-ready
  etcd-log-length etcd-logins etcd-members-known etcd-no-panic etcd-removed-for-ever etcd-removed-member-stops
  etcd-request-timeout etcd-retention etcd-serves-when-calm etcd-silence etcd-unique-requests etcd-v2-expiry
  etcd-v2-replies etcd-v2-watches etcd-v3-leases etcd-v3-replies etcd-v3-watches
  fleet-agents fleet-agents-rest fleet-balance fleet-engine fleet-files fleet-lead-stays fleet-one-copy
  fleet-placement fleet-reports fleet-requirements fleet-schedule fleet-units-stay
  raft-acknowledged-is-durable raft-campaign-knows-voters raft-commit-of-own-term raft-commit-rules
  raft-committed-is-durable raft-committed-logs-agree raft-electable-holds-committed raft-elected-by-quorum
  raft-election-rules raft-leader-committed-is-durable raft-leader-holds-its-term raft-log-on-disk raft-log-rules
  raft-members-of-store raft-membership-rules raft-message-rules raft-one-change-at-a-time raft-one-leader-per-term
  raft-one-vote raft-quorum-holds-committed raft-read-rules raft-replication-rules raft-starts-from-disk
  raft-term-has-candidate raft-timing-rules raft-transfer-rules raft-vote-of-term raft-vote-on-disk
  raft-vote-up-to-date raft-work-rules
  reboot-after-update reboot-lock-counted reboot-lock-held reboot-lock-own reboot-lock-refusals reboot-lock-retried
  reboot-window-kept
  rollout-announced rollout-completion-known rollout-granted-version rollout-policy-kept rollout-progress-known
  rollout-refusals-justified rollout-right-version
  systemd-bound-units systemd-conflicts systemd-conflicts-stop systemd-job-order systemd-job-reason systemd-job-result
  systemd-jobs-progress systemd-obeys systemd-on-end systemd-path-exists systemd-phases systemd-processes
  systemd-pulled-in systemd-reloads-along systemd-required-units systemd-requisite systemd-restart-delay
  systemd-restart-policy systemd-restarts systemd-start-fails-along systemd-start-limit-holds systemd-start-order
  systemd-stop-order systemd-stops-along systemd-timeouts systemd-timer-elapses systemd-unneeded systemd-upheld
  update-boot-choice update-check-time update-error-code update-goes-on update-marked-good update-slots
  update-status-order
`);

/** Deliberate bugs with which those checks were tested. */
export const RETIRED_BUGS: ReadonlySet<string> = namesIn(`
  cloudinit-drop-in-lost cloudinit-enable-needs-command cloudinit-runtime-unit-kept
  discovery-gives-up discovery-late-members-join discovery-order-by-name discovery-watch-too-late
  docker-port-taken-twice docker-restart-after-stop docker-stop-without-kill
  etcd-13766 etcd-14571 etcd-14685 etcd-17780 etcd-compaction-one-too-far etcd-entry-applied-twice
  etcd-forwarded-renewal-forgotten etcd-lease-expires-at-first-deadline etcd-lease-forgotten-by-new-leader
  etcd-lease-renewed-after-expiry etcd-put-keeps-lease etcd-read-joins-round etcd-read-one-entry-early
  etcd-refused-change-reaches-raft etcd-removed-member-stays etcd-snapshot-forgets-compaction
  etcd-snapshot-forgets-watches etcd-snapshot-loses-lease-keys etcd-snapshot-too-new etcd-txn-any-comparison
  etcd-txn-reads-old-state etcd-v2-expiry-by-own-clock etcd-v2-expiry-is-silent etcd-v2-snapshot-loses-ttl
  etcd-v2-swap-ignores-index etcd-v2-watch-skips-first etcd-watch-lost-event etcd-watch-progress-too-early
  etcd-watch-skips-current-revision etcd-watch-wrong-previous-value
  fleet-absence-remembered fleet-balance-off-by-one fleet-conflict-one-way fleet-ended-forever
  fleet-grpc-schedule-kept fleet-heartbeat-after-expiry fleet-impatient-monitor fleet-lease-in-milliseconds
  fleet-lost-race-leads fleet-metadata-checked-once fleet-metadata-first-only fleet-old-process-stays
  fleet-pass-forgets-placements fleet-peer-checked-once fleet-presence-at-expiry fleet-presence-stays
  fleet-registers-over-others fleet-restart-trusts-files fleet-states-once fleet-static-metadata fleet-stays-fenced
  fleet-target-state-unwatched fleet-unloaded-stays-scheduled
  raft-acknowledges-own-end raft-append-truncates raft-campaign-before-change raft-commit-earlier-term
  raft-half-elects raft-heartbeat-commits-all raft-heartbeat-confirms-later-reads raft-late-acknowledgement
  raft-late-vote raft-leader-appends-nothing raft-leader-counts-unwritten raft-lost-append raft-lost-snapshot
  raft-new-leader-forgets-change raft-old-snapshot raft-peers-stay-active raft-pre-vote-counts-as-vote
  raft-pre-vote-raises-term raft-read-before-own-commit raft-snapshot-keeps-voters raft-term-not-synced
  raft-transfer-never-ends raft-transfer-to-lagging raft-two-changes raft-vote-ignores-length raft-vote-in-lease
  raft-vote-kept-in-new-term
  systemd-active-without-process systemd-conflict-one-way systemd-control-process-survives
  systemd-failed-dependency-ignored systemd-last-condition-counts systemd-lost-wakeup systemd-minus-ignored
  systemd-oneshot-first-command systemd-path-looks-once systemd-persistent-timer-repeats systemd-ready-too-early
  systemd-restart-by-hand-waits systemd-restart-not-propagated systemd-restart-sec-ignored
  systemd-runtime-enable-persists systemd-sigterm-is-failure systemd-start-limit-forever
  systemd-start-limit-off-by-one systemd-stop-never-times-out systemd-stop-post-skipped systemd-stop-unordered
  systemd-target-too-early systemd-timer-counts-from-end
  update-all-canaries update-boots-failed-slot update-check-lost update-download-not-resumed update-good-once
  update-good-too-early update-grant-outlives-policy update-halt-ignored update-hold-forever update-installs-again
  update-lock-full-ignored update-lock-kept update-lock-not-compared update-lock-of-another update-lock-wait-grows
  update-offers-running-version update-office-hours-late update-office-in-utc update-office-on-saturday
  update-one-too-many update-origin-forgotten update-place-freed-early update-reboot-forgotten
  update-safe-mode-goes-on update-skipped-release update-slot-chosen-early update-slot-not-preferred
  update-stuck-in-progress update-try-not-spent update-version-as-text update-waves-ignored update-window-any-day
`);

/** Situations that no fact shows. */
export const RETIRED_SITUATIONS: ReadonlySet<string> = namesIn("etcd-auto-compaction");
