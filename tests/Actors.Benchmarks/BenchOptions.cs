using System.Globalization;
using Actors.Benchmarks.Backlogs;
using Actors.Benchmarks.Locking;
using Actors.Benchmarks.Peers;
using Actors.Benchmarks.Requests;

namespace Actors.Benchmarks;

/// <summary>The command line.</summary>
internal sealed record BenchOptions
{
    internal const string Usage = """
        dotnet run -c Release --project tests/Actors.Benchmarks -- [options]
          --seconds <n>   how long each phase is measured, 1 to 600 (default 4)
          --only <what>   postgres, sqlite or hot (default: all three); or locks, which needs redis-server and etcd too,
                          or some of its lines: lock-pairs, lock-handoffs, lock-renewals; or
                          lock-security: what tokens and TLS cost; or events; or timers; or webhooks; or sagas, or one of
                          its lines: saga-steps, saga-waits; or pages; or queries; or memory; or backup; or
                          scale or reads, which need redis-server too
          --records <n>   the size of the large store of pages (default 3000000), or queries, backup or memory (1000000), 60000 to 30000000
          --only jobs     one application with Actors, Wolverine and Hangfire; or one of its lines: job-start, job-idle, job-rate;
                          takes --no-peers, and --against with another build of WithActors; job-rate has Quartz too, and takes --sides
          --only backlog  a backlog in that application, and with Quartz; or one of its lines: backlog-waiting, backlog-drain,
                          backlog-callers; takes --seconds, --no-peers, --against and these:
          --backlog <n>   the number of jobs, timers or sagas, 1000 to 10000000 (default 100000)
          --warm-up <n>   the seconds before each window, 1 to 600 (default 20)
          --sides <list>  some of actors,hangfire,wolverine,quartz,actors-sqlite,actors-outbox
          --cases <list>  some of the limits concurrency,rate,hold, or of the overdue timers,sagas
          --only saga-locks  --waiters <n> sagas wait for one lock, 1 to 100000 (default 10000)
          --only overload what a silo finishes while it is offered four times its peak; takes --against and --work too
          --only saga-silos  what a command and a saga cost on one silo and on three; takes --against; needs redis-server
          --only many-entities  three silos with --records entities (default 10000000), and with 10000; needs redis-server
          --only growth   adds a second PostgreSQL server under load; takes --records too (default 1000000)
          --only busy-key drains a database under 16 writers of one key with --records receipts (default 2000000)
          --only rate-limits  the limiter beside RedisRateLimiting, and --records keys (default 1000000); needs redis-server
          --only requests commands, reads, sagas and batches over HTTP, with 1 and 64 callers, beside hand-written SQL
          --against <folder>  adds the built silo of another commit to the requests; can be repeated
          --only cold     starts each --against folder in turns: time to ready, and the rate at once and after six phases
          --work <list>   some of the requests: command,read,entity-saga,http-saga,batch-for-one,batch-for-many
          --no-peers      runs the lines about requests, locks, events or sagas with our side alone, to see where its time goes
          --lean-peer     gives AdoNet System.Text.Json and a sparse table too, which it does not ship with
          --peer-scripts <folder>  sets AdoNet up as its users do, with the scripts in src/AdoNet of a clone of dotnet/orleans
                          (default: leaner ones of ours)
          --node          starts the built silo instead, five times, and then test hosts beside Orleans' test cluster
          --cluster       one silo against three instead, over Redis and PostgreSQL; needs redis-server too
          --steady <n>    three silos under full load for n minutes, 1 to 600, instead; needs redis-server too
        """;

    internal TimeSpan Length { get; private init; } = TimeSpan.FromSeconds(4);

    internal bool Postgres => Only is null or "postgres" or "hot";

    internal bool Sqlite => Only is null or "sqlite" or "hot";

    internal LockWork Locks => Only switch
    {
        "locks" => LockWork.All,
        "lock-pairs" => LockWork.Pairs,
        "lock-handoffs" => LockWork.HandOffs,
        "lock-renewals" => LockWork.Renewals,
        "lock-security" => LockWork.Security,
        _ => LockWork.None,
    };

