using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using Actors.Commands;
using Actors.Contracts;
using Actors.Records;
using Actors.Upgrades;

namespace Actors.Entities;

/// <summary>A registered entity type.</summary>
internal sealed class EntityType(string name, Type entity, Type state, EntityLifetime lifetime, IEnumerable<EntityCommandReader> commands)
{
    private readonly FrozenDictionary<string, EntityCommandReader> _commands = commands.ToFrozenDictionary(command => command.Name);

    internal string Name { get; } = name;

    internal EntityLifetime Lifetime { get; } = lifetime;

    /// <inheritdoc cref="EntityAttribute.Shared"/>
    internal bool IsShared { get; } = entity.GetCustomAttribute<EntityAttribute>() is { Shared: true };

    /// <summary>How long its receipts are kept, unless their calls say. Null if the setting applies.</summary>
    internal TimeSpan? RequestRetention { get; } =
        entity.GetCustomAttribute<EntityAttribute>() is { RequestRetentionSeconds: > 0 and var kept } ? TimeSpan.FromSeconds(kept) : null;

    internal Type State => state;

    /// <summary>Whether the class is one of Actors, and not of the application.</summary>
    internal bool IsBuiltIn => entity.Assembly == typeof(Entity<>).Assembly || entity.Assembly == typeof(EntityType).Assembly;

    /// <summary>The events that its handlers can emit.</summary>
    internal EmittedEvents Events => EmittedEvents.Of(entity);

    /// <summary>The names of the commands, in order.</summary>
    internal IEnumerable<string> Commands => _commands.Keys.Order(StringComparer.Ordinal);

    internal EntityTypeDescription Describe() => new(Name, JsonSchemas.Of(state), [.. Commands.Select(command => _commands[command].Describe())]);

    internal EntityCommandReader? FindCommand(string command)
        => _commands.GetValueOrDefault(command) ?? _commands.Values.FirstOrDefault(known => known.LegacyName == command)
            ?? _commands.Values.FirstOrDefault(known => known.Names.Contains(command));

    /// <summary>Whether a command's handler can get a secret.</summary>
    internal bool HasSecrets(string command)
        => JsonShape.Of(state).MayHaveSecrets || (FindCommand(command) is { } found && JsonShape.Of(found.CommandType).MayHaveSecrets);

    /// <summary>Reads a command. Returns null and a refusal if the command is unknown or invalid.</summary>
    /// <param name="command">The command's name.</param>
    /// <param name="body">The command as JSON text.</param>
    /// <param name="refusal">Why it cannot be read.</param>
    /// <param name="isStored">Whether any build may have stored it. Otherwise an unknown member is a caller's mistake.</param>
    internal EntityCommand? Read(string command, string body, out Refusal? refusal, bool isStored = false)
    {
        if (FindCommand(command) is { } reader) return reader.Read(body, isStored, out refusal);
        refusal = new Refusal(ActorsErrorCode.UnknownCommand, $"The entity type '{Name}' has no command '{command}'. Use one of: {string.Join(", ", Commands)}.");
        return null;
    }
}

/// <summary>The time to live of an entity type.</summary>
/// <param name="Ttl">The time to live; null if entities never expire.</param>
/// <param name="Sliding">Whether each change restarts it.</param>
internal readonly record struct EntityLifetime(TimeSpan? Ttl, bool Sliding);

/// <summary>Reads one command of an entity type.</summary>
internal abstract class EntityCommandReader
{
    /// <summary>The command's name in kebab case.</summary>
    internal abstract string Name { get; }

    /// <summary>That name, and the former ones.</summary>
    internal ImmutableArray<string> Names => Declarations.NamesOf(CommandType);

    /// <summary>The name that 0.1.0 has stored in sagas and receipts.</summary>
    internal abstract string LegacyName { get; }

    internal abstract Type CommandType { get; }

    internal abstract Type ReplyType { get; }

    internal abstract EntityCommandDescription Describe();

    internal abstract EntityCommand? Read(string body, bool isStored, out Refusal? refusal);
}

internal sealed class EntityCommandReader<TEntity, TState, TCommand, TReply> : EntityCommandReader
    where TEntity : Entity<TState>, IHandle<TCommand, TReply>, new()
    where TState : class, new()
    where TCommand : ICommand<TEntity>
    where TReply : notnull
{
    internal override string Name { get; } = WireNames.Of(typeof(TCommand));

    internal override string LegacyName { get; } = LegacyNames.Kebab(typeof(TCommand).Name);

    internal override Type CommandType => typeof(TCommand);

    internal override Type ReplyType => typeof(TReply);

    internal override EntityCommandDescription Describe()
        => new(Name, JsonSchemas.OfRequest(typeof(TCommand)), JsonSchemas.OfReply(typeof(TReply)));

    internal override EntityCommand? Read(string body, bool isStored, out Refusal? refusal)
    {
        refusal = null;
        try
        {
            return new EntityCommand<TEntity, TState, TCommand, TReply>(body, isStored ? ReadStored : ReadSent);
        }
        catch (JsonException exception)
        {
            var detail = isStored
                ? $"The stored command '{Name}' does not fit this build. {exception.Message}"
                : JsonErrors.ExplainSent(typeof(TCommand), $"body of the command '{Name}'", body, exception);
            refusal = new Refusal(ActorsErrorCode.InvalidCommand, detail) { Thrown = UpgradeException.CauseOf(exception) };
            return null;
        }
    }

    private static TCommand ReadSent(string body) => (TCommand)ActorsJson.ReadSent(body, typeof(TCommand));

    private static TCommand ReadStored(string body) => StoredJson.Default.Read<TCommand>(body, JsonOrigin.Work);
}
