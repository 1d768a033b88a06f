using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Actors.Calls;
using Actors.Commands;
using Actors.Contracts;
using Actors.Entities.Queries;
using Actors.Entities.Reads;
using Actors.Records;

namespace Actors.Entities;

/// <summary>
/// Sends commands to entities, and lists them. Get it from <see cref="ActorsClient.Entities"/>:
/// <code>
/// var apples = client.Entities.Get&lt;Stock&gt;("apple");
/// StockLevel level = await apples.ExecuteAsync(new Restock(10));
/// StockState? state = (await apples.DescribeAsync())?.State;
/// </code>
/// </summary>
public sealed class EntityClient
{
    private readonly GrainCalls _calls;

    internal EntityClient(GrainCalls calls, TimeProvider time)
    {
        _calls = calls;
        Cache = new EntityCache((type, id) => DescribeAsync(type, id, CancellationToken.None), calls.Options.ReadCacheBytesMax, time);
        Batches = new EntityBatches(calls, Cache, time);
        Observers = new Observers<EntityDescription>(time);
    }

    internal Observers<EntityDescription> Observers { get; }

    internal EntityCache Cache { get; }

    internal EntityBatches Batches { get; }

    internal GrainCalls Calls => _calls;

    /// <summary>Returns a handle for an entity. It does not call the service, and the entity need not exist.</summary>
    /// <typeparam name="TEntity">The entity class, which has an <see cref="EntityAttribute"/>.</typeparam>
    /// <param name="id">The entity's id: 1 to 512 bytes of UTF-8 without control characters and '/'.</param>
    /// <exception cref="EntityRefusedException">The id is invalid.</exception>
    public EntityHandle<TEntity> Get<TEntity>(string id)
        where TEntity : class
    {
        var type = EntityHandle<TEntity>.TypeName;
        if (Validate(type, id) is { } refusal) throw new EntityRefusedException(type, id, refusal);
        return new EntityHandle<TEntity>(this, id);
    }

    /// <summary>Executes a command that is given as JSON. Use it if the entity class is not available.</summary>
    /// <param name="type">The entity type, such as "stock".</param>
    /// <param name="id">The entity's id.</param>
    /// <param name="command">The command's name in kebab case.</param>
    /// <param name="json">The command as JSON text.</param>
    /// <param name="options">The request id and preconditions.</param>
    /// <param name="cancellationToken">Stops waiting. The command may still be executed.</param>
    /// <exception cref="EntityRefusedException">The command was refused.</exception>
    /// <exception cref="ActorsException">The call failed; see <see cref="ActorsException.Code"/>.</exception>
    public async Task<Executed> ExecuteAsync(
        string type, string id, string command, string json, ExecuteOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (Validate(type, id) is { } wrong) throw new EntityRefusedException(type, id, wrong);
        var call = CallOf(command, RequestLimit.Require(json), options);
        var attempts = 0;
        var reply = await _calls.Admission.RunAsync(new CallTarget(type, id), SendAsync, cancellationToken).ConfigureAwait(false);
        return Accept(type, id, reply);

        Task<CommandReply> SendAsync() => _calls.InvokeAsync(AttemptAsync, repeatable: call.RequestId is not null, cancellationToken);

        Task<CommandReply> AttemptAsync(CancellationToken attempt) => Grain(type, id).ExecuteAsync(ForAttempt(call, ++attempts), attempt);
    }

    /// <summary>Returns the entity, or null if it does not exist.</summary>
    /// <exception cref="EntityRefusedException">The entity type is unknown, or the id is invalid.</exception>
    public async Task<EntityDescription?> DescribeAsync(string type, string id, CancellationToken cancellationToken = default)
        => (await FindAsync(type, id, cancellationToken).ConfigureAwait(false)).Entity;

    /// <summary>
    /// Returns the entity now and after each change, until cancelled. An item is null if the entity does not exist. Versions never
    /// decrease, and changes in quick succession may be returned as one.
    /// </summary>
    /// <exception cref="EntityRefusedException">
    /// The type is unknown, the id is invalid, the entity was <see cref="ActorsErrorCode.Purged"/>, or a restore has lost a version that
    /// was returned (<see cref="ActorsErrorCode.VersionAhead"/>).
    /// </exception>
    /// <exception cref="ActorsException">The service does not respond.</exception>
    public IAsyncEnumerable<EntityDescription?> ObserveAsync(string type, string id, CancellationToken cancellationToken = default)
    {
        if (Validate(type, id) is { } wrong) throw new EntityRefusedException(type, id, wrong);
        return Observer<EntityDescription>.ReadAllAsync(() => Observe(type, id, seenVersion: null), _calls.Stopping, cancellationToken);
    }

    /// <summary>
    /// Returns the timers of an entity and its pending sends, which can outlast it. Returns null if it does not exist and has left none.
    /// </summary>
    /// <exception cref="ActorsException">The type is unknown, the id is invalid, or the call failed.</exception>
    public async Task<IReadOnlyList<TimerDescription>?> ListTimersAsync(
        string type, string id, CancellationToken cancellationToken = default)
    {
        var (entity, timers) = await FindAsync(type, id, cancellationToken).ConfigureAwait(false);
        return entity is null && timers.Count == 0 ? null : timers;
    }

