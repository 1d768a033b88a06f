using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Actors.Cluster.Tests.Browser;

/// <param name="Customer">'unknown' fails at once, 'offline' is retried, and 'slow' runs for some seconds whatever its token says.</param>
/// <param name="Card">The job succeeds only with 4242.</param>
public sealed record Bill(string Customer, [Secret] string Card);

public sealed class SendBill : IJob<Bill>
{
    public Task RunAsync(Bill input, JobContext job, CancellationToken cancellationToken) => input switch
    {
        { Card: not "4242" } => throw new JobFailedException("The card is wrong."),
        { Customer: "unknown" } => throw new JobFailedException("The customer is unknown."),
        { Customer: "offline" } => throw new IOException("The customer is offline."),
        { Customer: "slow" } => Task.Delay(TimeSpan.FromSeconds(15), CancellationToken.None),
        _ => Task.CompletedTask,
    };
}

/// <summary>Its timer always fails.</summary>
[Entity("alarm")]
public sealed class Alarm : Entity<AlarmState>, IHandle<Arm, AlarmState>, IHandle<Ring, AlarmState>
{
    public HandlerResult<AlarmState> Handle(Arm command)
    {
        var armed = new AlarmState { IsArmed = true };
        return Update(armed, armed).Schedule("ring", TimeSpan.FromMilliseconds(1), new Ring());
    }

    public HandlerResult<AlarmState> Handle(Ring command) => throw new InvalidOperationException("The bell is missing.");
}

public sealed record AlarmState
{
    public bool IsArmed { get; init; }
}

public sealed record Arm : ICommand<Alarm, AlarmState>;

public sealed record Ring : ICommand<Alarm, AlarmState>;

/// <summary>An application's database with nothing but an outbox.</summary>
public sealed class BillingDb(DbContextOptions<BillingDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
}
