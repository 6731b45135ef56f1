// A team's worker for the job "rebill". It installs the queue that its argument names, prints "ready", and then prints
// the arguments of each job that it runs.
const connectionString = process.env.DATABASE_URL;
const report = (args) => console.log(JSON.stringify(args));

async function workWithBoss(PgBoss) {
  const boss = new PgBoss(connectionString);
  await boss.start();
  await boss.createQueue('rebill', { retryLimit: 7 });
  await boss.work('rebill', { batchSize: 10, pollingIntervalSeconds: 0.5 }, async (jobs) => {
    jobs.forEach((job) => report(job.data));
  });
}

const workers = {
  'pg-boss': () => workWithBoss(require('pg-boss').PgBoss),
  'pg-boss 10': () => workWithBoss(require('pg-boss-10')),
  async 'graphile-worker'() {
    const { run, Logger } = require('graphile-worker');
    await run({ connectionString, logger: new Logger(() => () => {}), taskList: { rebill: async (args) => report(args) } });
  },
};

workers[process.argv[2]]().then(() => console.log('ready'));
