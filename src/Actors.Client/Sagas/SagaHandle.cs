using System.Collections.Immutable;
using Actors.Calls;
using Actors.Contracts;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>Waits for one saga, describes it, and acts on it. Get it from <see cref="SagaClient"/>.</summary>
public sealed class SagaHandle
{
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(5);

    private readonly GrainCalls _calls;
    private readonly TimeProvider _time;
    private readonly Observers<SagaDescription> _observers;

    internal SagaHandle(GrainCalls calls, TimeProvider time, Observers<SagaDescription> observers, string definition, string id)
    {
        _calls = calls;
        _time = time;
        _observers = observers;
        Definition = definition;
        Id = id;
    }

    /// <summary>The definition's name.</summary>
    public string Definition { get; }

    /// <summary>The saga's id, unique within its definition.</summary>
    public string Id { get; }

    internal GrainCalls Calls => _calls;

    private ISagaGrain Grain => _calls.Grain<ISagaGrain>(SagaKeys.Kind(Definition), Id);

    /// <summary>Returns the saga.</summary>
    /// <exception cref="ActorsException">The saga or its definition does not exist.</exception>
    public async Task<SagaDescription> DescribeAsync(CancellationToken cancellationToken = default)
        => Accept(await _calls.ReadAsync(attempt => Grain.DescribeAsync(attempt), cancellationToken).ConfigureAwait(false)).Saga;

    /// <summary>
    /// Waits until the saga has ended. A stuck saga does not end until an operator acts on it.
    /// </summary>
    /// <returns>The completed saga. <see cref="SagaDescription.Result"/> has the replies of its steps.</returns>
    /// <exception cref="SagaFailedException">The saga was compensated or terminated.</exception>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.Deadlock"/>: the caller is a grain, and a step's call of that grain has timed out. The saga goes on.
    /// </exception>
    public async Task<SagaDescription> ResultAsync(CancellationToken cancellationToken = default)
    {
        var done = await AwaitEndOrDeadlockAsync(cancellationToken).ConfigureAwait(false);
        if (done.Deadlock is { } deadlock) throw new ActorsException(deadlock);

        var saga = done.Saga;
        return saga.Status == SagaStatus.Completed ? saga : throw new SagaFailedException(saga);
    }

    /// <summary>Returns the saga when it has ended, or after <paramref name="wait"/>.</summary>
    public async Task<SagaDescription> WaitAsync(TimeSpan wait, CancellationToken cancellationToken = default)
    {
        // This wait ends by itself, so it does not throw for a deadlock. The saga's error still explains it.
        var started = _time.GetTimestamp();
        while (true)
        {
            var slice = GrainCalls.NextSlice(wait - _time.GetElapsedTime(started), Slice);
            var saga = (await AwaitAsync(slice, cancellationToken).ConfigureAwait(false)).Saga;
            if (saga.IsFinal || slice == TimeSpan.Zero) return saga;
        }
    }

    /// <summary>
    /// Returns the saga now and after each change of its <see cref="SagaDescription.Version"/>. The last item is the saga that has ended.
    /// Waits for a saga that has not started. Versions never decrease, and changes in quick succession may be returned as one.
    /// </summary>
    /// <exception cref="ActorsException">
    /// The definition is unknown, the saga was <see cref="ActorsErrorCode.Purged"/>, a restore has lost what was returned
    /// (<see cref="ActorsErrorCode.VersionAhead"/> or <see cref="ActorsErrorCode.NotFound"/>), or the service does not respond.
    /// </exception>
    public IAsyncEnumerable<SagaDescription> ObserveAsync(CancellationToken cancellationToken = default)
        => Observer<SagaDescription>.ReadAllAsync(() => Observe(seenVersion: null), _calls.Stopping, cancellationToken)
            .OfType<SagaDescription>();

    /// <summary>Sends a signal to the step that waits for it, or will. Returns when the signal is durable. It can be repeated with the same payload.</summary>
    /// <param name="name">The name of the step.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="cancellationToken">Stops waiting. The signal may still arrive.</param>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.SagaActionConflict"/>: the saga has ended or compensates, or has received another
    /// payload.</exception>
    public async Task<SagaDescription> SignalAsync(string name, object payload, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(payload);
        var request = new SignalSaga(name, SagaJson.WriteSignal(payload));
        return (await SubmitAsync((grain, attempt) => grain.SignalAsync(request, attempt), cancellationToken).ConfigureAwait(false)).Saga;
    }

