using Actors.Benchmarks.Apps;
using Wolverine;
using Wolverine.Postgresql;

var builder = JobLoad.CreateBuilder(args);
builder.UseWolverine(wolverine =>
{
    wolverine.UseRuntimeCompilation();
    wolverine.PersistMessagesWithPostgresql(builder.Configuration.GetConnectionString("postgres")!);
    wolverine.LocalQueueFor<Ping>().UseDurableInbox().MaximumParallelMessages(JobLoad.Workers);
    if (BacklogLoad.Case is "overdue")
    {
        // By default, it takes one small batch of scheduled messages every few seconds.
        wolverine.Durability.ScheduledJobPollingTime = TimeSpan.FromMilliseconds(500);
        wolverine.Durability.RecoveryBatchSize = 5000;
    }
});
var app = builder.Build();
BacklogLoad.Map(app, StoreAsync);
await JobLoad.RunAsync(app, id => StoreAsync(id, TimeSpan.Zero));

async Task StoreAsync(Guid id, TimeSpan delay)
{
    await using var scope = app.Services.CreateAsyncScope();
    var bus = scope.ServiceProvider.GetRequiredService<IMessageBus>();
    if (delay > TimeSpan.Zero) await bus.ScheduleAsync(new Ping(id), delay);
    else await bus.SendAsync(new Ping(id));
}
