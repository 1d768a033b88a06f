using Actors.Commands;

namespace Actors.Sagas;

/// <summary>
/// Adds waits whose times come from the input or from results, and waits for the first of several signals. A time is computed once, when
/// the saga reaches its step. If it is out of range, the step fails with <see cref="SagaErrorCodes.InvalidTime"/>.
/// </summary>
/// <remarks>
/// If a computed date has already passed, a wait for a signal that has not arrived times out at once. In a saga that computes any time, a
/// start or a signal is refused if it has a <c>DateTime</c> or <c>DateTimeOffset</c> without an offset. Use <c>DateOnly</c> or a string for
/// a date without a zone.
/// </remarks>
public static class SagaWaitExtensions
{
    /// <summary>Waits for a duration that comes from the saga's data.</summary>
    /// <param name="saga">The saga.</param>
    /// <param name="name">The name of the step.</param>
    /// <param name="time">Returns 0 s to 365 days.</param>
    public static SagaBuilder<TInput> Delay<TInput>(this SagaBuilder<TInput> saga, string name, Func<SagaContext<TInput>, TimeSpan> time)
        where TInput : class
    {
        ArgumentNullException.ThrowIfNull(time);
        return Add(saga, name, step => Compute(step, SagaCommand.DelayKind, context => time(context)));
    }

    /// <summary>Waits until a date that comes from the saga's data. If that has passed, the saga goes on at once.</summary>
    /// <param name="saga">The saga.</param>
    /// <param name="name">The name of the step.</param>
    /// <param name="date">Returns a date at most a year away.</param>
    public static SagaBuilder<TInput> DelayUntil<TInput>(
        this SagaBuilder<TInput> saga, string name, Func<SagaContext<TInput>, DateTimeOffset> date)
        where TInput : class
    {
        ArgumentNullException.ThrowIfNull(date);
        return Add(saga, name, step => Compute(step, SagaCommand.DelayKind, context => date(context)));
    }

    /// <summary>Waits for a signal. If there is none in time, the saga compensates; after the pivot, it is stuck.</summary>
    /// <param name="saga">The saga.</param>
    /// <param name="signal">The signal. The step has its name.</param>
    /// <param name="timeout">Returns a <see cref="TimeSpan"/> or a <see cref="DateTimeOffset"/>.</param>
    public static SagaBuilder<TInput> WaitFor<TInput, TSignal>(
        this SagaBuilder<TInput> saga, SagaSignal<TSignal> signal, Func<SagaContext<TInput>, SagaTime> timeout)
        where TInput : class
        where TSignal : class
        => Add(saga, StepResult<TSignal>.NameOf(signal), step => ForOne(step, typeof(TSignal), timeout));

    /// <summary>Waits for a signal. If there is none in time, the saga goes on, and the step has no result.</summary>
    /// <inheritdoc cref="WaitFor" path="/param"/>
    public static SagaBuilder<TInput> WaitForOptional<TInput, TSignal>(
        this SagaBuilder<TInput> saga, SagaSignal<TSignal> signal, Func<SagaContext<TInput>, SagaTime> timeout)
        where TInput : class
        where TSignal : class
        => Add(saga, StepResult<TSignal>.NameOf(signal), step => ForOne(Optional(step), typeof(TSignal), timeout));

    /// <summary>
    /// Waits for the first of several signals, and refuses the others. Later steps ask <c>x.HasResult(signal)</c>. The step's own result
    /// is the name of that signal. If there is none in time, the saga compensates; after the pivot, it is stuck.
    /// </summary>
    /// <remarks>A signal that a later step waits for is kept instead of refused.</remarks>
    /// <param name="saga">The saga.</param>
    /// <param name="name">The name of the step.</param>
    /// <param name="timeout">How long the saga waits.</param>
    /// <param name="signals">2 to 16 signals.</param>
    public static SagaBuilder<TInput> WaitForAny<TInput>(
        this SagaBuilder<TInput> saga, string name, TimeSpan timeout, params IReadOnlyList<ISignal> signals)
        where TInput : class
        => Add(saga, name, step => ForAny(step, signals).Timeout(timeout));

    /// <inheritdoc cref="WaitForAny{TInput}(SagaBuilder{TInput}, string, TimeSpan, IReadOnlyList{ISignal})"/>
    public static SagaBuilder<TInput> WaitForAny<TInput>(
        this SagaBuilder<TInput> saga, string name, Func<SagaContext<TInput>, SagaTime> timeout, params IReadOnlyList<ISignal> signals)
        where TInput : class
        => Add(saga, name, step => Compute(ForAny(step, signals), SagaCommand.SignalKind, timeout));

    /// <summary>Waits for the first of several signals. If there is none in time, the saga goes on, and the step has no result.</summary>
    /// <inheritdoc cref="WaitForAny{TInput}(SagaBuilder{TInput}, string, TimeSpan, IReadOnlyList{ISignal})" path="/param"/>
    public static SagaBuilder<TInput> WaitForAnyOptional<TInput>(
        this SagaBuilder<TInput> saga, string name, TimeSpan timeout, params IReadOnlyList<ISignal> signals)
        where TInput : class
        => Add(saga, name, step => ForAny(Optional(step), signals).Timeout(timeout));

    /// <inheritdoc cref="WaitForAnyOptional{TInput}(SagaBuilder{TInput}, string, TimeSpan, IReadOnlyList{ISignal})"/>
    public static SagaBuilder<TInput> WaitForAnyOptional<TInput>(
        this SagaBuilder<TInput> saga, string name, Func<SagaContext<TInput>, SagaTime> timeout, params IReadOnlyList<ISignal> signals)
        where TInput : class
        => Add(saga, name, step => Compute(ForAny(Optional(step), signals), SagaCommand.SignalKind, timeout));

    private static SagaBuilder<TInput> Add<TInput>(SagaBuilder<TInput> saga, string name, Action<SagaStepBuilder<TInput>> configure)
        where TInput : class
    {
        ArgumentNullException.ThrowIfNull(saga);
        return saga.Add(name, SagaStepClass.Wait, configure);
    }

    private static SagaStepBuilder<TInput> Optional<TInput>(SagaStepBuilder<TInput> step)
        where TInput : class
        => step.ContinueOn(SagaErrorCodes.NoSignal);

    private static void ForOne<TInput>(SagaStepBuilder<TInput> step, Type payload, Func<SagaContext<TInput>, SagaTime> timeout)
        where TInput : class
    {
        step.Wait(payload);
        Compute(step, SagaCommand.SignalKind, timeout);
    }

    private static SagaStepBuilder<TInput> ForAny<TInput>(SagaStepBuilder<TInput> step, IReadOnlyList<ISignal> signals)
        where TInput : class
    {
        ArgumentNullException.ThrowIfNull(signals);
        foreach (var signal in signals) ArgumentNullException.ThrowIfNull(signal, nameof(signals));
        step.AnyOf = signals;
        step.Set(step.ToPlan() with { AnyOf = [.. signals.Select(one => one.Name)] }, StepCommand<TInput>.Waiting(SagaCommand.SignalKind));
        return step;
    }

    private static void Compute<TInput>(SagaStepBuilder<TInput> step, string kind, Func<SagaContext<TInput>, SagaTime> time)
        where TInput : class
    {
        ArgumentNullException.ThrowIfNull(time);
        var timed = new StepCommand<TInput>(kind, _ => "", context => SagaCommand.Timed(kind, DateOffsets.Compute(() => time(context))));
        step.Set(step.ToPlan().WithComputedTime(), timed);
    }
}
