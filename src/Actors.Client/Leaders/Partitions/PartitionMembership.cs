using System.Collections.Immutable;
using Actors.Telemetry;

namespace Actors.Leaders.Partitions;

/// <summary>
/// The membership of this process in a partition group. It sends heartbeats, starts and stops the work on partitions, and joins again
/// after a loss. Dispose it to stop all work, wait for its end, and leave.
/// </summary>
public sealed class PartitionMembership : IAsyncDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly Func<CancellationToken, Task<JoinedGroup>> _join;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _leaving = new();
    private volatile JoinedGroup _stay;
    private int _disposed;

    internal PartitionMembership(
        string group, string member, JoinedGroup stay, Func<CancellationToken, Task<JoinedGroup>> join, TimeProvider time)
    {
        (Group, Member, _stay, _join, _time) = (group, member, stay, join, time);
        Completion = RunAsync(_leaving.Token);
    }

    /// <summary>The name of the group.</summary>
    public string Group { get; }

    /// <summary>The member id.</summary>
    public string Member { get; }

    /// <summary>The partitions that this process works on, without those that it is about to stop.</summary>
    public ImmutableArray<PartitionTerm> Owned => _stay.Owned;

    /// <summary>
    /// Completes when the member has left. Fails with the exception of a partition's work, after all other work has stopped and the
    /// member has left, or with an <see cref="ActorsException"/> if the group refused to let the member join again after a loss.
    /// </summary>
    public Task Completion { get; }

    /// <summary>Stops all work, waits for its end, and leaves. Can be called repeatedly.</summary>
    /// <exception cref="ActorsException">The membership failed earlier; see <see cref="Completion"/>.</exception>
    public async Task LeaveAsync()
    {
        if (Volatile.Read(ref _disposed) == 0) await _leaving.CancelAsync().ConfigureAwait(false);
        await Completion.ConfigureAwait(false);
    }

    /// <summary>Like <see cref="LeaveAsync"/>, but does not throw; failures are in <see cref="Completion"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await _leaving.CancelAsync().ConfigureAwait(false);
        await Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _leaving.Dispose();
    }

    private async Task RunAsync(CancellationToken leaving)
    {
        Traces.Leave();
        while (true)
        {
            await _stay.RunAsync(leaving).ConfigureAwait(false);
            if (await RejoinAsync(leaving).ConfigureAwait(false) is not { } stay) return;
            _stay = stay;
        }
    }

    /// <summary>Joins again after a loss, as soon as the service responds. Returns null if the caller leaves.</summary>
    private async Task<JoinedGroup?> RejoinAsync(CancellationToken leaving)
    {
        while (!leaving.IsCancellationRequested)
        {
            try
            {
                return await _join(leaving).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (leaving.IsCancellationRequested)
            {
                return null;
            }
            catch (ActorsException exception) when (exception.IsTransient || exception.Code == ActorsErrorCode.TooManyMembers)
            {
                await Task.Delay(RetryPause, _time, leaving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        return null;
    }
}