    internal bool Events => Only is "events";

    internal bool Cold => Only is "cold";

    internal bool JobStart => Only is "jobs" or "job-start";

    internal bool JobIdle => Only is "jobs" or "job-idle";

    internal bool JobRate => Only is "jobs" or "job-rate";

    internal bool BacklogWaiting => Only is "backlog" or "backlog-waiting";

    internal bool BacklogDrain => Only is "backlog" or "backlog-drain";

    internal bool BacklogCallers => Only is "backlog" or "backlog-callers";

    internal bool HasBacklog => BacklogWaiting || BacklogDrain || BacklogCallers;

    internal BacklogOptions Backlog { get; private init; } = new();

    /// <summary>The sides of the rate of jobs, and of backlogs.</summary>
    internal IEnumerable<string> JobSides => Backlog.Sides.Where(side => Peers || side.StartsWith("Actors", StringComparison.Ordinal));

    internal bool Timers => Only is "timers";

    internal bool Webhooks => Only is "webhooks";

    internal bool Pages => Only is "pages";

    internal bool Growth => Only is "growth";

    internal bool BusyKey => Only is "busy-key";

    internal bool Queries => Only is "queries";

    internal bool Reads => Only is "reads";

    internal bool Memory => Only is "memory";

    internal bool ManyEntities => Only is "many-entities";

    internal bool RateLimits => Only is "rate-limits";

    internal bool Overload => Only is "overload";

    internal bool Backup => Only is "backup";

    internal bool Scale => Only is "scale";

    internal bool Requests => Only is "requests";

    /// <summary>The folders of other builds of the silo.</summary>
    internal IReadOnlyList<string> Against { get; private init; } = [];

    internal IReadOnlyList<RequestWork> Work { get; private init; } = Enum.GetValues<RequestWork>();

    /// <summary>The size of the large store; null for the default of the scenario.</summary>
    internal int? Records { get; private init; }

    internal bool SagaSteps => Only is "sagas" or "saga-steps";

    internal bool SagaWaits => Only is "sagas" or "saga-waits";

    internal bool SagaLocks => Only is "saga-locks";

    internal bool SagaSilos => Only is "saga-silos";

    /// <summary>The number of sagas that wait for one lock.</summary>
    internal int Waiters { get; private init; } = 10_000;

    /// <summary>Whether the lines about locks, events and sagas have the other services beside ours.</summary>
    internal bool Peers { get; private init; } = true;

    internal bool Writes => Only is not "hot";

    internal bool Hot => Only is null or "hot";

    internal AdoNetPeer AdoNet { get; private init; } = new(Lean: false, Scripts: null);

    internal bool Node { get; private init; }

    internal bool Cluster { get; private init; }

    /// <summary>How long three silos are put under full load instead of anything else; zero if not.</summary>
    internal TimeSpan Steady { get; private init; }

    private string? Only { get; init; }

