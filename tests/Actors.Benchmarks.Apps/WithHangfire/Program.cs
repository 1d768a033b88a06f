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
await JobLoad.RunAsync(app, id => Task.FromResult(app.Services.GetRequiredService<IBackgroundJobClient>().Enqueue(() => PingJob.Run(id))));
