// The usual work of the npm package consul: node session.js PORT before|after. Fails by assertion.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const Consul = require('consul');

const client = new Consul({ host: '127.0.0.1', port: process.argv[2] });

const steps = {
  async before() {
    await client.agent.service.register({ name: 'node', id: 'node-1', port: 80, meta: { env: 'qa' }, check: { ttl: '10m' } });
    const watch = client.watch({ method: client.health.service, options: { service: 'node', passing: true } });
    assert.deepEqual((await once(watch, 'change'))[0], []);
    const changed = once(watch, 'change');
    await client.agent.check.pass('service:node-1');
    assert.equal((await changed)[0][0].Service.Meta.env, 'qa');
    watch.end();

    const session = await client.session.create({ ttl: '600s', lockdelay: '0s' });
    assert.equal(await client.kv.set({ key: 'node/lock', value: 'mine', acquire: session.ID }), true);
  },

  async after() {
    await client.agent.check.warn({ id: 'service:node-1', note: 'slow' });
    assert.equal((await client.health.checks('node'))[0].Output, 'slow');
    await client.agent.service.deregister('node-1');
    assert.deepEqual(await client.catalog.service.nodes('node'), []);

    const entry = await client.kv.get('node/lock');
    assert.equal((await client.session.renew(entry.Session))[0].TTL, '600s');
    const done = await client.transaction.create([{ KV: { Verb: 'unlock', Key: 'node/lock', Session: entry.Session } }]);
    assert.equal(done.Results[0].KV.LockIndex, 1);
    await client.kv.del({ key: 'node/', recurse: true });
    assert.equal(await client.kv.get('node/lock'), undefined);
  },
};

steps[process.argv[3]]().then(() => {
  console.log('done');
  client.destroy();
});
