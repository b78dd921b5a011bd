// Checks the objects on standard input against the schemas of Kubernetes, and prints their kinds.
import { readFileSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';

for (const document of parseAllDocuments(readFileSync(0, 'utf8'), { version: '1.1' })) {
  const object = document.toJS();
  const models = await import(`kubernetes-models/${object.apiVersion}/${object.kind}`);
  new models[object.kind](object).validate();
  console.log(object.kind);
}
