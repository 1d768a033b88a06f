using Actors.Benchmarks.Apps;
using Quartz;

const string Job = "ping";
const string Tenant = "tenant";

var builder = JobLoad.CreateBuilder(args);
var postgres = builder.Configuration.GetConnectionString("postgres")!;
builder.Services.AddQuartz(quartz =>
{
    quartz.UseDefaultThreadPool(JobLoad.Workers);
    quartz.AddJob<PingJob>(job => job.WithIdentity(Job).StoreDurably());
    quartz.UsePersistentStore(store =>
    {
        store.UsePostgres(postgres);
        store.ProvisionSchema();
        store.UseClustering();

        // By default, a trigger that is a minute late has misfired, and waits for a slower path.
        store.ConfigureStore(options => options.MisfireThreshold = TimeSpan.FromDays(1));
    });
    if (BacklogLoad.Case is "hold")
    {
        quartz.UseExecutionLimits(limits => limits.ForGroup(Tenant, BacklogLoad.Permits, ExecutionLimitScope.Cluster));
    }
});
builder.Services.AddQuartzHostedService(options => options.WaitForJobsToComplete = true);
var app = builder.Build();
BacklogLoad.Map(app, ScheduleAsync);
await JobLoad.RunAsync(app, id => ScheduleAsync(id, TimeSpan.Zero));

async Task ScheduleAsync(Guid id, TimeSpan delay)
{
    var trigger = TriggerBuilder.Create().WithIdentity($"{id}").ForJob(Job).StartAt(DateTimeOffset.UtcNow + delay);
    if (BacklogLoad.Case is "hold") trigger = trigger.WithExecutionGroup(Tenant);
    var scheduler = await app.Services.GetRequiredService<ISchedulerFactory>().GetScheduler();
    await scheduler.ScheduleJob(trigger.Build());
}
