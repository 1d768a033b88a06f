using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Actors.Calls;
using Actors.Contracts;
using Actors.Erasure;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>
/// Starts, finds and lists sagas. Get it from <see cref="ActorsClient.Sagas"/>:
/// <code>
/// SagaHandle saga = await client.Sagas.StartAsync("o-1", new PlaceOrderInput("o-1", "apple", 2, 9.5m, card));
/// SagaDescription result = await saga.ResultAsync();
/// </code>
/// All calls can be repeated: starting a saga again with the same id and input finds the saga that was started.
/// </summary>
public sealed class SagaClient
{
    private readonly GrainCalls _calls;
    private readonly TimeProvider _time;

    internal SagaClient(GrainCalls calls, TimeProvider time)
    {
        _calls = calls;
        _time = time;
        Observers = new Observers<SagaDescription>(time);
    }

    internal Observers<SagaDescription> Observers { get; }

    /// <summary>Returns a handle for a saga. It does not call the service, and the saga need not exist.</summary>
    /// <exception cref="ActorsException">The definition's name or the id is invalid.</exception>
    public SagaHandle Get(string definition, string id) => Names.ValidateType("saga definition", definition) is { } wrongName
        ? throw new ActorsException(wrongName)
        : Names.Validate("saga id", id) is { } wrongId
            ? throw new ActorsException(wrongId)
            : new SagaHandle(_calls, _time, Observers, definition, id);

    /// <summary>Returns a handle for a saga. It does not call the service, and the saga need not exist.</summary>
    public SagaHandle Get<TDefinition>(string id)
        where TDefinition : SagaDefinition
        => Get(SagaDefinition.NameOf(typeof(TDefinition)), id);

    /// <summary>Starts the saga that an input names, once per id. Returns when the start is durable.</summary>
    /// <param name="id">The saga's id, unique within its definition, such as an order number.</param>
    /// <param name="input">The input. Leave out the type argument, so that the compiler takes it from the input.</param>
    /// <param name="tags">Tags to find the saga by.</param>
    /// <param name="cancellationToken">Stops waiting. The saga may still start.</param>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.SagaInputDiffers"/>, <see cref="ActorsErrorCode.UnknownSagaDefinition"/>,
    /// <see cref="ActorsErrorCode.InvalidRequest"/>, or the call failed.
    /// </exception>
    [OverloadResolutionPriority(-1)] // So "new()" as the input of a named saga stays an object.
    public Task<SagaHandle> StartAsync<TDefinition>(
        string id, ISagaInput<TDefinition> input, IEnumerable<string>? tags = null, CancellationToken cancellationToken = default)
        where TDefinition : SagaDefinition
        => StartAsync<TDefinition>(id, (object)input, tags, cancellationToken);

    /// <summary>Starts a saga, once per id. Returns when the start is durable. The saga then continues without the caller.</summary>
    /// <param name="id">The saga's id, unique within its definition, such as an order number.</param>
    /// <param name="input">The input, of the definition's input type.</param>
    /// <param name="tags">Tags to find the saga by.</param>
    /// <param name="cancellationToken">Stops waiting. The saga may still start.</param>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.SagaInputDiffers"/>, <see cref="ActorsErrorCode.UnknownSagaDefinition"/>,
    /// <see cref="ActorsErrorCode.InvalidRequest"/>, or the call failed.
    /// </exception>
    public async Task<SagaHandle> StartAsync<TDefinition>(
        string id, object input, IEnumerable<string>? tags = null, CancellationToken cancellationToken = default)
        where TDefinition : SagaDefinition
    {
        ArgumentNullException.ThrowIfNull(input);
        var json = RequestJson.Write(input);
        return (await StartAsync(SagaDefinition.NameOf(typeof(TDefinition)), id, json, tags, cancellationToken).ConfigureAwait(false)).Handle;
    }

    /// <summary>
    /// Starts a saga with an input that is given as JSON, as
    /// <see cref="StartAsync{TDefinition}(string, object, IEnumerable{string}, CancellationToken)"/> does. Use it if the
    /// definition class is not available.
    /// </summary>
    /// <param name="definition">The definition's name.</param>
    /// <param name="id">The saga's id, unique within its definition.</param>
    /// <param name="input">The input as JSON text.</param>
    /// <param name="tags">Tags to find the saga by.</param>
    /// <param name="cancellationToken">Stops waiting. The saga may still start.</param>
    public async Task<SagaStart> StartAsync(
        string definition, string id, string input, IEnumerable<string>? tags = null, CancellationToken cancellationToken = default)
    {
        var handle = Get(definition, id);
        var nonce = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
        var start = new StartSaga { Input = RequestLimit.Require(input), Tags = [.. tags ?? []], Nonce = nonce };
        var done = await handle.SubmitAsync((grain, attempt) => grain.StartAsync(start, attempt), cancellationToken).ConfigureAwait(false);
        return new SagaStart(handle, done.Saga, done.Created);
    }

