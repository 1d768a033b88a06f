using System.Diagnostics;
using Actors.Hosting;
using Actors.Records;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Orleans.Serialization;

namespace Actors.Calls;

/// <summary>
/// Calls grains and retries within one deadline, so that callers see latency instead of errors when an activation is replaced or a silo dies.
/// </summary>
/// <param name="grains">An Orleans cluster client, or a silo's grain factory.</param>
/// <param name="options">The timeouts.</param>
/// <param name="time">The clock of timeouts and of delays between attempts.</param>
public sealed partial class GrainCalls(IGrainFactory grains, IOptions<ActorsClientOptions> options, TimeProvider time)
{
    private const int TimeoutsBeforeBackoff = 4;
    private const int AttemptTimeoutsAfterWait = 3;
    private const int AttemptTimeoutsWhenLate = 4;

    private const string OtherVersion = "A silo lacks Actors, or has a version of it that is incompatible with this process. "
        + "Use the same version of its packages in all. In an upgrade, update the silos first.";

    private static readonly Backoff Retries = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(300));

    private readonly ActorsClientOptions _options = (options ?? throw new ArgumentNullException(nameof(options))).Value;

    private enum CallKind
    {
        Once,
        Repeatable,
        Read,
        List,
        Method,
    }

    /// <summary>Whether a debugger is attached to this process. An unanswered call then has no time limit.</summary>
    internal Func<bool> IsDebugged { get; init; } = static () => Debugger.IsAttached;

    /// <summary>The factory of the grains. Test hosts have another one after each restart.</summary>
    internal Func<IGrainFactory> Grains { get; init; } = () => grains;

    /// <summary>Tells whether the silo or the client of the process runs. Null if no host controls it.</summary>
    internal Func<OrleansLifetime?> Lifetime { get; set; } = static () => null;

    /// <summary>
    /// Is cancelled when the application begins to stop. A web server then waits for its requests, also for endless ones.
    /// </summary>
    internal CancellationToken Stopping { get; set; }

    /// <summary>The stop of this process. It is null for a client that outlives its host.</summary>
    internal HostShutdown? Shutdown { get; set; }

    /// <summary>Gets failed attempts, and the exceptions of the application's code that the client runs in the background.</summary>
    internal ILogger Logger { get; set; } = NullLogger.Instance;

    /// <summary>Null in a silo, where Orleans ends the calls to a dead silo itself.</summary>
    internal SiloLosses? Losses { get; set; }

    /// <summary>Limits the new work of this process.</summary>
    internal Admission Admission { get; init; } = new(options.Value, TimeProvider.System);

    /// <summary>The <see cref="Clocks.Real"/> clock.</summary>
    internal TimeProvider RealTime { get; set; } = TimeProvider.System;

    internal TimeSpan AttemptTimeout => _options.AttemptTimeout;

    internal TimeSpan SessionTtl => _options.SessionTtl;

    internal ActorsClientOptions Options => _options;

    /// <summary>Returns the grain that owns the record of this kind and key.</summary>
    public TGrain Grain<TGrain>(string kind, string key)
        where TGrain : IAddressable
        => Grains().GetRecordGrain<TGrain>(kind, key);

    /// <summary>
    /// Sends a command. An attempt that certainly changed nothing is always retried. An attempt with an unknown outcome is retried only if
    /// the call is <paramref name="repeatable"/>. If a user's transaction holds the row, or the service is overloaded, only a call with a
    /// <paramref name="wait"/> is retried, or one of which an earlier attempt may have succeeded.
    /// </summary>
    /// <param name="call">The call; it may run several times.</param>
    /// <param name="repeatable">Whether the call can be repeated safely: it has a request id, or is idempotent.</param>
    /// <param name="cancellationToken">Cancels the call. A request that was sent may still be carried out.</param>
    /// <param name="wait">How much longer than <see cref="ActorsClientOptions.CallTimeout"/> the call may take because it waits.</param>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.OutcomeUnknown"/>, <see cref="ActorsErrorCode.Unavailable"/>, <see cref="ActorsErrorCode.Overloaded"/> or
    /// <see cref="ActorsErrorCode.RowHeld"/>.
    /// </exception>
    public Task<T> InvokeAsync<T>(
        Func<CancellationToken, Task<T>> call, bool repeatable, CancellationToken cancellationToken, TimeSpan wait = default)
        => CallAsync(call, repeatable ? CallKind.Repeatable : CallKind.Once, wait, cancellationToken);

    /// <summary>Sends a repeatable command. Also returns when the answered attempt was sent, from which a holder counts.</summary>
    internal Task<(T Reply, long Sent)> InvokeTimedAsync<T>(
        Func<CancellationToken, Task<T>> call, TimeProvider holderClock, CancellationToken cancellationToken)
        => InvokeAsync(
            async attempt =>
            {
                var sent = holderClock.GetTimestamp();
                return (await call(attempt).ConfigureAwait(false), sent);
            },
            repeatable: true,
            cancellationToken);

    /// <summary>Reads something. Every attempt can be retried, and a failure never leaves an unknown outcome.</summary>
    /// <param name="call">The call; it may run several times.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <param name="wait">How much longer than <see cref="ActorsClientOptions.CallTimeout"/> the call may take because it waits for a change.</param>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.Unavailable"/>, <see cref="ActorsErrorCode.Overloaded"/> or <see cref="ActorsErrorCode.RowHeld"/>.
    /// </exception>
    public Task<T> ReadAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken, TimeSpan wait = default)
        => CallAsync(call, CallKind.Read, wait, cancellationToken);

    /// <summary>
    /// Reads a list or a count. An attempt may take the whole <see cref="ActorsClientOptions.CallTimeout"/>: the database finishes a query
    /// even if no caller waits for the result, so an early retry would only double its work.
    /// </summary>
    /// <param name="call">The call; it may run several times.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ActorsException">
    /// The request was refused; or <see cref="ActorsErrorCode.Unavailable"/> or <see cref="ActorsErrorCode.Overloaded"/>.
    /// </exception>
    public async Task<Page<T>> ListAsync<T>(Func<CancellationToken, Task<Page<T>>> call, CancellationToken cancellationToken)
    {
        var page = await CallAsync(call, CallKind.List, TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
        return page.Refusal is { } refusal ? throw new ActorsException(refusal) : page;
    }

    /// <inheritdoc cref="ListAsync"/>
    public async Task<long> CountAsync(Func<CancellationToken, Task<ItemCount>> call, CancellationToken cancellationToken)
    {
        var count = await CallAsync(call, CallKind.List, TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
        return count.Refusal is { } refusal ? throw new ActorsException(refusal) : count.Count;
    }

    /// <summary>Returns how long the next poll of a wait may take: the time left, from zero to a maximum.</summary>
    internal static TimeSpan NextSlice(TimeSpan left, TimeSpan max) => TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, max.Ticks));

    /// <summary>Calls a repeatable method of the application's. Only it knows how long it takes, so Orleans limits each attempt.</summary>
    internal Task<T> InvokeMethodAsync<T>(
        Func<CancellationToken, Task<T>> call, TimeSpan responseTimeout, CancellationToken cancellationToken)
        => CallAsync(call, CallKind.Method, responseTimeout, cancellationToken);

    private async Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> call, CallKind kind, TimeSpan wait, CancellationToken cancellationToken)
    {
        // The application can call its grains in the middle of the silo's start.
        var lifetime = Lifetime();
        var needsStart = lifetime is { IsRunning: false } && kind != CallKind.Method;
        if (needsStart) await lifetime!.EnterAsync(_options.CallTimeout, cancellationToken).ConfigureAwait(false);
        var waits = wait > TimeSpan.Zero;
        var started = time.GetTimestamp();
        var timeout = _options.CallTimeout + wait - Admission.Waited;
        var unanswered = false;
        var timeouts = 0;
        Exception? last = null;
        for (var attempt = 0; ; attempt++)
        {
            var loss = kind == CallKind.Once ? default : Losses?.Next ?? default;
            try
            {
                var limits = new AttemptLimits(AttemptLimit(kind, wait, timeouts), Remaining(), loss);

                // Nearly every call succeeds at the first attempt, which therefore does not pay for a token of its own. But one that waits
                // must not go on without its caller.
                return await AttemptAsync(call, isCancelledAtEnd: attempt > 0 || waits, limits, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception exception) when (IsUnknown(exception) || CallFaults.NothingHappened(exception) || CallFaults.NotNow(exception))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var elapsed = time.GetElapsedTime(started).TotalSeconds;
                LogAttempt(Logger, attempt + 1, elapsed, exception.Message);

                // A timeout says less than what an earlier attempt has met.
                if (last is null || exception is not TimeoutException) last = exception;
                if (exception is TimeoutException) timeouts++;
                if (exception is SiloUnavailableException)
                {
                    timeouts = 0;
                    Admission.NoteFailover();
                }

                // A poll has its own response timeout, which Orleans does not extend for a debugger.
                var isPoll = waits && kind != CallKind.Method;
                var isHeldByDebugger = isPoll && exception is TimeoutException && IsDebugged();
                if (isHeldByDebugger) started = time.GetTimestamp();
                unanswered |= IsUnknown(exception);
                var retries = MayRetry(exception);

                // An attempt that has waited needs no further delay. A method of the application's can throw a timeout at once.
                var hasWaited = loss.IsCancellationRequested || (exception is TimeoutException && kind != CallKind.Method);
                var delay = RetryDelay(hasWaited ? 0 : attempt);
                if (!retries || Remaining() <= delay || lifetime is { HasStopped: true })
                {
                    // Without time left the outcome counts as unknown: an earlier call of the same request, such as a poll of a lock's queue, may
                    // still take effect.
                    var unknown = (unanswered || retries) && kind is not (CallKind.Read or CallKind.List);
                    var refusal = kind == CallKind.Method ? CallFaults.ExplainMethod(last) : CallFaults.Explain(last, unknown);
                    throw new ActorsException(refusal, last);
                }

                await Task.Delay(delay, time, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception exception) when (exception is TypeLoadException or SerializerException && kind != CallKind.Method)
            {
                // One side does not know the method or a type of the other. The request may have been carried out, and only its reply is unknown.
                var code = kind is CallKind.Once or CallKind.Repeatable ? ActorsErrorCode.OutcomeUnknown : ActorsErrorCode.Unavailable;
                throw new ActorsException(new Refusal(code, OtherVersion), exception);
            }
        }

        bool IsUnknown(Exception exception)
            => kind == CallKind.Method ? CallFaults.InterruptsMethod(exception) : CallFaults.OutcomeIsUnknown(exception);

        bool MayRetry(Exception exception)
        {
            if (CallFaults.NothingHappened(exception)) return true;
            if (CallFaults.NotNow(exception)) return waits || unanswered;
            return kind != CallKind.Once;
        }

        TimeSpan Remaining()
        {
            var remaining = timeout - time.GetElapsedTime(started);
            return remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero;
        }
    }

    private async Task<T> AttemptAsync<T>(
        Func<CancellationToken, Task<T>> call, bool isCancelledAtEnd, AttemptLimits limits, CancellationToken cancellationToken)
    {
        using var ended = isCancelledAtEnd ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken) : null;
        var answer = call(ended?.Token ?? cancellationToken);
        try
        {
            return await AwaitAnswerAsync(answer, limits, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException) when (!answer.IsFaulted && IsDebugged())
        {
            // The answer waits at a breakpoint. Another attempt would stop there too.
            return await answer.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch when (ended is not null)
        {
            await ended.CancelAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <exception cref="TimeoutException">The call should be sent again, or has no time left.</exception>
    private async Task<T> AwaitAnswerAsync<T>(Task<T> answer, AttemptLimits limits, CancellationToken cancellationToken)
    {
        var (limit, remaining, loss) = limits;
        try
        {
            return await answer.WaitUnlessLostAsync(Min(limit, remaining), time, loss, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException) when (!answer.IsFaulted && Admission.ExpectsLateAnswer)
        {
            // A repeat would join the queue that delays the answer, and the answer would be thrown away.
            var longer = Min(_options.AttemptTimeout * AttemptTimeoutsWhenLate, remaining);
            if (longer <= limit) throw;
            return await answer.WaitUnlessLostAsync(longer - limit, time, loss, cancellationToken).ConfigureAwait(false);
        }

        static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
    }

    // A request can be lost without a word, and Orleans' response timeout can be longer than the whole call. So repeatable requests are
    // sent again much earlier. The first limits are equal. Later ones double, to spare silos that are slow because they are busy.
    private TimeSpan AttemptLimit(CallKind kind, TimeSpan wait, int timeouts)
    {
        if (kind is CallKind.Once or CallKind.List or CallKind.Method) return TimeSpan.MaxValue;
        var limit = new Backoff(_options.AttemptTimeout, TimeSpan.MaxValue).After(Math.Min(timeouts - TimeoutsBeforeBackoff, 20) + 1);
        return wait > TimeSpan.Zero ? wait + (limit * AttemptTimeoutsAfterWait) : limit;
    }

    private static TimeSpan RetryDelay(int attempt) => Retries.After(attempt + 1, Random.Shared.NextDouble());

    [LoggerMessage(Level = LogLevel.Debug, Message = "Attempt {Attempt} of a call has failed {Seconds:0.000} s after its start: {Fault}")]
    private static partial void LogAttempt(ILogger logger, int attempt, double seconds, string fault);

    /// <summary>What ends an attempt without an answer.</summary>
    /// <param name="Limit">Its own time.</param>
    /// <param name="Remaining">The time that the whole call has left.</param>
    /// <param name="Loss">Is cancelled when a silo is lost after the attempt was sent.</param>
    private readonly record struct AttemptLimits(TimeSpan Limit, TimeSpan Remaining, CancellationToken Loss);
}
