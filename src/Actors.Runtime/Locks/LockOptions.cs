using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Locks;

/// <summary>Options for locks. Section <c>Actors:Locks</c>.</summary>
internal sealed class LockOptions
{
    /// <summary>The maximum number of requests that wait for one lock. More are refused. 1 to 100,000. Default: 1,000.</summary>
    public int WaitersMax { get; set; } = 1000;

    /// <summary>
    /// The longest time that one poll waits; waiters poll repeatedly. Longer values save calls. Shorter values detect sooner that a waiter has
    /// disappeared. 100 ms to 10 s. Default: 5 s.
    /// </summary>
    public TimeSpan PollSlice { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a waiter keeps its place in the queue between two polls. A lock that has moved to another silo also waits this long for
    /// its earlier waiters before it serves new ones. Zero to 10 s. Default: 1 s.
    /// </summary>
    public TimeSpan ReattachWindow { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a free, unused lock keeps its record and history. Its fencing tokens keep rising after that too. 1 min to 365 days.
    /// Default: 1 h.
    /// </summary>
    public TimeSpan IdleRetention { get; set; } = TimeSpan.FromHours(1);

    /// <summary>
    /// The grace period of a lease that has been held for its maximum time. After it, the lease can no longer be renewed. Zero to 24 h.
    /// Default: 10 s.
    /// </summary>
    public TimeSpan RevokeGrace { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a release with <see cref="ReleaseLock.Early"/> may stay unwritten, so that it can be written together with the next grant. If the
    /// silo crashes in that time, the lock stays held until another caller wants it. Zero (reply only when durable) to 1 s. Default: 100 ms.
    /// </summary>
    public TimeSpan ReleaseLag { get; set; } = TimeSpan.FromMilliseconds(100);
}

internal sealed class LockOptionsValidator : IValidateOptions<LockOptions>
{
    public ValidateOptionsResult Validate(string? name, LockOptions options) => new SettingsCheck("Actors:Locks")
        .Range(nameof(options.WaitersMax), options.WaitersMax, 1, 100_000)
        .Range(nameof(options.PollSlice), options.PollSlice, TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(10))
        .Range(nameof(options.ReattachWindow), options.ReattachWindow, TimeSpan.Zero, TimeSpan.FromSeconds(10))
        .Range(nameof(options.IdleRetention), options.IdleRetention, TimeSpan.FromMinutes(1), TimeSpan.FromDays(365))
        .Range(nameof(options.RevokeGrace), options.RevokeGrace, TimeSpan.Zero, LockRules.RevokeGraceMax)
        .Range(nameof(options.ReleaseLag), options.ReleaseLag, TimeSpan.Zero, TimeSpan.FromSeconds(1))
        .Result();
}