    /// <inheritdoc cref="SignalAsync(string, object, CancellationToken)" path="/summary|/exception"/>
    /// <typeparam name="TPayload">The payload.</typeparam>
    /// <param name="signal">The signal.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="cancellationToken">Stops waiting. The signal may still arrive.</param>
    public Task<SagaDescription> SignalAsync<TPayload>(
        SagaSignal<TPayload> signal, TPayload payload, CancellationToken cancellationToken = default)
        where TPayload : class
        => SignalAsync(SagaSignal<TPayload>.NameOf(signal), payload, cancellationToken);

    /// <summary>
    /// Sends a signal, and starts the saga in the same write if it does not exist yet. So a signal that is early is not refused, and the
    /// saga has it before its first step. It can be repeated with the same payload and input.
    /// </summary>
    /// <remarks>If the saga exists with another input, it takes the signal and keeps its input. Its history notes the difference.</remarks>
    /// <param name="name">The name of the signal.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="input">The saga's input. It must be the same in every start of the saga.</param>
    /// <param name="tags">Tags to find the saga by, if this call starts it.</param>
    /// <param name="cancellationToken">Stops waiting. The signal may still arrive.</param>
    /// <exception cref="ActorsException">The start or the signal was refused. Nothing was changed.</exception>
    public async Task<SagaDescription> SignalOrStartAsync(
        string name, object payload, object input, IEnumerable<string>? tags = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(payload);
        ArgumentNullException.ThrowIfNull(input);
        var signal = new SignalSaga(name, SagaJson.WriteSignal(payload));
        var start = new StartSaga { Input = RequestJson.Write(input), Tags = [.. tags ?? []] };
        var done = await SubmitAsync((grain, attempt) => grain.SignalOrStartAsync(signal, start, attempt), cancellationToken)
            .ConfigureAwait(false);
        return done.Saga;
    }

