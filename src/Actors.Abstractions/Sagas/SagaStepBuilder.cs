using Actors.Commands;

namespace Actors.Sagas;

/// <summary>Configures a step: its command, its undo, and how often they are tried.</summary>
/// <typeparam name="TInput">The saga's input.</typeparam>
public sealed class SagaStepBuilder<TInput>
    where TInput : class
{
    private SagaPlanStep _plan;
    private StepCommand<TInput>? _do;
    private StepCommand<TInput>? _undo;
    private Type? _signal;

    internal SagaStepBuilder(SagaPlanStep plan) => _plan = plan;

    /// <summary>The type that the step's method returns; null if its command is no method.</summary>
    internal Type? ResultType { get; private set; }

    /// <summary>The signals that the step waits for, or that end its attempts.</summary>
    internal IEnumerable<(string Name, Type Payload)> Signals
        => _signal is null ? AnyOf.Select(signal => (signal.Name, signal.PayloadType)) : [(ToPlan().Signal!, _signal)];

    /// <summary>The signals of which the step takes the first.</summary>
    internal IReadOnlyList<ISignal> AnyOf { get; set; } = [];

    /// <summary>The record of the step's event, or null.</summary>
    internal Type? EventType { get; set; }

    /// <summary>The type of the handle that the step was added with, for a loop that of one item; null if it has only a name.</summary>
    internal Type? DeclaredType { get; set; }

    /// <summary>The type of the step's own result, for a loop that of one item; null if the definition does not say.</summary>
    internal Type? KnownType => _do?.Target switch
    {
        SagaCommand.SignalKind => _signal ?? typeof(string),
        SagaCommand.ConditionKind => typeof(bool),
        SagaCommand.MethodKind => ResultType == typeof(object) ? null : ResultType,
        _ => DeclaredType,
    };

    /// <summary>The application's lambdas.</summary>
    internal StepCode Code => new(
        [.. new Delegate?[] { Loop?.List, _do?.Key, _do?.Command }.OfType<Delegate>()],
        [.. new Delegate?[] { _undo?.Key, _undo?.Command }.OfType<Delegate>()],
        _do?.Make);

    internal StepLimits Limits { get; set; }

    /// <summary>The items, if the step is a loop.</summary>
    internal LoopSource<TInput>? Loop { get; set; }

    internal SagaStepBuilder<TInput> Parallelism(int items) => With(_plan with { Parallelism = items });

    /// <summary>Makes the step wait: for a signal with this payload, or else for the time.</summary>
    internal void Wait(Type? signal)
    {
        _signal = signal;
        _do = StepCommand<TInput>.Waiting(signal is null ? SagaCommand.DelayKind : SagaCommand.SignalKind);
    }

    internal void Decide(Func<SagaContext<TInput>, bool> condition)
        => _do = new(SagaCommand.ConditionKind, _ => "", context => SagaCommand.Decided(condition(context)));

    internal void Take(Func<SagaContext<TInput>, string> lockName, int? permits, TimeSpan? timeout)
    {
        _plan = _plan with { Permits = permits, LockTimeout = timeout };
        _do = StepCommand<TInput>.OfLock(lockName);
    }

    /// <summary>Makes it a step whose code calls nothing.</summary>
    internal void Set(SagaPlanStep plan, StepCommand<TInput> command) => (_plan, _do) = (plan, command);

    /// <summary>Sets the step's command.</summary>
    /// <typeparam name="TTarget">The entity class that handles the command.</typeparam>
    /// <param name="key">Returns the entity's id.</param>
    /// <param name="command">Returns the command. It must return the same command on every attempt.</param>
    public SagaStepBuilder<TInput> Do<TTarget>(Func<SagaContext<TInput>, string> key, Func<SagaContext<TInput>, ICommand<TTarget>> command)
    {
        _do = StepCommand<TInput>.Of<TTarget>(key, command);
        return this;
    }

    /// <summary>Sets the step's command: an HTTP request to a service outside of the cluster.</summary>
    /// <param name="command">Returns the request. It must return the same request on every attempt.</param>
    public SagaStepBuilder<TInput> Do(Func<SagaContext<TInput>, HttpCommand> command)
    {
        _do = StepCommand<TInput>.Of(command);
        return this;
    }

    /// <summary>
    /// Sets a method of the application as the step's command. It runs in the silo, at least once: if the silo stops or the method throws, it is called
    /// again. So calling it twice must have the same effect as calling it once. To refuse, it throws <see cref="StepRefusedException"/>.
    /// </summary>
    /// <typeparam name="TService">The registered service that has the method.</typeparam>
    /// <typeparam name="TResult">The result, which later steps can read.</typeparam>
    /// <param name="method">Calls the method.</param>
    public SagaStepBuilder<TInput> Do<TService, TResult>(Func<TService, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
        where TService : notnull
    {
        _do = StepCommand<TInput>.Of(method);
        ResultType = typeof(TResult);
        return this;
    }

    /// <inheritdoc cref="Do{TService, TResult}(Func{TService, SagaContext{TInput}, CancellationToken, Task{TResult}})"/>
    public SagaStepBuilder<TInput> Do<TService>(Func<TService, SagaContext<TInput>, CancellationToken, Task> method)
        where TService : notnull
        => Do<TService, object?>(StepCommand<TInput>.WithoutResult(method));

    /// <summary>
    /// Sets a call of a grain as the step's command. It runs at least once, so pass <see cref="SagaContext{TInput}.Invocation"/> to a grain
    /// that must recognize a repeat. To refuse, the grain throws <see cref="StepRefusedException"/>.
    /// </summary>
    /// <typeparam name="TGrain">The grain's interface.</typeparam>
    /// <typeparam name="TResult">The result, which later steps can read.</typeparam>
    /// <param name="key">Returns the grain's key. It must return the same key on every attempt.</param>
    /// <param name="method">Calls the grain.</param>
    public SagaStepBuilder<TInput> DoGrain<TGrain, TResult>(
        Func<SagaContext<TInput>, string> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithStringKey
        => Call(key, method);

    /// <inheritdoc
    /// cref="DoGrain{TGrain, TResult}(Func{SagaContext{TInput}, string},
    /// Func{TGrain, SagaContext{TInput}, CancellationToken, Task{TResult}})"/>
    public SagaStepBuilder<TInput> DoGrain<TGrain, TResult>(
        Func<SagaContext<TInput>, Guid> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithGuidKey
        => Call(key, method);

    /// <inheritdoc
    /// cref="DoGrain{TGrain, TResult}(Func{SagaContext{TInput}, string},
    /// Func{TGrain, SagaContext{TInput}, CancellationToken, Task{TResult}})"/>
    public SagaStepBuilder<TInput> DoGrain<TGrain, TResult>(
        Func<SagaContext<TInput>, long> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithIntegerKey
        => Call(key, method);

    /// <summary>
    /// Sets a call of a grain as the step's command. It runs at least once, so pass <see cref="SagaContext{TInput}.Invocation"/> to a grain
    /// that must recognize a repeat. To refuse, the grain throws <see cref="StepRefusedException"/>.
    /// </summary>
    /// <typeparam name="TGrain">The grain's interface.</typeparam>
    /// <param name="key">Returns the grain's key. It must return the same key on every attempt.</param>
    /// <param name="method">Calls the grain.</param>
    public SagaStepBuilder<TInput> DoGrain<TGrain>(
        Func<SagaContext<TInput>, string> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task> method)
        where TGrain : IGrainWithStringKey
        => Call(key, StepCommand<TInput>.WithoutResult(method));

    /// <inheritdoc cref="DoGrain{TGrain}(Func{SagaContext{TInput}, string}, Func{TGrain, SagaContext{TInput}, CancellationToken, Task})"/>
    public SagaStepBuilder<TInput> DoGrain<TGrain>(
        Func<SagaContext<TInput>, Guid> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task> method)
        where TGrain : IGrainWithGuidKey
        => Call(key, StepCommand<TInput>.WithoutResult(method));

    /// <inheritdoc cref="DoGrain{TGrain}(Func{SagaContext{TInput}, string}, Func{TGrain, SagaContext{TInput}, CancellationToken, Task})"/>
    public SagaStepBuilder<TInput> DoGrain<TGrain>(
        Func<SagaContext<TInput>, long> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task> method)
        where TGrain : IGrainWithIntegerKey
        => Call(key, StepCommand<TInput>.WithoutResult(method));

    /// <summary>
    /// Sets a child saga as the step's command. The step is done when the child completes, with a <see cref="ChildResult"/>. If the child
    /// is compensated, its code is the step's refusal. Undoing the step cancels a child that runs, and sends the undo if it has completed.
    /// </summary>
    /// <typeparam name="TSaga">The child's class.</typeparam>
    /// <param name="id">Returns the child's id, which no other saga of its definition may have.</param>
    /// <param name="input">Returns the child's input.</param>
    public SagaStepBuilder<TInput> DoSaga<TSaga>(Func<SagaContext<TInput>, string> id, Func<SagaContext<TInput>, ISagaInput<TSaga>> input)
        where TSaga : SagaDefinition
    {
        _do = StepCommand<TInput>.OfChild(id, input);
        return this;
    }

    /// <summary>Sets a child saga that undoes the step. If the child does not complete, this saga is stuck.</summary>
    /// <inheritdoc cref="DoSaga" path="/typeparam|/param"/>
    public SagaStepBuilder<TInput> UndoSaga<TSaga>(Func<SagaContext<TInput>, string> id, Func<SagaContext<TInput>, ISagaInput<TSaga>> input)
        where TSaga : SagaDefinition
    {
        _undo = StepCommand<TInput>.OfChild(id, input);
        return this;
    }

    /// <summary>
    /// Sets the command that undoes the step. It can be sent although the step was never executed. An entity then has nothing to undo,
    /// and refuses the step's command if it arrives later. If the undo reads the step's result, a step in doubt is repeated first.
    /// </summary>
    /// <typeparam name="TTarget">The entity class that handles the command.</typeparam>
    /// <param name="key">Returns the entity's id.</param>
    /// <param name="command">Returns the command. It must return the same command on every attempt.</param>
    public SagaStepBuilder<TInput> Undo<TTarget>(Func<SagaContext<TInput>, string> key, Func<SagaContext<TInput>, ICommand<TTarget>> command)
    {
        _undo = StepCommand<TInput>.Of<TTarget>(key, command);
        return this;
    }

    /// <summary>
    /// Sets the HTTP request that undoes the step. It can be sent although the step was never executed. The header <c>Actors-Undoes</c> has the
    /// <c>Idempotency-Key</c> of the step's request. If the undo reads the step's result, a step in doubt is repeated first.
    /// </summary>
    /// <param name="command">Returns the request. It must return the same request on every attempt.</param>
    public SagaStepBuilder<TInput> Undo(Func<SagaContext<TInput>, HttpCommand> command)
    {
        _undo = StepCommand<TInput>.Of(command);
        return this;
    }

    /// <summary>Sets the method that undoes the step. It runs at least once, and also if it is unknown whether the step was executed.</summary>
    /// <typeparam name="TService">The registered service that has the method.</typeparam>
    /// <param name="method">Calls the method.</param>
    public SagaStepBuilder<TInput> Undo<TService>(Func<TService, SagaContext<TInput>, CancellationToken, Task> method)
        where TService : notnull
    {
        _undo = StepCommand<TInput>.Of(StepCommand<TInput>.WithoutResult(method));
        return this;
    }

    /// <summary>
    /// Sets the call of a grain that undoes the step. It runs at least once. If it is unknown whether the step was executed, the step's own
    /// grain gets the undo with <see cref="StepInvocation.IsInDoubt"/>. Before the undo goes to another grain, the step is repeated.
    /// </summary>
    /// <typeparam name="TGrain">The grain's interface.</typeparam>
    /// <param name="key">Returns the grain's key. It must return the same key on every attempt.</param>
    /// <param name="method">Calls the grain.</param>
    public SagaStepBuilder<TInput> UndoGrain<TGrain>(
        Func<SagaContext<TInput>, string> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task> method)
        where TGrain : IGrainWithStringKey
        => CallToUndo(key, method);

    /// <inheritdoc
    /// cref="UndoGrain{TGrain}(Func{SagaContext{TInput}, string}, Func{TGrain, SagaContext{TInput}, CancellationToken, Task})"/>
    public SagaStepBuilder<TInput> UndoGrain<TGrain>(
        Func<SagaContext<TInput>, Guid> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task> method)
        where TGrain : IGrainWithGuidKey
        => CallToUndo(key, method);

    /// <inheritdoc
    /// cref="UndoGrain{TGrain}(Func{SagaContext{TInput}, string}, Func{TGrain, SagaContext{TInput}, CancellationToken, Task})"/>
    public SagaStepBuilder<TInput> UndoGrain<TGrain>(
        Func<SagaContext<TInput>, long> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task> method)
        where TGrain : IGrainWithIntegerKey
        => CallToUndo(key, method);

    /// <summary>
    /// Declares that a step before the pivot has nothing to undo, such as a mail. Its effect stays if the saga compensates. A child that
    /// still runs is cancelled all the same.
    /// </summary>
    public SagaStepBuilder<TInput> WithoutUndo() => With(_plan with { DeclaresNoUndo = true });

    /// <summary>
    /// Sets how many calls of this step each silo makes at once, over all sagas. Its undo has the same limit. A call that waits uses no
    /// attempt and none of its timeout. 1 to 10,000. Default: no limit, but for HTTP <c>Actors:Sagas:ConcurrencyMax</c>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The number is out of range.</exception>
    public SagaStepBuilder<TInput> ConcurrencyMax(int calls) => With(Limits.WithConcurrency(_plan.Name, calls));

    /// <summary>Limits the attempts of this step and its undo, over the whole cluster. Waiting uses no attempt and no timeout.</summary>
    /// <param name="name">The limit's name. All that use this name share the limit, and must give the same number.</param>
    /// <param name="perSecond">The most calls in any second. 1 to 10,000.</param>
    /// <exception cref="InvalidOperationException">The name or the number is invalid, or the step already has a limit.</exception>
    public SagaStepBuilder<TInput> RateLimit(string name, int perSecond) => With(Limits.WithRate(_plan.Name, name, perSecond));

    /// <summary>
    /// Sets how long the target of the step and of its undo remembers an idempotency key, such as 24 hours for a payment provider. A call
    /// in doubt is not repeated after that: the saga is stuck with <c>doubt-expired</c>. 1 s to 3,650 days. Default: a day.
    /// </summary>
    /// <exception cref="InvalidOperationException">The time is out of range.</exception>
    public SagaStepBuilder<TInput> KeyLifetime(TimeSpan lifetime) => With(Limits.WithLifetime(_plan.Name, lifetime));

    /// <summary>
    /// Sets how long one attempt of the command or the undo may take. After that its outcome is unknown. 10 ms to 1 h. Default: 10 s.
    /// </summary>
    public SagaStepBuilder<TInput> Timeout(TimeSpan timeout) => With(_plan with { Timeout = timeout });

    /// <summary>
    /// Sets how often the command is tried. Default: for 8 to 16 hours, and the saga is then stuck.
    /// </summary>
    public SagaStepBuilder<TInput> Retry(SagaRetry retry)
    {
        ArgumentNullException.ThrowIfNull(retry);
        return With(_plan with { Retry = retry });
    }

    /// <summary>
    /// Lets the saga go on if the target refuses the step with one of these codes, and no retry is left for it. The step then has no
    /// result, and <see cref="SagaContext{TInput}.RefusalOf(string)"/> has the code. A step in doubt never counts as refused.
    /// </summary>
    /// <param name="codes">Codes of refusals, such as "card-declined" or "http-402".</param>
    public SagaStepBuilder<TInput> ContinueOn(params string[] codes)
    {
        ArgumentNullException.ThrowIfNull(codes);
        return With(_plan with { ContinueOn = [.. _plan.ContinueOn ?? [], .. codes] });
    }

    /// <summary>
    /// Tries the step only until a signal arrives. Then the saga goes on without a result of the step, and the payload is a result with the
    /// signal's name. An attempt that is in progress or in doubt is decided first, so the saga can have both results.
    /// </summary>
    /// <typeparam name="TSignal">The payload.</typeparam>
    /// <param name="name">The name of the signal. A later step can wait for it too.</param>
    /// <exception cref="InvalidOperationException">The step already has such a signal.</exception>
    public SagaStepBuilder<TInput> Until<TSignal>(string name)
        where TSignal : class
    {
        ArgumentNullException.ThrowIfNull(name);
        if (_plan.Until is { } first)
        {
            throw new InvalidOperationException($"The step '{_plan.Name}' already ends by '{first}'. Use one signal.");
        }

        (_plan, _signal) = (_plan with { Until = name }, typeof(TSignal));
        return this;
    }

    /// <inheritdoc cref="Until{TSignal}(string)" path="/summary|/exception"/>
    /// <typeparam name="TSignal">The payload.</typeparam>
    /// <param name="signal">The signal. A later step can wait for it too.</param>
    public SagaStepBuilder<TInput> Until<TSignal>(SagaSignal<TSignal> signal)
        where TSignal : class
        => Until<TSignal>(StepResult<TSignal>.NameOf(signal));

    /// <summary>
    /// Sets how often the undo is tried before the saga is stuck. Default: for 8 to 16 hours.
    /// </summary>
    public SagaStepBuilder<TInput> RetryUndo(SagaRetry retry)
    {
        ArgumentNullException.ThrowIfNull(retry);
        return With(_plan with { UndoRetry = retry });
    }

    internal SagaPlanStep ToPlan() => _plan with { Do = _do?.Target, Undo = _undo?.Target };

    internal SagaCommand Command(bool undo, SagaContext<TInput> context, LoopItem? item)
        => Limits.AddTo(Find(undo).Command(Add(context, item)));

    internal MethodTarget? Callee(bool undo) => (undo ? _undo : _do)?.Callee;

    internal string Key(bool undo, SagaContext<TInput> context, LoopItem? item) => Find(undo).Key(Add(context, item));

    private SagaStepBuilder<TInput> With(SagaPlanStep plan)
    {
        _plan = plan;
        return this;
    }

    private SagaStepBuilder<TInput> With(StepLimits limits)
    {
        Limits = limits;
        return this;
    }

    private SagaStepBuilder<TInput> Call<TGrain, TKey, TResult>(
        Func<SagaContext<TInput>, TKey> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
    {
        _do = StepCommand<TInput>.OfGrain(key, method);
        ResultType = typeof(TResult);
        return this;
    }

    private SagaStepBuilder<TInput> CallToUndo<TGrain, TKey>(
        Func<SagaContext<TInput>, TKey> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task> method)
    {
        _undo = StepCommand<TInput>.OfGrain(key, StepCommand<TInput>.WithoutResult(method));
        return this;
    }

    private SagaContext<TInput> Add(SagaContext<TInput> context, LoopItem? item)
    {
        if (Loop is null) return context;
        return Loop.WithItem(context, item ?? throw new InvalidOperationException($"The loop '{_plan.Name}' has a command for each item."));
    }

    private StepCommand<TInput> Find(bool undo) => (undo ? _undo : _do)
        ?? throw new InvalidOperationException($"The step '{_plan.Name}' has no {(undo ? "undo" : "command")}.");
}
