using Actors.Hosting;
using Actors.Leases;
using Microsoft.Extensions.Options;

namespace Actors;

/// <summary>Options of <see cref="ActorsClient"/>. Section <c>Actors:Client</c>.</summary>
public sealed class ActorsClientOptions
{
    private TimeSpan? _callTimeout;

    /// <summary>
    /// The time limit of a call, including all retries. A call that waits, such as for a lock, may take longer by its wait. Longer
    /// values hide longer failovers; shorter ones fail sooner. The default outlasts the failover of a frozen silo. 100 ms to 5 min.
    /// Default: 25 s.
    /// </summary>
    public TimeSpan CallTimeout
    {
        get => _callTimeout ?? TimeSpan.FromSeconds(25);
        set => _callTimeout = value;
    }

    /// <summary>
    /// How long to wait for a response before a repeatable call is sent again with the same request id. After five timeouts, the time
    /// doubles. A call that waits gets three times as much after its wait. Shorter values recover sooner from a lost request; longer ones
    /// spare slow silos. 50 ms to 5 min. Default: 1 s.
    /// </summary>
    public TimeSpan AttemptTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The TTL of the client's session, to which its locks belong: how long they stay held if the process dies. The session is renewed
    /// every third of this time. Longer values survive longer failovers; shorter ones free the locks of a dead process sooner. 1 s to
    /// 24 h. Default: 15 s.
    /// </summary>
    public TimeSpan SessionTtl { get; set; } = LeaseRules.TtlDefault;

    /// <summary>
    /// The memory for the copies of <see cref="Entities.ReadOptions">cached reads</see>, in bytes. A state takes two for each character.
    /// 4 MB to 64 GB. Default: 16 MB.
    /// </summary>
    public long ReadCacheBytesMax { get; set; } = 16 * 1024 * 1024;

    /// <summary>A batch starts no item after three call timeouts. Default: 30 s, so that it ends before proxies give up.</summary>
    internal TimeSpan BatchTimeLimit => _callTimeout * 3 ?? TimeSpan.FromSeconds(30);

    /// <summary>The longest time between two attempts of a request. A batch can offer an item at its start, and send it last.</summary>
    internal TimeSpan RepeatTime => BatchTimeLimit + CallTimeout;
}

internal sealed class ActorsClientOptionsValidator : IValidateOptions<ActorsClientOptions>
{
    public ValidateOptionsResult Validate(string? name, ActorsClientOptions options) => new SettingsCheck("Actors:Client")
        .Range(nameof(options.CallTimeout), options.CallTimeout, TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(5))
        .Range(nameof(options.AttemptTimeout), options.AttemptTimeout, TimeSpan.FromMilliseconds(50), TimeSpan.FromMinutes(5))
        .Range(nameof(options.SessionTtl), options.SessionTtl, LeaseRules.TtlMin, LeaseRules.TtlMax)
        .Range(nameof(options.ReadCacheBytesMax), options.ReadCacheBytesMax, 4L * 1024 * 1024, 64L * 1024 * 1024 * 1024)
        .Result();
}
