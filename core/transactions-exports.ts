export {
  type Anomaly,
  type AnomalyKind,
  findAnomaly,
  ISOLATIONS,
  type Isolation,
  type Key,
  type Step,
  type Transaction,
} from "./clients/transactions/index.js";
