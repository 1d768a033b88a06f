using Actors;
using Actors.Benchmarks.Apps;
using Actors.Jobs;
using Microsoft.EntityFrameworkCore;

var builder = JobLoad.CreateBuilder(args);
await (builder.Configuration.GetConnectionString("sqlite") is { } file ? RunOnSqliteAsync(file) : RunWithOutboxAsync());

Task RunOnSqliteAsync(string path)
{
    builder.AddActorsServer(actors => actors.UseSqlite(path).AddJob<PingJob>());
    var app = builder.Build();
    BacklogLoad.Map(app, (id, delay) => EnqueueAsync(id, new JobOptions { Id = $"{id}", Delay = delay }));
    return JobLoad.RunAsync(app, id => EnqueueAsync(id, options: null));

    Task EnqueueAsync(Guid id, JobOptions? options)
        => app.Services.GetRequiredService<ActorsClient>().Jobs.EnqueueAsync(new Ping(id), options);
}

async Task RunWithOutboxAsync()
{
    var postgres = builder.Configuration.GetConnectionString("postgres")!;
    builder.AddActorsServer(actors => actors.UsePostgres(postgres).UsePostgresClustering(postgres).AddJob<PingJob>());
    builder.Services.AddDbContext<AppDb>(db => db.UseNpgsql($"{postgres};Database=app"));
    builder.Services.AddActorsOutbox<AppDb>();
    var app = builder.Build();
    await UseAsync(db => db.Database.EnsureCreatedAsync());
    await JobLoad.RunAsync(app, id => UseAsync(db =>
    {
        db.Enqueue(new Ping(id));
        return db.SaveChangesAsync();
    }));

    async Task UseAsync(Func<AppDb, Task> work)
    {
        await using var scope = app.Services.CreateAsyncScope();
        await work(scope.ServiceProvider.GetRequiredService<AppDb>());
    }
}
