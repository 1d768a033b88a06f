namespace Actors.Sagas;

/// <summary>Adds steps by which a saga fails itself, or emits an event. They run in the commit of the step before them.</summary>
public static class SagaOutcomeExtensions
{
    /// <summary>Makes the saga compensate. Use it inside of <c>When</c>, before the pivot. The step is named <c>fail-{code}</c>.</summary>
    /// <param name="saga">The saga.</param>
    /// <param name="code">The code of the saga's error in kebab case, such as "rejected". Not one of <see cref="SagaErrorCodes"/>.</param>
    /// <param name="detail">Returns the error's message, of which 500 characters are kept. Do not put secrets into it.</param>
    /// <exception cref="InvalidOperationException">It is called outside of a branch.</exception>
    public static SagaBuilder<TInput> Fail<TInput>(
        this SagaBuilder<TInput> saga, string code, Func<SagaContext<TInput>, string>? detail = null)
        where TInput : class
    {
        ArgumentNullException.ThrowIfNull(saga);
        if (saga.IsInBranch) return saga.FailIf(code, _ => true, detail);
        throw new InvalidOperationException($"Every saga would fail with '{code}'. Use FailIf, or move Fail into When.");
    }

    /// <summary>Makes the saga compensate if a condition is true. Use it before the pivot. The step is named <c>fail-{code}</c>.</summary>
    /// <param name="saga">The saga.</param>
    /// <param name="code">The code of the saga's error in kebab case, such as "rejected". Not one of <see cref="SagaErrorCodes"/>.</param>
    /// <param name="condition">The condition.</param>
    /// <param name="detail">Returns the error's message, of which 500 characters are kept. Do not put secrets into it.</param>
    public static SagaBuilder<TInput> FailIf<TInput>(
        this SagaBuilder<TInput> saga,
        string code,
        Func<SagaContext<TInput>, bool> condition,
        Func<SagaContext<TInput>, string>? detail = null)
        where TInput : class
    {
        ArgumentNullException.ThrowIfNull(saga);
        ArgumentNullException.ThrowIfNull(code);
        ArgumentNullException.ThrowIfNull(condition);
        var command = new StepCommand<TInput>(
            SagaCommand.FailKind,
            _ => "",
            context => condition(context) ? SagaCommand.Failing(code, detail?.Invoke(context)) : SagaCommand.NotFailing);
        return saga.Add(saga.FreeName($"fail-{code}"), SagaStepClass.Query, one => one.Set(one.ToPlan() with { FailCode = code }, command));
    }

    /// <summary>Publishes an event once, in the commit of the step before it, or of the start. It is never undone.</summary>
    /// <typeparam name="TInput">The saga's input.</typeparam>
    /// <typeparam name="TEvent">A plain record. Its name in kebab case is the event's type, which must not begin with "saga-".</typeparam>
    /// <param name="saga">The saga.</param>
    /// <param name="event">Returns the event, with at most 64 KiB of JSON. It can read the results of all earlier steps.</param>
    /// <param name="step">The name of the step. Default: <c>emit-{type}</c>.</param>
    /// <exception cref="InvalidOperationException">The lambda's type is not that of one event.</exception>
    public static SagaBuilder<TInput> Emit<TInput, TEvent>(
        this SagaBuilder<TInput> saga, Func<SagaContext<TInput>, TEvent> @event, string? step = null)
        where TInput : class
        where TEvent : notnull
    {
        ArgumentNullException.ThrowIfNull(saga);
        ArgumentNullException.ThrowIfNull(@event);
        if (typeof(TEvent).IsAbstract || typeof(TEvent) == typeof(object))
        {
            throw new InvalidOperationException($"Emit cannot tell the event's type from '{typeof(TEvent).Name}'. Return one record type.");
        }

        var type = WireNames.Of(typeof(TEvent));
        var command = new StepCommand<TInput>(SagaCommand.EventKind, _ => "", context => Emitting(type, @event(context)));
        return saga.Add(step ?? saga.FreeName($"emit-{type}"), SagaStepClass.Query, one =>
        {
            one.EventType = typeof(TEvent);
            one.Set(one.ToPlan() with { Event = type }, command);
        });
    }

    private static SagaCommand Emitting<TEvent>(string type, TEvent data)
    {
        if (data?.GetType() == typeof(TEvent)) return SagaCommand.Emitting(type, data!);
        throw new InvalidOperationException($"The event '{type}' is {data?.GetType().Name ?? "null"}. Return a {typeof(TEvent).Name}.");
    }
}
