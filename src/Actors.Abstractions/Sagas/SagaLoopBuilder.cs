using Actors.Commands;

namespace Actors.Sagas;

/// <summary>
/// Configures the step that a loop executes for each item. Its methods are those of <see cref="SagaStepBuilder{TInput}"/>, and their
/// lambdas also get the item.
/// </summary>
/// <typeparam name="TInput">The saga's input.</typeparam>
/// <typeparam name="TItem">An item of the list.</typeparam>
public sealed class SagaLoopBuilder<TInput, TItem>
    where TInput : class
{
    private readonly SagaStepBuilder<TInput> _step;

    internal SagaLoopBuilder(SagaStepBuilder<TInput> step) => _step = step;

    /// <inheritdoc cref="SagaStepBuilder{TInput}.DeclaredType"/>
    internal void Declare(Type result) => _step.DeclaredType = result;

    /// <summary>Sets the command that is sent to an entity for each item.</summary>
    /// <typeparam name="TTarget">The entity class that handles the command.</typeparam>
    /// <param name="key">Returns the entity's id.</param>
    /// <param name="command">Returns the command. It must return the same command on every attempt.</param>
    public SagaLoopBuilder<TInput, TItem> Do<TTarget>(
        Func<SagaContext<TInput, TItem>, string> key, Func<SagaContext<TInput, TItem>, ICommand<TTarget>> command)
        => Then(_step.Do(WithItem(key), WithItem(command)));

    /// <summary>Sets the HTTP request that is sent for each item.</summary>
    /// <param name="command">Returns the request. It must return the same request on every attempt.</param>
    public SagaLoopBuilder<TInput, TItem> Do(Func<SagaContext<TInput, TItem>, HttpCommand> command) => Then(_step.Do(WithItem(command)));

    /// <summary>Sets the method that is called for each item. It runs at least once, so make it idempotent.</summary>
    /// <typeparam name="TService">The registered service that has the method.</typeparam>
    /// <typeparam name="TResult">The result of one item.</typeparam>
    /// <param name="method">Calls the method.</param>
    public SagaLoopBuilder<TInput, TItem> Do<TService, TResult>(
        Func<TService, SagaContext<TInput, TItem>, CancellationToken, Task<TResult>> method)
        where TService : notnull
        => Then(_step.Do(WithItem(method)));

    /// <summary>Sets the method that is called for each item. It runs at least once, so make it idempotent.</summary>
    /// <typeparam name="TService">The registered service that has the method.</typeparam>
    /// <param name="method">Calls the method.</param>
    public SagaLoopBuilder<TInput, TItem> Do<TService>(Func<TService, SagaContext<TInput, TItem>, CancellationToken, Task> method)
        where TService : notnull
        => Then(_step.Do(WithItem(method)));

    /// <summary>Sets the call of a grain that is made for each item. It runs at least once, so make it idempotent.</summary>
    /// <typeparam name="TGrain">The grain's interface.</typeparam>
    /// <typeparam name="TResult">The result of one item.</typeparam>
    /// <param name="key">Returns the grain's key. It must return the same key on every attempt.</param>
    /// <param name="method">Calls the grain.</param>
    public SagaLoopBuilder<TInput, TItem> DoGrain<TGrain, TResult>(
        Func<SagaContext<TInput, TItem>, string> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithStringKey
        => Then(_step.DoGrain(WithItem(key), WithItem(method)));

    /// <inheritdoc
    /// cref="DoGrain{TGrain, TResult}(Func{SagaContext{TInput, TItem}, string},
    /// Func{TGrain, SagaContext{TInput, TItem}, CancellationToken, Task{TResult}})"/>
    public SagaLoopBuilder<TInput, TItem> DoGrain<TGrain, TResult>(
        Func<SagaContext<TInput, TItem>, Guid> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithGuidKey
        => Then(_step.DoGrain(WithItem(key), WithItem(method)));

    /// <inheritdoc
    /// cref="DoGrain{TGrain, TResult}(Func{SagaContext{TInput, TItem}, string},
    /// Func{TGrain, SagaContext{TInput, TItem}, CancellationToken, Task{TResult}})"/>
    public SagaLoopBuilder<TInput, TItem> DoGrain<TGrain, TResult>(
        Func<SagaContext<TInput, TItem>, long> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithIntegerKey
        => Then(_step.DoGrain(WithItem(key), WithItem(method)));

    /// <summary>Sets the call of a grain that is made for each item. It runs at least once, so make it idempotent.</summary>
    /// <typeparam name="TGrain">The grain's interface.</typeparam>
    /// <param name="key">Returns the grain's key. It must return the same key on every attempt.</param>
    /// <param name="method">Calls the grain.</param>
    public SagaLoopBuilder<TInput, TItem> DoGrain<TGrain>(
        Func<SagaContext<TInput, TItem>, string> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task> method)
        where TGrain : IGrainWithStringKey
        => Then(_step.DoGrain(WithItem(key), WithItem(method)));

    /// <inheritdoc
    /// cref="DoGrain{TGrain}(Func{SagaContext{TInput, TItem}, string},
    /// Func{TGrain, SagaContext{TInput, TItem}, CancellationToken, Task})"/>
    public SagaLoopBuilder<TInput, TItem> DoGrain<TGrain>(
        Func<SagaContext<TInput, TItem>, Guid> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task> method)
        where TGrain : IGrainWithGuidKey
        => Then(_step.DoGrain(WithItem(key), WithItem(method)));

    /// <inheritdoc
    /// cref="DoGrain{TGrain}(Func{SagaContext{TInput, TItem}, string},
    /// Func{TGrain, SagaContext{TInput, TItem}, CancellationToken, Task})"/>
    public SagaLoopBuilder<TInput, TItem> DoGrain<TGrain>(
        Func<SagaContext<TInput, TItem>, long> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task> method)
        where TGrain : IGrainWithIntegerKey
        => Then(_step.DoGrain(WithItem(key), WithItem(method)));

    /// <inheritdoc cref="SagaStepBuilder{TInput}.DoSaga"/>
    public SagaLoopBuilder<TInput, TItem> DoSaga<TSaga>(
        Func<SagaContext<TInput, TItem>, string> id, Func<SagaContext<TInput, TItem>, ISagaInput<TSaga>> input)
        where TSaga : SagaDefinition
        => Then(_step.DoSaga(WithItem(id), WithItem(input)));

    /// <inheritdoc cref="SagaStepBuilder{TInput}.UndoSaga"/>
    public SagaLoopBuilder<TInput, TItem> UndoSaga<TSaga>(
        Func<SagaContext<TInput, TItem>, string> id, Func<SagaContext<TInput, TItem>, ISagaInput<TSaga>> input)
        where TSaga : SagaDefinition
        => Then(_step.UndoSaga(WithItem(id), WithItem(input)));

    /// <summary>Sets the command that undoes an item. It is sent for each item that was or may have been done.</summary>
    /// <typeparam name="TTarget">The entity class that handles the command.</typeparam>
    /// <param name="key">Returns the entity's id.</param>
    /// <param name="command">Returns the command. It must return the same command on every attempt.</param>
    public SagaLoopBuilder<TInput, TItem> Undo<TTarget>(
        Func<SagaContext<TInput, TItem>, string> key, Func<SagaContext<TInput, TItem>, ICommand<TTarget>> command)
        => Then(_step.Undo(WithItem(key), WithItem(command)));

    /// <summary>Sets the HTTP request that undoes an item. It is sent for each item that was or may have been done.</summary>
    /// <param name="command">Returns the request. It must return the same request on every attempt.</param>
    public SagaLoopBuilder<TInput, TItem> Undo(Func<SagaContext<TInput, TItem>, HttpCommand> command)
        => Then(_step.Undo(WithItem(command)));

    /// <summary>Sets the method that undoes an item. It is called for each item that was or may have been done.</summary>
    /// <typeparam name="TService">The registered service that has the method.</typeparam>
    /// <param name="method">Calls the method.</param>
    public SagaLoopBuilder<TInput, TItem> Undo<TService>(Func<TService, SagaContext<TInput, TItem>, CancellationToken, Task> method)
        where TService : notnull
        => Then(_step.Undo(WithItem(method)));

    /// <summary>Sets the call of a grain that undoes an item. It is made for each item that was or may have been done.</summary>
    /// <typeparam name="TGrain">The grain's interface.</typeparam>
    /// <param name="key">Returns the grain's key. It must return the same key on every attempt.</param>
    /// <param name="method">Calls the grain.</param>
    public SagaLoopBuilder<TInput, TItem> UndoGrain<TGrain>(
        Func<SagaContext<TInput, TItem>, string> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task> method)
        where TGrain : IGrainWithStringKey
        => Then(_step.UndoGrain(WithItem(key), WithItem(method)));

    /// <inheritdoc
    /// cref="UndoGrain{TGrain}(Func{SagaContext{TInput, TItem}, string},
    /// Func{TGrain, SagaContext{TInput, TItem}, CancellationToken, Task})"/>
    public SagaLoopBuilder<TInput, TItem> UndoGrain<TGrain>(
        Func<SagaContext<TInput, TItem>, Guid> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task> method)
        where TGrain : IGrainWithGuidKey
        => Then(_step.UndoGrain(WithItem(key), WithItem(method)));

    /// <inheritdoc
    /// cref="UndoGrain{TGrain}(Func{SagaContext{TInput, TItem}, string},
    /// Func{TGrain, SagaContext{TInput, TItem}, CancellationToken, Task})"/>
    public SagaLoopBuilder<TInput, TItem> UndoGrain<TGrain>(
        Func<SagaContext<TInput, TItem>, long> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task> method)
        where TGrain : IGrainWithIntegerKey
        => Then(_step.UndoGrain(WithItem(key), WithItem(method)));

    /// <inheritdoc cref="SagaStepBuilder{TInput}.WithoutUndo"/>
    public SagaLoopBuilder<TInput, TItem> WithoutUndo() => Then(_step.WithoutUndo());

    /// <inheritdoc cref="SagaStepBuilder{TInput}.ConcurrencyMax"/>
    public SagaLoopBuilder<TInput, TItem> ConcurrencyMax(int calls) => Then(_step.ConcurrencyMax(calls));

    /// <inheritdoc cref="SagaStepBuilder{TInput}.RateLimit"/>
    public SagaLoopBuilder<TInput, TItem> RateLimit(string name, int perSecond) => Then(_step.RateLimit(name, perSecond));

    /// <inheritdoc cref="SagaStepBuilder{TInput}.KeyLifetime"/>
    public SagaLoopBuilder<TInput, TItem> KeyLifetime(TimeSpan lifetime) => Then(_step.KeyLifetime(lifetime));

    /// <summary>
    /// Sets how many items are done, or undone, at the same time. The next ones begin when all of these have ended. 1 to 100. Default: 10.
    /// </summary>
    public SagaLoopBuilder<TInput, TItem> Parallelism(int items) => Then(_step.Parallelism(items));

    /// <inheritdoc cref="SagaStepBuilder{TInput}.Timeout"/>
    public SagaLoopBuilder<TInput, TItem> Timeout(TimeSpan timeout) => Then(_step.Timeout(timeout));

    /// <inheritdoc cref="SagaStepBuilder{TInput}.Retry"/>
    public SagaLoopBuilder<TInput, TItem> Retry(SagaRetry retry) => Then(_step.Retry(retry));

    /// <inheritdoc cref="SagaStepBuilder{TInput}.RetryUndo"/>
    public SagaLoopBuilder<TInput, TItem> RetryUndo(SagaRetry retry) => Then(_step.RetryUndo(retry));

    // The step of a loop gets the contexts that its LoopSource makes.
    private static Func<SagaContext<TInput>, TValue> WithItem<TValue>(Func<SagaContext<TInput, TItem>, TValue> lambda)
    {
        ArgumentNullException.ThrowIfNull(lambda);
        return context => lambda((SagaContext<TInput, TItem>)context);
    }

    private static Func<TService, SagaContext<TInput>, CancellationToken, TTask> WithItem<TService, TTask>(
        Func<TService, SagaContext<TInput, TItem>, CancellationToken, TTask> method)
    {
        ArgumentNullException.ThrowIfNull(method);
        return (service, context, cancellationToken) => method(service, (SagaContext<TInput, TItem>)context, cancellationToken);
    }

    private SagaLoopBuilder<TInput, TItem> Then(SagaStepBuilder<TInput> _) => this;
}

/// <summary>What a loop knows about its items, without their type as a type argument.</summary>
/// <param name="ItemType">The type of an item.</param>
/// <param name="List">Returns the items as JSON text, or null.</param>
/// <param name="WithItem">Adds an item to a context.</param>
internal sealed record LoopSource<TInput>(
    Type ItemType, Func<SagaContext<TInput>, IEnumerable<string>?> List, Func<SagaContext<TInput>, LoopItem, SagaContext<TInput>> WithItem)
    where TInput : class
{
    internal static LoopSource<TInput> Of<TItem>(Func<SagaContext<TInput>, IEnumerable<TItem>> items) => new(
        typeof(TItem),
        context => items(context)?.Select(ActorsJson.Write),
        (context, item) => new SagaContext<TInput, TItem>(context, item));
}
