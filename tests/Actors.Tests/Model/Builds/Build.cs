using Actors.Entities;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Subscriptions;

namespace Actors.Tests.Model.Builds;

/// <summary>One build of the application under test: what its silo registers, and what its callers send.</summary>
internal abstract class Build
{
    /// <summary>The subscriber that copies each payment to the mirror.</summary>
    internal const string Copies = "copies";

    internal static Build First { get; } = new FirstBuild();

    internal static Build Second { get; } = new SecondBuild();

    /// <summary>The name of the event of a payment.</summary>
    internal abstract string PaidType { get; }

    /// <summary>A step in doubt stays so until time passes, so other things can happen in between.</summary>
    protected static SagaRetry Slow { get; } = new()
    {
        Attempts = 1000,
        Delay = TimeSpan.FromMinutes(10),
        DelayMax = TimeSpan.FromMinutes(10),
    };

    internal static string CopyOf(string token) => $"copy-{token}";

    internal abstract void AddTo(ActorsBuilder actors);

    internal abstract Task DepositAsync(ActorsClient actors, string id, string token, ExecuteOptions options);

    internal abstract BatchCommand ItemOf(string id, string token);

    internal abstract Task PlanAsync(ActorsClient actors, string id, string token, int hours);

    internal abstract Task MoveAsync(ActorsClient actors, string id, string city, string holder);

    internal abstract ScheduleTarget TargetOf(string id, string token, bool reminds);

    internal abstract Task OrderAsync(ActorsClient actors, string id, string[] accounts);

    internal abstract Task ApproveAsync(SagaHandle saga);

    protected static void Select(SubscriberOptions options)
    {
        options.FromOldest();
        options.KeyPrefix = World.CustomerPrefix;
        options.Attempts = 1;
    }
}
