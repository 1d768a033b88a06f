using System.Collections.Frozen;
using System.Collections.Immutable;
using Actors.Commands;
using Actors.Contracts;
using Actors.Feed;
using Actors.Records;
using Actors.Security;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Entities;

/// <summary>The entity types of this silo.</summary>
internal sealed partial class EntityRegistry : ICommandTargets, IRenamedEvents
{
    private readonly FrozenDictionary<string, EntityType> _types;
    private readonly Lazy<ImmutableArray<EntityTypeDescription>> _descriptions;
    private readonly ILogger _logger;

    public EntityRegistry(IEnumerable<EntityRegistration> registrations, IOptions<EntityOptions> options, ILogger<EntityRegistry> logger)
    {
        _logger = logger;
        var wrong = new List<string>();
        _types = Read(registrations, options.Value, wrong).ToFrozenDictionary(type => type.Name);
        _descriptions = new(() => [.. _types.Values.OrderBy(type => type.Name, StringComparer.Ordinal).Select(type => type.Describe())]);
        if (wrong.Count > 0) throw new OptionsValidationException(nameof(EntityOptions), typeof(EntityOptions), wrong);
    }

    /// <summary>The types with their schemas, by name.</summary>
    internal ImmutableArray<EntityTypeDescription> Descriptions => _descriptions.Value;

    internal IEnumerable<EntityType> Types => _types.Values;

    internal IEnumerable<string> TypeNamesOfUsers => _types.Keys.Where(type => !SecurityEntities.Contains(type));

    /// <summary>Returns everything that is wrong with the registered classes.</summary>
    internal static List<string> Check(IEnumerable<EntityRegistration> registrations, EntityOptions options)
    {
        var wrong = new List<string>();
        Read(registrations, options, wrong);
        return wrong;
    }

    public Refusal? Check(string type, string command, string? body)
    {
        if (SecurityEntities.Contains(type) || Find(type) is not { } found) return RefuseUnknown(type);
        if (body is null && found.FindCommand(command) is not null) return null;
        try
        {
            found.Read(command, body ?? "{}", out var refusal);

            // It is executed as a stored command, whose numbers are not rounded and whose repeated items are not dropped.
            var mayChange = refusal is null && JsonShape.Of(found.FindCommand(command)!.CommandType).MayChangeByWriting;
            if (mayChange) found.Read(command, body ?? "{}", out refusal, isStored: true);
            if (refusal?.Thrown is not { } thrown) return refusal;

            LogCheckFailed(_logger, thrown, command, type);
            return refusal with { Thrown = null };
        }
        catch (Exception exception)
        {
            LogCheckFailed(_logger, exception, command, type);
            return HandlerFailures.Refuse(command, exception, found.HasSecrets(command)) with
            {
                Detail = $"The constructor or a setter of the command '{command}' has thrown {exception.GetType().Name}. "
                    + "Nothing was changed. Correct the body.",
            };
        }
    }

    public string MarkSecrets(string type, string command, string body)
        => Find(type)?.FindCommand(command) is { } found ? SecretMarks.Add(body, found.CommandType) : body;

    public Type? ReplyTypeOf(string type, string command) => Find(type)?.FindCommand(command)?.ReplyType;

    public string? Normalize(string type, string command, string body)
    {
        if (Find(type)?.FindCommand(command) is not { } found) return null;
        return OtherForms.Normalize(body, found.CommandType) is { } current ? $"{found.Name} {current}" : null;
    }

    public IEnumerable<EventRename> FindRenames()
        => _types.Values.SelectMany(
            type => type.Events.Records.SelectMany(record => EventRename.Of(EntityAttribute.KindOf(type.Name), record)));

    internal EntityType? Find(string name) => _types.GetValueOrDefault(name);

    /// <summary>Whether all tenants use the entities of a kind, such as "entity/stock".</summary>
    internal bool IsShared(string kind) => Find(kind[EntityAttribute.KindPrefix.Length..]) is { IsShared: true };

    /// <summary>Returns the tag of the caller's tenant, if lists of this kind must leave out other tenants' entities; else null.</summary>
    internal string? FindViewer(string kind) => Tenants.Current is { } tenant && !IsShared(kind) ? Tenants.TagOf(tenant) : null;

    internal Refusal RefuseUnknown(string name) => new(
        ActorsErrorCode.UnknownEntityType,
        $"Unknown entity type '{name}'. Use one of: {string.Join(", ", TypeNamesOfUsers.Order(StringComparer.Ordinal))}. "
            + "Register your own types with AddEntity.");

    private static List<EntityType> Read(IEnumerable<EntityRegistration> registrations, EntityOptions options, List<string> wrong)
    {
        var types = new Dictionary<string, (EntityType Type, Type Class)>();
        var classes = registrations.Select(registration => registration.Entity).Distinct().ToList();
        foreach (var entity in classes)
        {
            if (EntityTypeReader.Read(entity, options, wrong) is not { } type) continue;
            if (types.TryAdd(type.Name, (type, entity))) continue;
            wrong.Add($"The entity classes {TypeNames.Full(types[type.Name].Class)} and {TypeNames.Full(entity)} are both named '{type.Name}'. Rename one of them.");
        }

        wrong.AddRange(UnhandledCommands.Explain(classes));
        return [.. types.Values.Select(entry => entry.Type)];
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Reading the command '{Command}' for the entity type '{Type}' has thrown.")]
    private static partial void LogCheckFailed(ILogger logger, Exception exception, string command, string type);
}

/// <summary>An entity class that the host has registered.</summary>
internal sealed record EntityRegistration(Type Entity);
