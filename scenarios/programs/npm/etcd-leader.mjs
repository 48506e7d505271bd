// Takes part in an election on etcd's v2 API.
import elect from "etcd-leader";
import Etcd from "node-etcd";

const etcd = new Etcd(process.env.ETCD_ENDPOINTS.split(","));
const election = elect(etcd, "/leader", process.env.NAME, 4).start();
election.on("elected", () => console.log("say leads true"));
election.on("unelected", () => console.log("say leads false"));