    /// <summary>Reads the arguments; null if they are not understood.</summary>
    internal static BenchOptions? Parse(ReadOnlySpan<string> arguments) => arguments switch
    {
        [] => new BenchOptions(),
        ["--no-peers", .. var rest] => Parse(rest) is { } options ? options with { Peers = false } : null,
        ["--lean-peer", .. var rest] => Parse(rest) is { } options ? options with { AdoNet = options.AdoNet with { Lean = true } } : null,
        ["--peer-scripts", var folder, .. var rest] => Parse(rest) is { } options ? options with { AdoNet = options.AdoNet with { Scripts = folder } } : null,
        ["--node", .. var rest] => Parse(rest) is { } options ? options with { Node = true } : null,
        ["--cluster", .. var rest] => Parse(rest) is { } options ? options with { Cluster = true } : null,
        ["--steady", var text, .. var rest] when double.TryParse(text, CultureInfo.InvariantCulture, out var minutes) && minutes is >= 1 and <= 600
            => Parse(rest) is { } options ? options with { Steady = TimeSpan.FromMinutes(minutes) } : null,
        ["--only", "postgres" or "sqlite" or "hot" or "locks" or "lock-pairs" or "lock-handoffs" or "lock-renewals" or "lock-security" or "events"
            or "webhooks" or "sagas" or "saga-steps" or "saga-waits", .. var rest] => Parse(rest) is { } options ? options with { Only = arguments[1] } : null,
        ["--only", "pages" or "queries" or "timers" or "memory" or "backup" or "scale" or "reads", .. var rest]
            => Parse(rest) is { } options ? options with { Only = arguments[1] } : null,
        ["--records", var text, .. var rest]
            when int.TryParse(text, CultureInfo.InvariantCulture, out var records) && records is >= 60_000 and <= 30_000_000
            => Parse(rest) is { } options ? options with { Records = records } : null,
        ["--waiters", var text, .. var rest]
            when int.TryParse(text, CultureInfo.InvariantCulture, out var waiters) && waiters is >= 1 and <= 100_000
            => Parse(rest) is { } options ? options with { Waiters = waiters } : null,
        ["--only", "growth" or "busy-key" or "saga-locks" or "saga-silos", .. var rest]
            => Parse(rest) is { } options ? options with { Only = arguments[1] } : null,
        ["--only", "jobs" or "job-start" or "job-idle" or "job-rate", .. var rest]
            => Parse(rest) is { } options ? options with { Only = arguments[1] } : null,
        ["--only", "backlog" or "backlog-waiting" or "backlog-drain" or "backlog-callers", .. var rest]
            => Parse(rest) is { } options ? options with { Only = arguments[1] } : null,
        ["--backlog", var text, .. var rest]
            when int.TryParse(text, CultureInfo.InvariantCulture, out var size) && size is >= 1000 and <= 10_000_000
            => Parse(rest)?.WithBacklog(backlog => backlog with { Size = size }),
        ["--warm-up", var text, .. var rest]
            when int.TryParse(text, CultureInfo.InvariantCulture, out var warmUp) && warmUp is >= 1 and <= 600
            => Parse(rest)?.WithBacklog(backlog => backlog with { WarmUp = TimeSpan.FromSeconds(warmUp) }),
        ["--sides", var list, .. var rest] when BacklogOptions.Choose(list, BacklogOptions.AllSides) is { } sides
            => Parse(rest)?.WithBacklog(backlog => backlog with { Sides = sides }),
        ["--cases", var list, .. var rest]
            when BacklogOptions.Choose(list, [.. BacklogOptions.Limits, .. BacklogOptions.DueWork]) is { } cases
            => Parse(rest)?.WithBacklog(backlog => backlog with { Cases = cases }),
        ["--only", "overload" or "cold" or "many-entities", .. var rest]
            => Parse(rest) is { } options ? options with { Only = arguments[1] } : null,
        ["--only", "rate-limits", .. var rest] => Parse(rest) is { } options ? options with { Only = "rate-limits" } : null,
        ["--only", "requests", .. var rest] => Parse(rest) is { } options ? options with { Only = "requests" } : null,
        ["--against", var folder, .. var rest]
            => Parse(rest) is { } options ? options with { Against = [folder, .. options.Against] } : null,
        ["--work", var list, .. var rest] when ReadWork(list) is { } work
            => Parse(rest) is { } options ? options with { Work = work } : null,
        ["--seconds", var text, .. var rest] when double.TryParse(text, CultureInfo.InvariantCulture, out var seconds) && seconds is >= 1 and <= 600
            => Parse(rest) is { } options ? options with { Length = TimeSpan.FromSeconds(seconds) } : null,
        _ => null,
    };

    private BenchOptions WithBacklog(Func<BacklogOptions, BacklogOptions> change) => this with { Backlog = change(Backlog) };

    private static RequestWork[]? ReadWork(string list)
    {
        var names = list.Split(',');
        var work = Array.FindAll(Enum.GetValues<RequestWork>(), one => names.Contains(WireNames.Of(one)));
        return work.Length == names.Length ? work : null;
    }
}
