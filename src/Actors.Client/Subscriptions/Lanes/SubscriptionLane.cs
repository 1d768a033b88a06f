using System.Threading.Channels;
using Actors.Feed;
using Actors.Leaders.Partitions;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>Carries out the actions of a <see cref="LaneMachine"/> while this process owns its lane.</summary>
internal sealed partial class SubscriptionLane(
    SubscriberSettings settings, PartitionContext owned, IDeliveryTarget target, ActorsClient actors, TimeProvider time, ILogger logger)
{
    private const int PageSize = 1000;
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private static readonly LaneLimits Limits = new();

    private readonly LaneMachine _machine = new(settings, owned.Partition, owned.Term, Limits);
    private readonly DeliveryRunner _deliveries = new(settings, owned, target, time, logger);
    private readonly long _started = time.GetTimestamp();

    /// <summary>The inputs of the machine. Only the loop runs them, so the machine needs no lock.</summary>
    private readonly Channel<Action> _inputs = Channel.CreateUnbounded<Action>(new UnboundedChannelOptions { SingleReader = true });

    private readonly HashSet<Task> _running = [];
    private Task<IDisposable?>? _permit;

    private TimeSpan Now => time.GetElapsedTime(_started);

    /// <summary>Runs until the lane moves to another process.</summary>
    /// <param name="superseded">Called when the subscription was deleted, or has a configuration that this process does not serve.</param>
    /// <param name="stopping">Finishes the deliveries in flight, saves the progress and ends.</param>
    /// <exception cref="ActorsException">The lane has seen a higher term. This process must join the group again.</exception>
    internal async Task RunAsync(Action superseded, CancellationToken stopping)
    {
        using var ended = new CancellationTokenSource();
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(owned.Lost, settings.Shutdown?.Signalled ?? default);
        using var grace = stopping.Register(BeginGrace);
        try
        {
            await DriveAsync(superseded, stopping, abandoned.Token, ended.Token).ConfigureAwait(false);
        }
        catch (ActorsException exception) when (exception.Code == ActorsErrorCode.NotFound)
        {
            superseded();
        }
        catch (Exception exception) when (exception is ActorsException or OperationCanceledException && IsOver(stopping))
        {
            LogNotSaved(exception, settings.Name, owned.Partition);
        }
        finally
        {
            BeginGrace();
            await ended.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_permit is { IsCompletedSuccessfully: true }) TakePermit()?.Dispose();
        }

        void BeginGrace()
        {
            if (settings.Shutdown is not { HasBegun: true }) abandoned.CancelAfter(settings.Grace);
        }
    }

    private bool IsOver(CancellationToken stopping)
    {
        if (settings.Shutdown is { HasBegun: true }) return true;
        return stopping.IsCancellationRequested || owned.Lost.IsCancellationRequested;
    }

    private async Task DriveAsync(Action superseded, CancellationToken stopping, CancellationToken abandoned, CancellationToken ended)
    {
        using var timer = time.CreateTimer(_ => Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        using var stop = stopping.Register(Wake);
        using var share = new LaneShare(Limits.WindowLengthMax);
        while (true)
        {
            while (_inputs.Reader.TryRead(out var input)) input();
            if (IsOver(stopping)) _machine.Stop();

            _machine.LengthMax = share.Length;
            var hasPermit = _permit is { IsCompletedSuccessfully: true };
            var now = Now;
            switch (_machine.Next(now, hasPermit))
            {
                case LaneAction.Sync sync:
                    await SyncAsync(sync, stopping).ConfigureAwait(false);
                    if (_machine.IsSuperseded) superseded();
                    break;
                case LaneAction.Read read:
                    Track(ReadAsync(read, share, ended), page => _machine.Received(read, page, Now));
                    break;
                case LaneAction.Deliver delivery:
                    var delivering = _deliveries.RunAsync(delivery with { Epoch = _machine.Epoch }, TakePermit(), abandoned);
                    Track(delivering, outcome => Complete(delivery, outcome));
                    break;
                case LaneAction.Wait { NeedsPermit: true } when _permit is null:
                    _permit = target.EnterAsync(ended);
                    if (!_permit.IsCompletedSuccessfully) Track(_permit, static _ => { });
                    break;
                case LaneAction.Wait wait:
                    if (hasPermit) TakePermit()?.Dispose();
                    timer.Change(TimeSpan.FromMilliseconds(Math.Ceiling((wait.Until - now).TotalMilliseconds)), Timeout.InfiniteTimeSpan);
                    await _inputs.Reader.WaitToReadAsync(CancellationToken.None).ConfigureAwait(false);
                    break;
                default:
                    return;
            }
        }
    }

    private void Wake() => _inputs.Writer.TryWrite(static () => { });

    private IDisposable? TakePermit()
    {
        var permit = _permit!.GetAwaiter().GetResult();
        _permit = null;
        return permit;
    }

    /// <summary>Passes the result of a task to the loop. If the task fails, so does the loop.</summary>
    private void Track<T>(Task<T> task, Action<T> apply)
    {
        _running.Add(task);
        task.ConfigureAwait(false).GetAwaiter().OnCompleted(() => _inputs.Writer.TryWrite(() =>
        {
            _running.Remove(task);
            apply(task.GetAwaiter().GetResult());
        }));
    }

    private void Complete(LaneAction.Deliver delivery, DeliveryOutcome outcome)
    {
        var failure = _machine.Completed(delivery, outcome, Now);
        _deliveries.Record(delivery, outcome, failure, _machine.UtcAt(Now));
    }

    private async Task SyncAsync(LaneAction.Sync sync, CancellationToken stopping)
    {
        var isFinal = IsOver(stopping);

        // A save is awaited also while the lane stops. If it arrived late, the final one would not count.
        var cancellationToken = sync.Report.Position is null ? stopping : owned.Lost;
        try
        {
            var progress = await actors.Subscriptions.SyncAsync(settings.Name, sync.Report, cancellationToken).ConfigureAwait(false);
            _machine.Synced(sync, progress, Now);
        }
        catch (OperationCanceledException) when (!isFinal && IsOver(stopping))
        {
            _machine.Stop();
        }
        catch (ActorsException exception)
            when (!isFinal && exception.Code is not (ActorsErrorCode.StaleFencingToken or ActorsErrorCode.NotFound))
        {
            LogInterrupted(exception, settings.Name, owned.Partition);
            await Task.Delay(RetryPause, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<FeedBatch> ReadAsync(LaneAction.Read read, LaneShare share, CancellationToken ended)
    {
        var request = new ReadFeed
        {
            After = read.After,
            Kind = read.Events.Kind,
            Prefix = read.Events.Prefix,
            Types = read.Events.Types,
            Lane = new FeedLane(owned.Partition, SubscriptionRules.Lanes),
            Limit = PageSize,
            Wait = read.WaitMax,
            PassesLostEvents = true,
            Until = read.Backlog?.Until,
        };
        while (true)
        {
            try
            {
                return LaneShare.Trim(await actors.Events.ReadAsync(request, ended).ConfigureAwait(false), share.Length);
            }
            catch (ActorsException exception)
            {
                LogInterrupted(exception, settings.Name, owned.Partition);
                await Task.Delay(RetryPause, time, ended).ConfigureAwait(false);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Subscription '{Subscription}', lane {Lane}: interrupted. Retrying.")]
    private partial void LogInterrupted(Exception exception, string subscription, int lane);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Subscription '{Subscription}', lane {Lane}: the last position could not be saved. Some events will arrive again.")]
    private partial void LogNotSaved(Exception exception, string subscription, int lane);
}
