using Actors.Commands;
using Actors.Contracts;

namespace Actors.Entities;

/// <summary>Sends commands to one entity. Get it from <see cref="EntityClient.Get{TEntity}"/>.</summary>
/// <typeparam name="TEntity">The entity class, which has an <see cref="EntityAttribute"/>.</typeparam>
public sealed class EntityHandle<TEntity> : IEntityHandle<TEntity>
    where TEntity : class
{
    private readonly EntityClient _entities;

    internal EntityHandle(EntityClient entities, string id)
    {
        _entities = entities;
        Id = id;
    }

    /// <summary>The entity's id.</summary>
    public string Id { get; }

    internal EntityClient Entities => _entities;

    // Not an initializer: its exception would hide what is wrong with the class.
    internal static string TypeName => field ??= TargetAttribute.KindOf(typeof(TEntity))[EntityAttribute.KindPrefix.Length..];

    /// <summary>
    /// Executes a command and returns its reply. If the call fails it is retried, but the command is executed at most once.
    /// </summary>
    /// <param name="command">A command of <typeparamref name="TEntity"/>.</param>
    /// <param name="options">The request id and preconditions.</param>
    /// <param name="cancellationToken">Stops waiting. The command may still be executed.</param>
    /// <exception cref="EntityRefusedException">The command was refused.</exception>
    /// <exception cref="ActorsException">The call failed; see <see cref="ActorsException.Code"/>.</exception>
    public async Task<TReply> ExecuteAsync<TReply>(
        ICommand<TEntity, TReply> command, ExecuteOptions? options = null, CancellationToken cancellationToken = default)
        where TReply : notnull
        => (await ExecuteVersionedAsync(command, options, cancellationToken).ConfigureAwait(false)).Reply;

    /// <summary>Executes a command and returns its reply with the entity's version.</summary>
    /// <inheritdoc cref="ExecuteAsync{TReply}"/>
    public async Task<Executed<TReply>> ExecuteVersionedAsync<TReply>(
        ICommand<TEntity, TReply> command, ExecuteOptions? options = null, CancellationToken cancellationToken = default)
        where TReply : notnull
        => (await ExecuteVersionedAsync((ICommand<TEntity>)command, options, cancellationToken).ConfigureAwait(false)).As<TReply>();

    /// <summary>Executes a command that has no reply. If the call fails it is retried, but the command is executed at most once.</summary>
    /// <inheritdoc cref="ExecuteAsync{TReply}"/>
    public Task ExecuteAsync(ICommand<TEntity> command, ExecuteOptions? options = null, CancellationToken cancellationToken = default)
        => ExecuteVersionedAsync(command, options, cancellationToken);

    /// <summary>Executes a command that has no reply, and returns the entity's version.</summary>
    /// <inheritdoc cref="ExecuteAsync{TReply}"/>
    public async Task<Executed> ExecuteVersionedAsync(
        ICommand<TEntity> command, ExecuteOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        var json = RequestJson.Write(command);
        var name = WireNames.Of(command.GetType());
        return await _entities.ExecuteAsync(TypeName, Id, name, json, options, cancellationToken).ConfigureAwait(false);
    }

    Task<EntityDescription?> IEntityHandle<TEntity>.DescribeAsync(CancellationToken cancellationToken)
        => _entities.DescribeAsync(TypeName, Id, cancellationToken);

    Task<EntityDescription?> IEntityHandle<TEntity>.ReadTextAsync(ReadOptions? options, CancellationToken cancellationToken)
        => _entities.ReadAsync(TypeName, Id, options, cancellationToken);

    (EntityClient Entities, string Type, string Id) IEntityHandle<TEntity>.ObservedAddress => (_entities, TypeName, Id);
}

/// <summary>
/// An <see cref="EntityHandle{TEntity}"/>. Through this interface, the compiler finds the type of the entity's state.
/// </summary>
public interface IEntityHandle<out TEntity>
    where TEntity : class
{
    /// <summary>Returns the entity with its state as JSON text, or null if it does not exist.</summary>
    Task<EntityDescription?> DescribeAsync(CancellationToken cancellationToken);

    // Applications have implemented this interface in their tests. A linearizable read is current enough for all options.
    internal Task<EntityDescription?> ReadTextAsync(ReadOptions? options, CancellationToken cancellationToken)
        => DescribeAsync(cancellationToken);

    internal (EntityClient Entities, string Type, string Id) ObservedAddress
        => throw new NotSupportedException("Only a handle from ActorsClient.Entities.Get can be observed. In tests, use ActorsTestHost.");
}

/// <summary>The result of a command.</summary>
/// <param name="Reply">The reply.</param>
/// <param name="Version">The entity's version after the command.</param>
/// <param name="Replayed">Whether this is the stored reply of an earlier attempt.</param>
[GenerateSerializer, Alias("Actors.Entities.Executed`1")]
public sealed record Executed<TReply>([property: Id(0)] TReply Reply, [property: Id(1)] long Version, [property: Id(2)] bool Replayed);

/// <summary>The result of a command that was given as JSON.</summary>
/// <param name="Body">The reply as JSON text.</param>
/// <param name="Version">The entity's version after the command.</param>
/// <param name="Replayed">Whether this is the stored reply of an earlier attempt.</param>
[GenerateSerializer, Immutable, Alias("Actors.Entities.Executed")]
public sealed record Executed([property: Id(0)] string Body, [property: Id(1)] long Version, [property: Id(2)] bool Replayed)
{
    /// <summary>Reads the reply. Members that another build has added are ignored.</summary>
    /// <typeparam name="TReply">The type of the reply, as in the command's <see cref="ICommand{TTarget, TReply}"/>.</typeparam>
    /// <exception cref="System.Text.Json.JsonException">The reply does not match <typeparamref name="TReply"/>.</exception>
    public Executed<TReply> As<TReply>() => new(StoredJson.Default.Read<TReply>(Body), Version, Replayed);
}
