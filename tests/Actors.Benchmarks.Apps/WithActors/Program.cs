using Actors;
using Actors.Benchmarks.Apps;
using Actors.Jobs;

var builder = JobLoad.CreateBuilder(args);
var postgres = builder.Configuration.GetConnectionString("postgres")!;
builder.AddActorsServer(actors => AddWork(actors.UsePostgres(postgres).UsePostgresClustering(postgres)));
var app = builder.Build();
BacklogLoad.Map(app, StoreAsync);
await JobLoad.RunAsync(app, BacklogLoad.Case is "timers" or "sagas" ? TouchAsync : id => Client().Jobs.EnqueueAsync(new Ping(id)));

static ActorsBuilder AddWork(ActorsBuilder actors) => BacklogLoad.Case switch
{
    "concurrency" => actors.AddJob<PingJob, Ping>(job => job.ConcurrencyMax(JobLoad.Workers)),
    "rate" => actors.AddJob<PingJob, Ping>(job => job.RateLimit("ping", perSecond: 1)),
    "hold" => actors.AddJob<PingJob, Ping>(job => job.Hold(_ => "tenant", BacklogLoad.Permits)),
    "timers" or "sagas" => actors.AddEntity<Bell>().AddSaga<LateRing>(),
    _ => actors.AddJob<PingJob>(),
};

ActorsClient Client() => app.Services.GetRequiredService<ActorsClient>();

Task StoreAsync(Guid id, TimeSpan delay) => BacklogLoad.Case switch
{
    "timers" => Client().Entities.Get<Bell>($"{id}").ExecuteAsync(new SetBell(DateTimeOffset.UtcNow + delay)),
    "sagas" => Client().Sagas.StartAsync<LateRing>($"{id}", new Ping(id)),
    _ => Client().Jobs.EnqueueAsync(new Ping(id), new JobOptions { Id = $"{id}", Delay = delay > TimeSpan.Zero ? delay : null }),
};

async Task TouchAsync(Guid id)
{
    await Client().Entities.Get<Bell>("caller").ExecuteAsync(new TouchBell());
    JobLoad.Answer(id);
}