    /// <inheritdoc cref="SignalOrStartAsync(string, object, object, IEnumerable{string}, CancellationToken)" path="/summary|/exception"/>
    /// <typeparam name="TPayload">The payload.</typeparam>
    /// <param name="signal">The signal.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="input">The saga's input. It must be the same in every start of the saga.</param>
    /// <param name="tags">Tags to find the saga by, if this call starts it.</param>
    /// <param name="cancellationToken">Stops waiting. The signal may still arrive.</param>
    public Task<SagaDescription> SignalOrStartAsync<TPayload>(
        SagaSignal<TPayload> signal,
        TPayload payload,
        object input,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
        where TPayload : class
        => SignalOrStartAsync(SagaSignal<TPayload>.NameOf(signal), payload, input, tags, cancellationToken);

    /// <summary>
    /// Cancels the saga and undoes its steps. Possible before the pivot. Returns when the cancellation is durable, before the steps are
    /// undone.
    /// </summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.SagaNotCancellable"/>: the saga has reached its pivot or has
    /// ended.</exception>
    public Task<SagaDescription> CancelAsync(string? reason = null, CancellationToken cancellationToken = default)
        => ActAsync(NewAction(SagaVerb.Cancel, reason), cancellationToken);

    /// <summary>Retries the step now that the saga is stuck at, or that it would retry later.</summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.SagaActionConflict"/>: the saga is not stuck and does not wait for an attempt.</exception>
    public Task<SagaDescription> RetryAsync(string? reason = null, CancellationToken cancellationToken = default)
        => ActAsync(NewAction(SagaVerb.Retry, reason), cancellationToken);

    /// <summary>Ends the saga without doing or undoing anything more.</summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.SagaActionConflict"/>: the saga has already ended.</exception>
    public Task<SagaDescription> TerminateAsync(string? reason = null, CancellationToken cancellationToken = default)
        => ActAsync(NewAction(SagaVerb.Terminate, reason), cancellationToken);

    /// <summary>Executes any action, also with a given request id or precondition.</summary>
    public async Task<SagaDescription> ActAsync(ActOnSaga request, CancellationToken cancellationToken = default)
        => (await InvokeAsync((grain, attempt) => grain.ActAsync(request, attempt), cancellationToken).ConfigureAwait(false)).Saga;

    /// <summary>Returns the history of the saga, oldest entry first.</summary>
    /// <remarks>The history keeps the start and the newest entries, 200 in all, or fewer if their messages are long.</remarks>
    public async Task<ImmutableArray<SagaHistoryEntry>> HistoryAsync(CancellationToken cancellationToken = default)
    {
        var history = await _calls.ReadAsync(attempt => Grain.HistoryAsync(attempt), cancellationToken).ConfigureAwait(false);
        return history ?? throw new ActorsException(new Refusal(ActorsErrorCode.NotFound, $"The saga '{Definition}/{Id}' does not exist."));
    }

    /// <summary>Returns the steps of the saga, and how far it is with each.</summary>
    public async Task<SagaPlan> PlanAsync(CancellationToken cancellationToken = default)
    {
        var plan = await _calls.ReadAsync(attempt => Grain.PlanAsync(attempt), cancellationToken).ConfigureAwait(false);
        return plan ?? throw new ActorsException(new Refusal(
            ActorsErrorCode.NotFound, $"The saga '{Definition}/{Id}' does not exist, or the service does not have the definition that it was started with."));
    }

    /// <summary>Returns when the saga has ended, or its reply has a <see cref="SagaReply.Done.Deadlock"/>.</summary>
    internal async Task<SagaReply.Done> AwaitEndOrDeadlockAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var done = await AwaitAsync(Slice, cancellationToken).ConfigureAwait(false);
            if (done.Saga.IsFinal || done.Deadlock is not null) return done;
        }
    }

    internal Observer<SagaDescription> Observe(long? seenVersion) => _observers.Join(new ObservedSaga(_calls, Definition, Id), seenVersion);

    /// <summary>
    /// Sends what gives the saga new work. An operator's action is not held back like this, because it may end an overload.
    /// </summary>
    internal Task<SagaReply.Done> SubmitAsync(
        Func<ISagaGrain, CancellationToken, Task<SagaReply>> call, CancellationToken cancellationToken)
        => _calls.Admission.RunAsync(new CallTarget(Definition, Id), () => InvokeAsync(call, cancellationToken), cancellationToken);

    internal async Task<SagaReply.Done> InvokeAsync(
        Func<ISagaGrain, CancellationToken, Task<SagaReply>> call, CancellationToken cancellationToken)
    {
        HandlerName.EnterAsCaller();
        return Accept(await _calls.InvokeAsync(attempt => call(Grain, attempt), repeatable: true, cancellationToken).ConfigureAwait(false));
    }

    private async Task<SagaReply.Done> AwaitAsync(TimeSpan slice, CancellationToken cancellationToken)
    {
        if (BlockingRequest.BlockedGrain is { } grain) WaitingGrain.Enter(grain);
        var reply = await _calls.ReadAsync(attempt => Grain.AwaitAsync(slice, attempt), cancellationToken, slice).ConfigureAwait(false);

        // If the request has ended meanwhile, this wait was in the background, and something else has kept the grain busy.
        return BlockingRequest.BlockedGrain is null ? Accept(reply) with { Deadlock = null } : Accept(reply);
    }

    private static SagaReply.Done Accept(SagaReply reply)
        => reply is SagaReply.Refused refused ? throw new ActorsException(refused.Refusal) : (SagaReply.Done)reply;

    private static ActOnSaga NewAction(SagaVerb verb, string? reason) => new() { Verb = verb, Reason = reason, RequestId = RequestIds.New() };
}

/// <summary>The result of a start.</summary>
/// <param name="Handle">A handle for the saga.</param>
/// <param name="Saga">The saga when the start was durable.</param>
/// <param name="Created">Whether this call started the saga; false if it was started before with the same input.</param>
public sealed record SagaStart(SagaHandle Handle, SagaDescription Saga, bool Created);

/// <summary>A saga was compensated or terminated instead of completed. <see cref="Saga"/> says why.</summary>
public sealed class SagaFailedException(SagaDescription saga) : Exception(Explain(saga))
{
    /// <summary>The saga.</summary>
    public SagaDescription Saga { get; } = saga;

    private static string Explain(SagaDescription saga)
    {
        ArgumentNullException.ThrowIfNull(saga);
        var ended = saga.Status == SagaStatus.Compensated ? "was compensated" : "was terminated";
        return $"The saga '{saga.Definition}/{saga.Id}' {ended} ({saga.Error?.Code}): {saga.Error?.Detail}";
    }
}
