using Actors.Benchmarks.Apps;
using Hangfire;
using Hangfire.PostgreSql;

// Its client blocks a thread for each caller.
ThreadPool.SetMinThreads(workerThreads: 100, completionPortThreads: 1);

var builder = JobLoad.CreateBuilder(args);
builder.Services.AddHangfire(hangfire => hangfire.UsePostgreSqlStorage(
    storage => storage.UseNpgsqlConnection(builder.Configuration.GetConnectionString("postgres")),
    new PostgreSqlStorageOptions { EnableLongPolling = true }));
builder.Services.AddHangfireServer(server => server.WorkerCount = JobLoad.Workers);
var app = builder.Build();
BacklogLoad.Map(app, StoreAsync);
await JobLoad.RunAsync(app, id => StoreAsync(id, TimeSpan.Zero));

Task StoreAsync(Guid id, TimeSpan delay)
{
    var jobs = app.Services.GetRequiredService<IBackgroundJobClient>();
    return Task.FromResult(delay > TimeSpan.Zero ? jobs.Schedule(() => PingJob.Run(id), delay) : jobs.Enqueue(() => PingJob.Run(id)));
}
