/** What Ansible knows of hosts: its listing, its settings, and how its SSH reaches each host. */
export { isAnsible, readAnsible } from "./listing.js";
export { AnsibleProject, type Listing } from "./project.js";
export { shlexWords } from "./ssh-arguments.js";