    /// <summary>Returns the entity as current as the options require, or null if it does not exist.</summary>
    /// <param name="type">The entity type, such as "stock".</param>
    /// <param name="id">The entity's id.</param>
    /// <param name="options">The version and the age that the caller accepts. Null for a linearizable read.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="EntityRefusedException">The request is invalid, or <see cref="ActorsErrorCode.VersionAhead"/>.</exception>
    /// <exception cref="ActorsException">No copy fits, and the call failed; see <see cref="ActorsException.Code"/>.</exception>
    public async Task<EntityDescription?> ReadAsync(
        string type, string id, ReadOptions? options, CancellationToken cancellationToken = default)
    {
        if (options is null) return await DescribeAsync(type, id, cancellationToken).ConfigureAwait(false);
        if ((Validate(type, id) ?? ReadRequirement.Validate(options)) is { } wrong) throw new EntityRefusedException(type, id, wrong);
        cancellationToken.ThrowIfCancellationRequested();
        var requirement = ReadRequirement.Of(options);
        var reading = requirement.IsLinearizable
            ? DescribeAsync(type, id, cancellationToken)
            : Cache.ReadAsync(type, id, requirement, cancellationToken);
        var entity = await reading.ConfigureAwait(false);
        return requirement.Check(entity) is { } ahead ? throw new EntityRefusedException(type, id, ahead) : entity;
    }

