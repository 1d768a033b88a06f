using Actors.Commands;

namespace Actors.Sagas;

/// <summary>Sets the command of a step that was added with a <see cref="StepResult{TResult}"/>. Its reply must have that type.</summary>
/// <typeparam name="TInput">The saga's input.</typeparam>
/// <typeparam name="TResult">The step's result.</typeparam>
public sealed class SagaResultBuilder<TInput, TResult>
    where TInput : class
    where TResult : notnull
{
    private readonly SagaStepBuilder<TInput> _step;

    internal SagaResultBuilder(SagaStepBuilder<TInput> step)
    {
        _step = step;
        step.DeclaredType = typeof(TResult);
    }

    /// <inheritdoc cref="SagaStepBuilder{TInput}.RateLimit"/>
    public SagaResultBuilder<TInput, TResult> RateLimit(string name, int perSecond)
    {
        _step.RateLimit(name, perSecond);
        return this;
    }

    /// <summary>Sets the step's command.</summary>
    /// <typeparam name="TTarget">The entity class that handles the command.</typeparam>
    /// <param name="key">Returns the entity's id.</param>
    /// <param name="command">Returns the command. It must return the same command on every attempt.</param>
    public SagaStepBuilder<TInput> Do<TTarget>(
        Func<SagaContext<TInput>, string> key, Func<SagaContext<TInput>, ICommand<TTarget, TResult>> command)
        => _step.Do<TTarget>(key, command);

    /// <summary>Sets the step's command: an HTTP request. The response is read as the result's type when a later step reads it.</summary>
    /// <param name="command">Returns the request. It must return the same request on every attempt.</param>
    public SagaStepBuilder<TInput> Do(Func<SagaContext<TInput>, HttpCommand> command) => _step.Do(command);

    /// <inheritdoc cref="SagaStepBuilder{TInput}.DoSaga"/>
    public SagaStepBuilder<TInput> DoSaga<TSaga>(Func<SagaContext<TInput>, string> id, Func<SagaContext<TInput>, ISagaInput<TSaga>> input)
        where TSaga : SagaDefinition
        => _step.DoSaga(id, input);

    /// <summary>Sets a method of the application as the step's command. It runs at least once, so make it idempotent.</summary>
    /// <typeparam name="TService">The registered service that has the method.</typeparam>
    /// <param name="method">Calls the method.</param>
    public SagaStepBuilder<TInput> Do<TService>(Func<TService, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
        where TService : notnull
        => _step.Do<TService, TResult>(method);

    /// <summary>Sets a call of a grain as the step's command. It runs at least once, so make it idempotent.</summary>
    /// <typeparam name="TGrain">The grain's interface.</typeparam>
    /// <param name="key">Returns the grain's key. It must return the same key on every attempt.</param>
    /// <param name="method">Calls the grain.</param>
    public SagaStepBuilder<TInput> DoGrain<TGrain>(
        Func<SagaContext<TInput>, string> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithStringKey
        => _step.DoGrain<TGrain, TResult>(key, method);

    /// <inheritdoc
    /// cref="DoGrain{TGrain}(Func{SagaContext{TInput}, string}, Func{TGrain, SagaContext{TInput}, CancellationToken, Task{TResult}})"/>
    public SagaStepBuilder<TInput> DoGrain<TGrain>(
        Func<SagaContext<TInput>, Guid> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithGuidKey
        => _step.DoGrain<TGrain, TResult>(key, method);

    /// <inheritdoc
    /// cref="DoGrain{TGrain}(Func{SagaContext{TInput}, string}, Func{TGrain, SagaContext{TInput}, CancellationToken, Task{TResult}})"/>
    public SagaStepBuilder<TInput> DoGrain<TGrain>(
        Func<SagaContext<TInput>, long> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithIntegerKey
        => _step.DoGrain<TGrain, TResult>(key, method);
}

/// <summary>Sets the command of a loop that was added with a <see cref="StepResult{TResult}"/>. Its reply must have that type.</summary>
/// <typeparam name="TInput">The saga's input.</typeparam>
/// <typeparam name="TItem">An item of the list.</typeparam>
/// <typeparam name="TResult">The result of one item.</typeparam>
public sealed class SagaResultBuilder<TInput, TItem, TResult>
    where TInput : class
    where TResult : notnull
{
    private readonly SagaLoopBuilder<TInput, TItem> _loop;

    internal SagaResultBuilder(SagaLoopBuilder<TInput, TItem> loop)
    {
        _loop = loop;
        loop.Declare(typeof(TResult));
    }

    /// <inheritdoc cref="SagaStepBuilder{TInput}.RateLimit"/>
    public SagaResultBuilder<TInput, TItem, TResult> RateLimit(string name, int perSecond)
    {
        _loop.RateLimit(name, perSecond);
        return this;
    }

    /// <summary>Sets the command that is sent to an entity for each item.</summary>
    /// <typeparam name="TTarget">The entity class that handles the command.</typeparam>
    /// <param name="key">Returns the entity's id.</param>
    /// <param name="command">Returns the command. It must return the same command on every attempt.</param>
    public SagaLoopBuilder<TInput, TItem> Do<TTarget>(
        Func<SagaContext<TInput, TItem>, string> key, Func<SagaContext<TInput, TItem>, ICommand<TTarget, TResult>> command)
        => _loop.Do<TTarget>(key, command);

    /// <summary>Sets the HTTP request that is sent for each item.</summary>
    /// <param name="command">Returns the request. It must return the same request on every attempt.</param>
    public SagaLoopBuilder<TInput, TItem> Do(Func<SagaContext<TInput, TItem>, HttpCommand> command) => _loop.Do(command);

    /// <inheritdoc cref="SagaStepBuilder{TInput}.DoSaga"/>
    public SagaLoopBuilder<TInput, TItem> DoSaga<TSaga>(
        Func<SagaContext<TInput, TItem>, string> id, Func<SagaContext<TInput, TItem>, ISagaInput<TSaga>> input)
        where TSaga : SagaDefinition
        => _loop.DoSaga(id, input);

    /// <summary>Sets the method that is called for each item. It runs at least once, so make it idempotent.</summary>
    /// <typeparam name="TService">The registered service that has the method.</typeparam>
    /// <param name="method">Calls the method.</param>
    public SagaLoopBuilder<TInput, TItem> Do<TService>(
        Func<TService, SagaContext<TInput, TItem>, CancellationToken, Task<TResult>> method)
        where TService : notnull
        => _loop.Do<TService, TResult>(method);

    /// <summary>Sets the call of a grain that is made for each item. It runs at least once, so make it idempotent.</summary>
    /// <typeparam name="TGrain">The grain's interface.</typeparam>
    /// <param name="key">Returns the grain's key. It must return the same key on every attempt.</param>
    /// <param name="method">Calls the grain.</param>
    public SagaLoopBuilder<TInput, TItem> DoGrain<TGrain>(
        Func<SagaContext<TInput, TItem>, string> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithStringKey
        => _loop.DoGrain<TGrain, TResult>(key, method);

    /// <inheritdoc
    /// cref="DoGrain{TGrain}(Func{SagaContext{TInput, TItem}, string},
    /// Func{TGrain, SagaContext{TInput, TItem}, CancellationToken, Task{TResult}})"/>
    public SagaLoopBuilder<TInput, TItem> DoGrain<TGrain>(
        Func<SagaContext<TInput, TItem>, Guid> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithGuidKey
        => _loop.DoGrain<TGrain, TResult>(key, method);

    /// <inheritdoc
    /// cref="DoGrain{TGrain}(Func{SagaContext{TInput, TItem}, string},
    /// Func{TGrain, SagaContext{TInput, TItem}, CancellationToken, Task{TResult}})"/>
    public SagaLoopBuilder<TInput, TItem> DoGrain<TGrain>(
        Func<SagaContext<TInput, TItem>, long> key, Func<TGrain, SagaContext<TInput, TItem>, CancellationToken, Task<TResult>> method)
        where TGrain : IGrainWithIntegerKey
        => _loop.DoGrain<TGrain, TResult>(key, method);
}
