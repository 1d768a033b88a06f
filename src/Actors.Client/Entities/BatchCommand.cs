using Actors.Commands;
using Actors.Contracts;

namespace Actors.Entities;

/// <summary>One command of <see cref="EntityClient.ExecuteManyAsync"/>.</summary>
/// <param name="Type">The entity type, such as "stock".</param>
/// <param name="Id">The entity's id.</param>
/// <param name="Command">The command's name in kebab case.</param>
/// <param name="Json">The command as JSON text.</param>
/// <param name="Options">The request id and preconditions.</param>
public sealed record BatchCommand(string Type, string Id, string Command, string Json, ExecuteOptions? Options = null)
{
    /// <summary>The command as JSON text, of at most 2 MiB.</summary>
    public string Json { get; init; } = RequestLimit.Require(Json);

    /// <summary>Creates the command for an entity whose class is available.</summary>
    /// <param name="id">The entity's id.</param>
    /// <param name="command">The command, which names its entity class.</param>
    /// <param name="options">The request id and preconditions.</param>
    public static BatchCommand For<TEntity, TReply>(string id, ICommand<TEntity, TReply> command, ExecuteOptions? options = null)
        where TEntity : class
        where TReply : notnull
        => For<TEntity>(id, command, options);

    /// <summary>Creates a command that has no reply.</summary>
    /// <inheritdoc cref="For{TEntity, TReply}"/>
    public static BatchCommand For<TEntity>(string id, ICommand<TEntity> command, ExecuteOptions? options = null)
        where TEntity : class
    {
        ArgumentNullException.ThrowIfNull(command);
        return new(EntityHandle<TEntity>.TypeName, id, WireNames.Of(command.GetType()), RequestJson.Write(command), options);
    }

    /// <summary>Names the entity and the command. The JSON text is left out, because it can contain secrets.</summary>
    public override string ToString() => $"{Command} to {Type}/{Id}";
}
