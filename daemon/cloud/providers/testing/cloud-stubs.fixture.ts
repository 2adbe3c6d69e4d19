/** What all stubs share: a cloud that is a folder with one file for each machine, which holds the id of its mesh. */
const BEGIN = `
const fs = require("node:fs");
const { VMS: place, PROBLEM: problem } = process.env;
const words = process.argv.slice(2);
fs.appendFileSync(place + ".calls", "https_proxy=" + process.env.https_proxy + " " + words.join(" ") + "\\n");
const after = (flag) => words[words.indexOf(flag) + 1];
const vms = () => fs.readdirSync(place).map((name) => ({ name, mesh: fs.readFileSync(place + "/" + name, "utf8") }));
const make = (name, mesh) => {
  if (problem !== "") { console.error(problem); process.exit(1); }
  fs.writeFileSync(place + "/" + name, mesh);
};
const remove = (name) => fs.rmSync(place + "/" + name);
const print = (reply) => console.log(JSON.stringify(reply));
`;

/**
 * Programs in place of the clouds' command line tools. They know only the calls and the fields of the replies that the
 * examples use, in the form of the public references.
 */
export const CLOUD_STUBS = {
  aws: `${BEGIN}
const call = words[1];
if (call === "run-instances") {
  const [{ Tags: tags }] = JSON.parse(after("--tag-specifications"));
  const valueOf = (key) => tags.find((tag) => tag.Key === key).Value;
  make(valueOf("Name"), valueOf("gpumesh"));
  print({ Instances: [{}] });
} else if (call === "describe-instances") {
  const filters = Object.fromEntries(words.filter((word) => word.startsWith("Name=tag:")).map((word) => word.slice(9).split(",Values=")));
  const found = vms().filter(({ name, mesh }) => mesh === filters.gpumesh && name === (filters.Name ?? name));
  print({ Reservations: found.map(({ name, mesh }) => ({ Instances: [{
    InstanceId: "i-" + name, State: { Name: "running" }, Tags: [{ Key: "gpumesh", Value: mesh }, { Key: "Name", Value: name }],
  }] })) });
} else if (call === "terminate-instances") remove(after("--instance-ids").slice(2));
else process.exit(2);
`,
  az: `${BEGIN}
const call = words.slice(0, 2).join(" ");
if (words[0] === "login") process.exit(fs.readFileSync(after("--password").slice(1), "utf8") === "secret" ? 0 : 1);
else if (call === "vm create" && vms().some(({ name }) => name === after("--name"))) throw new Error("PropertyChangeNotAllowed");
else if (call === "vm create") make(after("--name"), after("--tags").split("=")[1]);
else if (call === "vm list")
  print(vms().map(({ name, mesh }) => ({ name, tags: { gpumesh: mesh }, provisioningState: "Succeeded" })).concat({ name: "untagged" }));
else if (call === "vm delete") remove(after("--name"));
else process.exit(2);
`,
  gcloud: `${BEGIN}
const call = words[2];
if (call === "create") make(words[3], after("--labels").split("=")[1]);
else if (call === "list") {
  const [, mesh, name] = /^labels.gpumesh=(\\S+)(?: AND name=(\\S+))?$/.exec(after("--filter"));
  print(vms().filter((vm) => vm.mesh === mesh && vm.name === (name ?? vm.name)).map((vm) => ({ name: vm.name, status: "RUNNING" })));
} else if (call === "delete") remove(words[3]);
else process.exit(2);
`,
  /** Also in place of virt-install. */
  virsh: `${BEGIN}
const call = words[2];
if (process.argv[1].endsWith("virt-install")) make(after("--name"), after("--metadata").split(":")[1]);
else if (call === "list") {
  console.log(" Id   Name   State     Title\\n-----------------------------------");
  for (const { name, mesh } of vms()) console.log(\` 1    \${name}   running   gpumesh:\${mesh}\`);
  console.log(" 2    a   paused   gpumesh:m3\\n -    b   shut off   gpumesh:m3");
  console.log(" -    mine   shut off\\n");
} else if (call === "undefine") remove(words[3]);
else if (call !== "destroy") process.exit(2);
`,
} as const;
