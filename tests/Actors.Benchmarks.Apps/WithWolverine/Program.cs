using Actors.Benchmarks.Apps;
using Wolverine;
using Wolverine.Postgresql;

var builder = JobLoad.CreateBuilder(args);
builder.UseWolverine(wolverine =>
{
    wolverine.UseRuntimeCompilation();
    wolverine.PersistMessagesWithPostgresql(builder.Configuration.GetConnectionString("postgres")!);
    wolverine.LocalQueueFor<Ping>().UseDurableInbox().MaximumParallelMessages(JobLoad.Workers);
});
var app = builder.Build();
await JobLoad.RunAsync(app, async id =>
{
    await using var scope = app.Services.CreateAsyncScope();
    await scope.ServiceProvider.GetRequiredService<IMessageBus>().SendAsync(new Ping(id));
});