    /// <summary>Returns one page of sagas, ordered by definition and id.</summary>
    /// <exception cref="ActorsException">The request is invalid.</exception>
    public Task<Page<SagaDescription>> ListAsync(ListSagas request, CancellationToken cancellationToken = default)
        => _calls.ListAsync(attempt => Index.ListAsync(request, attempt), cancellationToken);

    /// <summary>Counts the sagas that match. The request's cursor and limit are ignored.</summary>
    public async Task<long> CountAsync(ListSagas request, CancellationToken cancellationToken = default)
        => (await CountByStatusAsync(request, cancellationToken).ConfigureAwait(false)).Sum(one => one.Count);

    /// <summary>Counts the sagas that match, for each of the requested statuses. The request's cursor and limit are ignored.</summary>
    public async Task<ImmutableArray<SagaCount>> CountByStatusAsync(ListSagas request, CancellationToken cancellationToken = default)
        => (await _calls.ListAsync(attempt => Index.CountAsync(request, attempt), cancellationToken).ConfigureAwait(false)).Items;

    /// <inheritdoc cref="IPurgeIndexGrain.ListAsync"/>
    internal Task<Page<SagaDescription>> ListForPurgeAsync(ListSagas filter, CancellationToken cancellationToken)
        => _calls.ListAsync(
            attempt => _calls.Grain<IPurgeIndexGrain>(GrainTypes.PurgeIndex, "0").ListAsync(filter, attempt), cancellationToken);

    /// <inheritdoc cref="ISagaIndexGrain.ReadClockAsync"/>
    internal Task<DateTimeOffset> ReadClockAsync(CancellationToken cancellationToken)
        => _calls.ReadAsync(attempt => Index.ReadClockAsync(attempt), cancellationToken);

    /// <summary>Returns the saga classes of a silo and the newest version of each definition in JSON, by name, the newest version first.</summary>
    public async Task<ImmutableArray<SagaDefinitionDescription>> ListDefinitionsAsync(CancellationToken cancellationToken = default)
        => (await _calls.ListAsync(attempt => Index.ListDefinitionsAsync(attempt), cancellationToken).ConfigureAwait(false)).Items;

    /// <summary>Adds a version of a saga definition in JSON. New sagas start with the highest version. It can be repeated with the same document.</summary>
    /// <param name="definition">The definition's name.</param>
    /// <param name="version">The version, 1 or more.</param>
    /// <param name="document">The definition as JSON text.</param>
    /// <param name="cancellationToken">Stops waiting. The version may still be added.</param>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.InvalidSagaDefinition"/>, <see cref="ActorsErrorCode.SagaDefinitionConflict"/>, or the call failed.
    /// </exception>
    public async Task<SagaDefinitionReply.Done> DefineAsync(string definition, int version, string document, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(document);
        var grain = Definition(definition);
        return Accept(await _calls.InvokeAsync(attempt => grain.DefineAsync(version, document, attempt), repeatable: true, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Returns a version of a saga definition in JSON, as JSON text.</summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.UnknownSagaDefinition"/>, or the call failed.</exception>
    public async Task<string> ReadDefinitionAsync(string definition, int version, CancellationToken cancellationToken = default)
    {
        var grain = Definition(definition);
        return Accept(await _calls.ReadAsync(attempt => grain.DescribeAsync(version, attempt), cancellationToken).ConfigureAwait(false)).Document;
    }

    /// <summary>
    /// Deletes a version of a saga definition in JSON, if all its sagas have ended. New sagas get the highest version that is left.
    /// </summary>
    /// <param name="definition">The definition's name.</param>
    /// <param name="version">The version.</param>
    /// <param name="cancellationToken">Stops waiting. The version may still be deleted.</param>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.SagaDefinitionInUse"/>, <see cref="ActorsErrorCode.UnknownSagaDefinition"/>, or the call failed.
    /// </exception>
    public async Task DeleteDefinitionAsync(string definition, int version, CancellationToken cancellationToken = default)
    {
        var grain = Definition(definition);
        var found = await _calls.ReadAsync(attempt => grain.DescribeAsync(version, attempt), cancellationToken).ConfigureAwait(false);
        var hash = Accept(found).Plan.Hash;
        var refusal = await _calls.InvokeAsync(attempt => grain.DeleteAsync(version, hash, attempt), repeatable: true, cancellationToken)
            .ConfigureAwait(false);
        if (refusal is not null) throw new ActorsException(refusal);
    }

    private static SagaDefinitionReply.Done Accept(SagaDefinitionReply reply)
        => reply is SagaDefinitionReply.Refused refused ? throw new ActorsException(refused.Refusal) : (SagaDefinitionReply.Done)reply;

    private ISagaDefinitionGrain Definition(string name) => Names.ValidateType("saga definition", name) is { } wrong
        ? throw new ActorsException(wrong)
        : _calls.Grain<ISagaDefinitionGrain>(GrainTypes.SagaDefinition, name);

    internal GrainCalls Calls => _calls;

    private ISagaIndexGrain Index => _calls.Grain<ISagaIndexGrain>(GrainTypes.SagaIndex, "0");
}