    /// <summary>Reads up to 10,000 entities, and returns an outcome for each, in the same order. They are no snapshot.</summary>
    /// <exception cref="ActorsException">There are too many items. Nothing was read.</exception>
    public async Task<IReadOnlyList<BatchOutcome<EntityDescription?>>> ReadManyAsync(
        IEnumerable<BatchRead> reads, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reads);
        return await Batches.ReadAsync(Batch.Take(reads), ReadItemAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Executes up to 10,000 commands, and returns an outcome for each, in the same order. They are no transaction. The commands of one
    /// entity are executed in order.
    /// </summary>
    /// <remarks>
    /// A command is not attempted if the batch has already run for 30 s, or for three times a <c>CallTimeout</c> that you have set. Send
    /// only the unfinished commands again, because a repeat of the whole batch may never finish.
    /// </remarks>
    /// <param name="commands">The commands.</param>
    /// <param name="cancellationToken">Stops the batch. Any of its commands may have been executed.</param>
    /// <exception cref="ActorsException">There are too many items. Nothing was executed.</exception>
    public async Task<IReadOnlyList<BatchOutcome<Executed>>> ExecuteManyAsync(
        IEnumerable<BatchCommand> commands, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(commands);
        return await Batches.ExecuteAsync(Batch.Take(commands), (_, send, _) => send(), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Cancels a timer of an entity, or retries one that has failed. Handlers set and cancel timers with their results.</summary>
    /// <param name="type">The entity type, such as "stock".</param>
    /// <param name="id">The entity's id.</param>
    /// <param name="action">The timer, and what to do with it.</param>
    /// <param name="cancellationToken">Stops waiting. The action may still be carried out.</param>
    /// <exception cref="EntityRefusedException">The entity has no such timer, or the action is invalid.</exception>
    /// <exception cref="ActorsException">The call failed; see <see cref="ActorsException.Code"/>.</exception>
    public async Task ActOnTimerAsync(string type, string id, ActOnTimer action, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(action);
        if (Validate(type, id) is { } wrong) throw new EntityRefusedException(type, id, wrong);
        var grain = _calls.Grain<ITimerGrain>(EntityAttribute.KindOf(type), id);
        var request = action with { RequestId = action.RequestId ?? RequestIds.New() };
        var reply = await _calls.InvokeAsync(attempt => grain.ActOnTimerAsync(request, attempt), repeatable: true, cancellationToken)
            .ConfigureAwait(false);
        if (reply is CommandReply.Refused refused) throw new EntityRefusedException(type, id, refused.Refusal);
    }

    /// <summary>Returns one page of entities, ordered by id. <see cref="EntityDescription.As{TState}"/> reads their states.</summary>
    /// <exception cref="ActorsException">The entity type is unknown, or the request is invalid.</exception>
    public Task<Page<EntityDescription>> ListAsync(ListEntities request, CancellationToken cancellationToken = default)
        => _calls.ListAsync(attempt => Index().ListAsync(request, attempt), cancellationToken);

    /// <summary>Returns all entities that match, and reads them page by page.</summary>
    public async IAsyncEnumerable<EntityDescription> ListAllAsync(
        ListEntities request, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var page = await ListAsync(request, cancellationToken).ConfigureAwait(false);
            foreach (var entity in page.Items) yield return entity;
            if (page.NextCursor is not { } next) yield break;
            request = request with { Cursor = next };
        }
    }

    /// <summary>Counts the entities that match. The request's cursor and limit are ignored.</summary>
    /// <remarks>The count can include entities that have expired within the last second.</remarks>
    /// <exception cref="ActorsException">The entity type is unknown, or the request is invalid.</exception>
    public Task<long> CountAsync(ListEntities request, CancellationToken cancellationToken = default)
        => _calls.CountAsync(attempt => Index().CountAsync(request, attempt), cancellationToken);

    /// <summary>Begins a query by members of the state. Continue with <c>Where</c>, <c>OrderBy</c> or <c>OrderByDescending</c>.</summary>
    /// <typeparam name="TEntity">The entity class, which has an <see cref="IndexedAttribute"/>.</typeparam>
    /// <param name="prefix">The prefix of the ids. Default: all ids.</param>
    public IEntitySet<TEntity> Query<TEntity>(string prefix = "")
        where TEntity : class
        => new EntitySet<TEntity>(this, prefix ?? throw new ArgumentNullException(nameof(prefix)));

    /// <summary>Returns one page of a query that is given as text. Use it if the entity class is not available.</summary>
    /// <exception cref="ActorsException">The query is invalid, no index fits, or the index is being built.</exception>
    public Task<QueryPage<EntityDescription>> QueryAsync(QueryEntities request, CancellationToken cancellationToken = default)
        => QueryCalls.PageAsync(_calls, request, cancellationToken);

    /// <summary>Counts the entities that match a query that is given as text. The request's cursor and limit are ignored.</summary>
    /// <exception cref="ActorsException">The query is invalid, no index fits, or the index is being built.</exception>
    public Task<QueryCount> CountMatchesAsync(QueryEntities request, CancellationToken cancellationToken = default)
        => QueryCalls.CountAsync(_calls, request, cancellationToken);

    /// <summary>Returns the entity types of a silo, with their commands and JSON schemas.</summary>
    public async Task<ImmutableArray<EntityTypeDescription>> ListTypesAsync(CancellationToken cancellationToken = default)
        => (await _calls.ListAsync(attempt => Index().ListTypesAsync(attempt), cancellationToken).ConfigureAwait(false)).Items;

    internal Observer<EntityDescription> Observe(string type, string id, long? seenVersion) => Validate(type, id) is { } wrong
        ? throw new EntityRefusedException(type, id, wrong)
        : Observers.Join(new ObservedEntity(_calls, type, id), seenVersion);

    internal Task<EntityDescription?> ReadItemAsync(BatchRead item, CancellationToken cancellationToken)
        => ReadAsync(item.Type, item.Id, item.Options, cancellationToken);

    internal static CommandCall CallOf(string command, string json, ExecuteOptions? options) => new()
    {
        Command = command,
        Body = json,
        RequestId = options is { AtMostOnce: true } ? null : options?.RequestId ?? RequestIds.New(),
        IfVersion = options?.IfVersion,
        IfExists = options is { IfExists: true },
        Fence = options?.Fence,
        KeepsReply = options is { AtMostOnce: false, RequestId: not null },
        RepeatedFor = options?.RequestId is null ? null : RepeatedWork.Span,
        KnowsHandlerFailures = true,
        HasUniqueId = options?.RequestId is null,
    };

    /// <summary>An earlier attempt may still arrive. Only a receipt keeps it from contradicting the reply to a repeat.</summary>
    internal static CommandCall ForAttempt(CommandCall call, int attempt) => attempt == 1 ? call : call with { KeepsReply = true };

    internal static Executed Accept(string type, string id, CommandReply reply) => reply switch
    {
        CommandReply.Done done => new Executed(done.Body, done.Version, done.Replayed),
        CommandReply.Refused refused => throw new EntityRefusedException(type, id, refused.Refusal),
        _ => throw new InvalidOperationException($"Unknown reply {reply.GetType().Name}. Update the client."),
    };

    internal static IEntityGrain Grain(GrainCalls calls, string type, string id)
        => calls.Grain<IEntityGrain>(EntityAttribute.KindOf(type), id);

    private async Task<(EntityDescription? Entity, IReadOnlyList<TimerDescription> Timers)> FindAsync(
        string type, string id, CancellationToken cancellationToken)
    {
        if (Validate(type, id) is { } wrong) throw new EntityRefusedException(type, id, wrong);
        var reply = await _calls.Admission.RunAsync(new CallTarget(type, id), SendAsync, cancellationToken).ConfigureAwait(false);
        return reply switch
        {
            EntityReply.Found found => (found.Entity, found.Entity.Timers),
            EntityReply.Refused { Refusal.Code: ActorsErrorCode.NotFound } missing => (null, missing.Sends),
            EntityReply.Refused refused => throw new EntityRefusedException(type, id, refused.Refusal),
            _ => throw new InvalidOperationException($"Unknown reply {reply.GetType().Name}. Update the client."),
        };

        Task<EntityReply> SendAsync() => _calls.ReadAsync(attempt => Grain(type, id).DescribeAsync(attempt), cancellationToken);
    }

    internal static Refusal? Validate(string type, string id) => Names.ValidateType("entity type", type) ?? Names.Validate("entity id", id);

    private IEntityGrain Grain(string type, string id) => Grain(_calls, type, id);

    private IEntityIndexGrain Index() => _calls.Grain<IEntityIndexGrain>(GrainTypes.EntityIndex, "0");
}
