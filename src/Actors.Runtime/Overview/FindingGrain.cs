using Actors.Cluster;
using Actors.Hosting;
using Actors.Records;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;

namespace Actors.Overview;

/// <summary>
/// Runs on the silo that received the call, and asks the databases from there. So an outage shows at once, and needs no other silo. All
/// other readings are shared by <see cref="OverviewGrain"/>.
/// </summary>
[Reentrant, StatelessWorker(1), GrainType(GrainTypes.Findings)]
internal sealed partial class FindingGrain(IGrainFactory grains, TimeProvider time, ILogger<FindingGrain> logger)
    : WorkerGrain, IFindingGrain
{
    private const string SeeLogs = "Their problems are not shown. If this lasts, see the logs of the silos.";

    private static readonly TimeSpan PartTimeout = TimeSpan.FromSeconds(7);
    private static readonly ClusterPart[] SharedParts = [ClusterPart.Work, ClusterPart.Schedules, ClusterPart.Outboxes];

    /// <summary>The last fault of each part. Callers ask every few seconds, and must not fill the log.</summary>
    private readonly Dictionary<ClusterPart, string> _logged = [];

    public async Task<FindingReport> CheckAsync(CancellationToken cancellationToken)
    {
        var checkedAt = time.GetUtcNow();
        var hasOutage = false;
        var store = await TryAsync(ClusterPart.Store, JudgeStoreAsync, cancellationToken);

        // Without the store, a shared reading would be old, or would fail only after a long wait.
        if (hasOutage || !store.IsChecked)
        {
            const string cause = "Sagas, jobs and all other work were not checked";
            var rest = new Finding(FindingCode.NotChecked, StoreFindings.Subject, cause, "They are checked again when the store answers.");
            ClusterPart[] unknown = store.IsChecked ? SharedParts : [ClusterPart.Store, .. SharedParts];
            return Report(checkedAt, [.. store.Findings, rest], unknown);
        }

        var others = await Task.WhenAll(SharedParts.Select(part => TryAsync(part, () => JudgeAsync(part), cancellationToken)));
        var failed = others.Where(result => !result.IsChecked).Select(result => result.Part);
        return Report(checkedAt, [.. store.Findings, .. others.SelectMany(result => result.Findings)], failed);

        async Task<IReadOnlyList<Finding>> JudgeStoreAsync()
        {
            var described = await grains.GetGrain<IStoreGrain>("0").DescribeAsync(cancellationToken);
            hasOutage = StoreFindings.HasOutage(described);
            return [.. StoreFindings.Of(described), .. SetupFindings.Of(described)];
        }

        async Task<IReadOnlyList<Finding>> JudgeAsync(ClusterPart part)
            => await grains.GetGrain<IOverviewGrain>("0").JudgeAsync(part, cancellationToken);
    }

    private static FindingReport Report(DateTimeOffset checkedAt, IEnumerable<Finding> findings, IEnumerable<ClusterPart> unknown)
        => new(checkedAt, [.. findings.OrderBy(finding => finding.Code)], [.. unknown]);

    private static Finding NotChecked(ClusterPart part) => part switch
    {
        ClusterPart.Store => new(FindingCode.NotChecked, StoreFindings.Subject, "The store was not checked", "Check its databases."),
        ClusterPart.Schedules => new(FindingCode.NotChecked, new(SubjectKind.Schedule), "The schedules were not checked", SeeLogs),
        ClusterPart.Outboxes
            => new(FindingCode.OutboxesNotChecked, new(SubjectKind.Outbox), "The outboxes of applications were not checked", SeeLogs),
        _ => new(FindingCode.NotChecked, StoreFindings.Subject, "Sagas, jobs, roles and subscriptions were not checked", SeeLogs),
    };

    /// <summary>Other exceptions can quote stored data, so only the log has their messages.</summary>
    private static string Explain(Exception exception) => exception switch
    {
        TimeoutException => $"There was no answer within {Amounts.Of(PartTimeout)}.",
        RecordFaultException => exception.Message,
        _ => FailureText.WithoutMessage(exception),
    };

    private async Task<Result> TryAsync(ClusterPart part, Func<Task<IReadOnlyList<Finding>>> judge, CancellationToken cancellationToken)
    {
        try
        {
            // Real time, because a test that moves the application's clock must not end the wait.
            var findings = await judge().WaitAsync(PartTimeout, TimeProvider.System, cancellationToken);
            _logged.Remove(part);
            return new Result(part, findings, IsChecked: true);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            var fault = Explain(exception);
            if (_logged.GetValueOrDefault(part) != fault) LogUnchecked(logger, exception, part);
            _logged[part] = fault;
            return new Result(part, [NotChecked(part) with { Detail = fault }], IsChecked: false);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not check the health of a part of the cluster: {Part}.")]
    private static partial void LogUnchecked(ILogger logger, Exception exception, ClusterPart part);

    private sealed record Result(ClusterPart Part, IReadOnlyList<Finding> Findings, bool IsChecked);
}
