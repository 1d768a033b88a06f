using System.Runtime.CompilerServices;

namespace Actors.Sagas;

/// <summary>Collects the steps of a saga in the order in which they run.</summary>
/// <typeparam name="TInput">The saga's input.</typeparam>
public sealed class SagaBuilder<TInput>
    where TInput : class
{
    private readonly List<SagaStepBuilder<TInput>> _steps = [];
    private TimeSpan? _deadline;
    private Func<SagaContext<TInput>, SagaTime>? _computedDeadline;
    private string? _group;
    private string? _hold;
    private (string? When, bool IsOtherwise) _branch;

    internal SagaBuilder()
    {
    }

    internal bool IsInBranch => _branch.When is not null;

    /// <summary>
    /// Adds a step that has only an undo. The saga skips the step on its way forward. When it compensates, the undo runs in its place in
    /// the reverse order.
    /// </summary>
    public SagaBuilder<TInput> Compensation(string name, Action<SagaStepBuilder<TInput>> step) => Add(name, SagaStepClass.Compensation, step);

    /// <summary>Adds a step that can be undone. It needs a command, and an undo or <c>WithoutUndo</c>.</summary>
    public SagaBuilder<TInput> Compensatable(string name, Action<SagaStepBuilder<TInput>> step) => Add(name, SagaStepClass.Compensatable, step);

    /// <inheritdoc cref="Compensatable(string, Action{SagaStepBuilder{TInput}})"/>
    public SagaBuilder<TInput> Compensatable<TResult>(StepResult<TResult> result, Action<SagaResultBuilder<TInput, TResult>> step)
        where TResult : notnull
        => Add(result, SagaStepClass.Compensatable, step);

    /// <summary>
    /// Adds the point of no return: after it nothing is undone. A saga has at most one. While its outcome is unknown, it is retried, and
    /// nothing is undone.
    /// </summary>
    public SagaBuilder<TInput> Pivot(string name, Action<SagaStepBuilder<TInput>> step) => Add(name, SagaStepClass.Pivot, step);

    /// <inheritdoc cref="Pivot(string, Action{SagaStepBuilder{TInput}})"/>
    public SagaBuilder<TInput> Pivot<TResult>(StepResult<TResult> result, Action<SagaResultBuilder<TInput, TResult>> step)
        where TResult : notnull
        => Add(result, SagaStepClass.Pivot, step);

    /// <summary>
    /// Adds a step after the pivot. It is never undone. If it is refused with a code that is not retried, or its attempts are used up,
    /// the saga is stuck and an operator decides.
    /// </summary>
    public SagaBuilder<TInput> Retriable(string name, Action<SagaStepBuilder<TInput>> step) => Add(name, SagaStepClass.Retriable, step);

    /// <inheritdoc cref="Retriable(string, Action{SagaStepBuilder{TInput}})"/>
    public SagaBuilder<TInput> Retriable<TResult>(StepResult<TResult> result, Action<SagaResultBuilder<TInput, TResult>> step)
        where TResult : notnull
        => Add(result, SagaStepClass.Retriable, step);

    /// <summary>Adds a step that only reads, so it has no undo. If it fails, the saga compensates; after the pivot, it is stuck.</summary>
    public SagaBuilder<TInput> Query(string name, Action<SagaStepBuilder<TInput>> step) => Add(name, SagaStepClass.Query, step);

    /// <inheritdoc cref="Query(string, Action{SagaStepBuilder{TInput}})"/>
    public SagaBuilder<TInput> Query<TResult>(StepResult<TResult> result, Action<SagaResultBuilder<TInput, TResult>> step)
        where TResult : notnull
        => Add(result, SagaStepClass.Query, step);

    /// <summary>
    /// Waits for a signal from outside, such as an approval. Its payload is the step's result. A signal that arrives before the saga is at this step is
    /// kept. If there is none in time, the saga compensates; after the pivot, it is stuck.
    /// </summary>
    /// <typeparam name="TSignal">The payload.</typeparam>
    /// <param name="name">The name of the step and of the signal.</param>
    /// <param name="timeout">How long the saga waits. 1 s to 365 days.</param>
    public SagaBuilder<TInput> WaitFor<TSignal>(string name, TimeSpan timeout)
        where TSignal : class
        => Add(name, SagaStepClass.Wait, step => step.Timeout(timeout).Wait(typeof(TSignal)));

    /// <inheritdoc cref="WaitFor{TSignal}(string, TimeSpan)" path="/summary"/>
    /// <typeparam name="TSignal">The payload.</typeparam>
    /// <param name="signal">The signal. The step has its name.</param>
    /// <param name="timeout">How long the saga waits. 1 s to 365 days.</param>
    public SagaBuilder<TInput> WaitFor<TSignal>(SagaSignal<TSignal> signal, TimeSpan timeout)
        where TSignal : class
        => WaitFor<TSignal>(StepResult<TSignal>.NameOf(signal), timeout);

    /// <summary>
    /// Waits for a signal like <see cref="WaitFor{TSignal}(string, TimeSpan)"/>. If there is none in time, the saga goes on, and the step
    /// has no result.
    /// </summary>
    /// <typeparam name="TSignal">The payload.</typeparam>
    /// <param name="name">The name of the step and of the signal.</param>
    /// <param name="timeout">How long the saga waits. 1 s to 365 days.</param>
    public SagaBuilder<TInput> WaitForOptional<TSignal>(string name, TimeSpan timeout)
        where TSignal : class
        => Add(name, SagaStepClass.Wait, step => step.Timeout(timeout).ContinueOn(SagaErrorCodes.NoSignal).Wait(typeof(TSignal)));

    /// <inheritdoc cref="WaitForOptional{TSignal}(string, TimeSpan)" path="/summary"/>
    /// <typeparam name="TSignal">The payload.</typeparam>
    /// <param name="signal">The signal. The step has its name.</param>
    /// <param name="timeout">How long the saga waits. 1 s to 365 days.</param>
    public SagaBuilder<TInput> WaitForOptional<TSignal>(SagaSignal<TSignal> signal, TimeSpan timeout)
        where TSignal : class
        => WaitForOptional<TSignal>(StepResult<TSignal>.NameOf(signal), timeout);

    /// <summary>Waits for a time, also if all silos are stopped meanwhile.</summary>
    /// <param name="name">The name of the step.</param>
    /// <param name="time">How long. 1 s to 365 days.</param>
    public SagaBuilder<TInput> Delay(string name, TimeSpan time) => Add(name, SagaStepClass.Wait, step => step.Timeout(time).Wait(signal: null));

    /// <summary>
    /// Adds steps that run at the same time. The saga continues when all are done. They can be compensatable, retriable or queries, and cannot read each
    /// other's results.
    /// </summary>
    /// <param name="name">The name of the group.</param>
    /// <param name="steps">Adds the steps.</param>
    /// <exception cref="InvalidOperationException">The group is inside of another one, or its name is taken.</exception>
    public SagaBuilder<TInput> Parallel(string name, Action<SagaBuilder<TInput>> steps)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(steps);
        if (_group is not null) throw new InvalidOperationException($"The group '{name}' is inside of the group '{_group}'. Add its steps to that group.");
        if (_steps.Exists(step => step.ToPlan().Group == name)) throw new InvalidOperationException($"Two groups are named '{name}'. Give each its own name.");
        _group = name;
        steps(this);
        _group = null;
        return this;
    }

    /// <summary>
    /// Adds a loop: a step that is executed for each item of a list. Before the pivot it is compensatable and needs an undo or
    /// <c>WithoutUndo</c>; after the pivot it is retriable. Its result is an array with the replies of the items.
    /// </summary>
    /// <remarks>
    /// A loop can be inside of <c>When</c>, but not of <c>Parallel</c>. An empty list is done at once, and an item whose reply is empty or
    /// null has no result. After the pivot, a list or results that exceed the saga's 512 KiB make the saga stuck, so limit the input.
    /// </remarks>
    /// <typeparam name="TItem">An item: a plain value or record, which is stored as JSON.</typeparam>
    /// <param name="name">The name of the step.</param>
    /// <param name="items">Returns up to 1,000 items, none of them null. The list is stored when the saga reaches the step.</param>
    /// <param name="step">Configures the step of one item.</param>
    public SagaBuilder<TInput> ForEach<TItem>(
        string name, Func<SagaContext<TInput>, IEnumerable<TItem>> items, Action<SagaLoopBuilder<TInput, TItem>> step)
    {
        ArgumentNullException.ThrowIfNull(items);
        ArgumentNullException.ThrowIfNull(step);
        var afterPivot = _steps.Exists(earlier => earlier.ToPlan().Class == SagaStepClass.Pivot);
        return Add(name, afterPivot ? SagaStepClass.Retriable : SagaStepClass.Compensatable, loop =>
        {
            loop.Loop = LoopSource<TInput>.Of(items);
            step(new SagaLoopBuilder<TInput, TItem>(loop).Parallelism(SagaRules.DefaultParallelism));
        });
    }

    /// <summary>Adds a loop whose replies have the type of a handle: a step that is executed for each item of a list.</summary>
    /// <typeparam name="TItem">An item: a plain value or record, which is stored as JSON.</typeparam>
    /// <typeparam name="TResult">The reply of one item.</typeparam>
    /// <param name="results">The name of the step, and the type of its result.</param>
    /// <param name="items">Returns up to 1,000 items, none of them null. The list is stored when the saga reaches the step.</param>
    /// <param name="step">Configures the step of one item.</param>
    public SagaBuilder<TInput> ForEach<TItem, TResult>(
        StepResult<TResult[]> results,
        Func<SagaContext<TInput>, IEnumerable<TItem>> items,
        Action<SagaResultBuilder<TInput, TItem, TResult>> step)
        where TResult : notnull
    {
        ArgumentNullException.ThrowIfNull(step);
        return ForEach(StepResult<TResult[]>.NameOf(results), items, loop => step(new SagaResultBuilder<TInput, TItem, TResult>(loop)));
    }

    /// <summary>Adds steps that depend on a condition. It is decided once, and stored as a result of type <see cref="bool"/>.</summary>
    /// <param name="name">The name of the step that decides.</param>
    /// <param name="condition">The condition.</param>
    /// <param name="then">Adds the steps that run if it is true. The pivot cannot be among them.</param>
    /// <param name="otherwise">Adds the steps that run if it is false. Default: none.</param>
    public SagaBuilder<TInput> When(
        string name, Func<SagaContext<TInput>, bool> condition, Action<SagaBuilder<TInput>> then, Action<SagaBuilder<TInput>>? otherwise = null)
    {
        ArgumentNullException.ThrowIfNull(condition);
        ArgumentNullException.ThrowIfNull(then);
        Add(name, SagaStepClass.Condition, step => step.Decide(condition));
        var outer = _branch;
        _branch = (name, IsOtherwise: false);
        then(this);
        _branch = (name, IsOtherwise: true);
        otherwise?.Invoke(this);
        _branch = outer;
        return this;
    }

    /// <summary>
    /// Adds steps that run, and are undone, only while the saga holds a lock. It waits for the lock in order, for as long as it takes, and
    /// releases it after the last of these steps or at its end. <see cref="SagaContext{TInput}.FencingToken"/> has the token.
    /// </summary>
    /// <param name="name">The name of the step that takes the lock.</param>
    /// <param name="lockName">Returns the lock's name. Processes that acquire this name exclude the saga, and it excludes them.</param>
    /// <param name="steps">Adds the steps.</param>
    public SagaBuilder<TInput> Hold(string name, Func<SagaContext<TInput>, string> lockName, Action<SagaBuilder<TInput>> steps)
        => AddHold(name, lockName, permits: null, timeout: null, steps);

    /// <summary>
    /// Adds steps that run, and are undone, only while the saga holds a lock. If it does not get the lock in time, the step fails with
    /// <see cref="SagaErrorCodes.LockTimeout"/>: the saga compensates; after the pivot, it is stuck.
    /// </summary>
    /// <param name="name">The name of the step that takes the lock.</param>
    /// <param name="lockName">Returns the lock's name.</param>
    /// <param name="timeout">How long the saga waits. 1 s to 365 days. An undo that needs the lock again waits without a limit.</param>
    /// <param name="steps">Adds the steps.</param>
    public SagaBuilder<TInput> Hold(
        string name, Func<SagaContext<TInput>, string> lockName, TimeSpan timeout, Action<SagaBuilder<TInput>> steps)
        => AddHold(name, lockName, permits: null, timeout, steps);

    /// <summary>Adds steps that run, and are undone, only while the saga holds a permit of a semaphore.</summary>
    /// <param name="name">The name of the step that takes the permit.</param>
    /// <param name="lockName">Returns the semaphore's name.</param>
    /// <param name="permits">How many sagas and processes can hold it at once. 1 to 1,000.</param>
    /// <param name="steps">Adds the steps.</param>
    public SagaBuilder<TInput> Hold(string name, Func<SagaContext<TInput>, string> lockName, int permits, Action<SagaBuilder<TInput>> steps)
        => AddHold(name, lockName, permits, timeout: null, steps);

    /// <summary>
    /// Adds steps that run, and are undone, only while the saga holds a permit of a semaphore. If it does not get one in time, the step
    /// fails with <see cref="SagaErrorCodes.LockTimeout"/>: the saga compensates; after the pivot, it is stuck.
    /// </summary>
    /// <param name="name">The name of the step that takes the permit.</param>
    /// <param name="lockName">Returns the semaphore's name.</param>
    /// <param name="permits">How many sagas and processes can hold it at once. 1 to 1,000.</param>
    /// <param name="timeout">How long the saga waits. 1 s to 365 days. An undo that needs a permit again waits without a limit.</param>
    /// <param name="steps">Adds the steps.</param>
    public SagaBuilder<TInput> Hold(
        string name, Func<SagaContext<TInput>, string> lockName, int permits, TimeSpan timeout, Action<SagaBuilder<TInput>> steps)
        => AddHold(name, lockName, permits, timeout, steps);

    /// <summary>
    /// Sets how long after its start the saga must have reached its pivot, or its end if it has none. Otherwise it compensates. 1 s to 365 days.
    /// Default: no limit.
    /// </summary>
    /// <exception cref="InvalidOperationException">It is called inside of a group or a branch.</exception>
    public SagaBuilder<TInput> Deadline(TimeSpan time)
    {
        if ((_group ?? _branch.When) is { } part) throw new InvalidOperationException($"A deadline applies to the whole saga. Move it out of '{part}'.");
        (_deadline, _computedDeadline) = (time, null);
        return this;
    }

    /// <summary>Sets a deadline that comes from the input. A start whose input gives an invalid time is refused.</summary>
    /// <remarks>A date that has already passed makes the saga compensate with <c>deadline</c>.</remarks>
    /// <param name="time">Returns a duration from the start, or a date. It cannot read results.</param>
    /// <exception cref="InvalidOperationException">It is called inside of a group or a branch.</exception>
    [OverloadResolutionPriority(-1)]
    public SagaBuilder<TInput> Deadline(Func<SagaContext<TInput>, SagaTime> time)
    {
        ArgumentNullException.ThrowIfNull(time);
        Deadline(TimeSpan.Zero);
        (_deadline, _computedDeadline) = (null, time);
        return this;
    }

    /// <summary>Returns the name, with a number if a step already has it.</summary>
    internal string FreeName(string name)
    {
        var candidates = Enumerable.Range(2, _steps.Count).Select(number => $"{name}-{number}").Prepend(name);
        return candidates.First(candidate => !_steps.Exists(step => step.ToPlan().Name == candidate));
    }

    internal SagaBlueprint ToBlueprint(SagaAttribute attribute)
    {
        var signals = _steps.SelectMany(step => step.Signals).GroupBy(signal => signal.Name);
        if (signals.FirstOrDefault(uses => uses.DistinctBy(use => use.Payload).Count() > 1) is { } mixed)
        {
            throw new InvalidOperationException($"The signal '{mixed.Key}' has different payloads in different steps. Use one type.");
        }

        return new SagaBlueprint<TInput>(attribute, _deadline, _computedDeadline, [.. _steps]);
    }

    private SagaBuilder<TInput> AddHold(
        string name, Func<SagaContext<TInput>, string> lockName, int? permits, TimeSpan? timeout, Action<SagaBuilder<TInput>> steps)
    {
        ArgumentNullException.ThrowIfNull(lockName);
        ArgumentNullException.ThrowIfNull(steps);
        Add(name, SagaStepClass.Hold, step => step.Take(lockName, permits, timeout));
        var outer = _hold;
        _hold = name;
        steps(this);
        _hold = outer;
        return this;
    }

    private SagaBuilder<TInput> Add<TResult>(
        StepResult<TResult> result, SagaStepClass stepClass, Action<SagaResultBuilder<TInput, TResult>> configure)
        where TResult : notnull
    {
        ArgumentNullException.ThrowIfNull(configure);
        return Add(StepResult<TResult>.NameOf(result), stepClass, step => configure(new SagaResultBuilder<TInput, TResult>(step)));
    }

    internal SagaBuilder<TInput> Add(string name, SagaStepClass stepClass, Action<SagaStepBuilder<TInput>> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var plan = SagaPlanStep.Create(name, stepClass) with
        {
            Group = _group,
            When = _branch.When,
            IsOtherwise = _branch.IsOtherwise,
            Hold = _hold,
        };
        var step = new SagaStepBuilder<TInput>(plan);
        configure(step);
        _steps.Add(step);
        return this;
    }
}
