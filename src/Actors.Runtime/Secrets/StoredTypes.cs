using System.Collections.Concurrent;
using Actors.Contracts;
using Actors.Entities;
using Actors.Feed;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Schedules;

namespace Actors.Secrets;

/// <summary>Finds the type that this build has for a stored value. It returns null if it has none.</summary>
internal sealed class StoredTypes(EntityRegistry entities, SagaRegistry sagas, JobClasses jobs, IPublishedTypes? published = null)
{
    private readonly ConcurrentDictionary<string, ILookup<string, Type>> _events = [];

    /// <summary>The kinds of the application's records, each with the forms of the values in its rows.</summary>
    internal IEnumerable<IGrouping<string, JsonShape>> Kinds
    {
        get
        {
            var ofEntities = from type in entities.Types
                             where !type.IsBuiltIn
                             from value in type.Commands.Select(name => type.FindCommand(name)!.CommandType).Append(type.State)
                             select (Kind: EntityAttribute.KindOf(type.Name), Shape: JsonShape.Of(value));
            var ofSagas = from blueprint in Blueprints
                          from shape in SagaSecrets.ShapesOf(blueprint)
                          select (Kind: SagaKeys.Kind(blueprint.Plan.Definition), Shape: shape);
            var ofJobs = jobs.All.Select(job => (Kind: JobRules.KindOf(job.Name), Shape: JsonShape.Of(job.Input)));
            return ofEntities.Concat(ofSagas).Concat(ofJobs).GroupBy(one => one.Kind, one => one.Shape);
        }
    }

    private IEnumerable<SagaBlueprint> Blueprints
        => sagas.Plans.Select(saga => sagas.Find(saga.Plan.Definition, saga.Plan.Version)).OfType<SagaBlueprint>();

    internal Type? StateOf(string type) => entities.Find(type) is { IsBuiltIn: false } found ? found.State : null;

    internal Type? JobInputOf(string name) => jobs.Find(name)?.Input;

    /// <summary>If the version's class is gone, a later one still knows its members best.</summary>
    internal SagaBlueprint? SagaOf(string definition, int version) => sagas.Find(definition, version) ?? sagas.Newest(definition);

    internal Type? BodyOf(ScheduleTarget target)
        => target is { EntityType: { } type, Command: { } command } ? CommandOf(type, command) : InputOf(target.Saga!);

    /// <summary>Returns the type of a timer's or a send's body.</summary>
    /// <param name="target">The kind of its target.</param>
    /// <param name="command">Its command.</param>
    internal Type? BodyOf(string target, string command)
    {
        var name = NameOf(target);
        if (IsEntity(target)) return CommandOf(name, command);
        if (!command.StartsWith(StoredSend.SignalPrefix, StringComparison.Ordinal)) return InputOf(name);
        return sagas.Newest(name) is { } saga ? SagaSecrets.SignalOf(saga, command[StoredSend.SignalPrefix.Length..]) : null;
    }

    /// <summary>Returns the types with secrets that an event can have.</summary>
    internal IEnumerable<Type> EventsOf(string kind, string type)
    {
        var hasTypes = IsEntity(kind) || kind.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal);
        return hasTypes ? _events.GetOrAdd(kind, FindEvents)[type] : [];
    }

    /// <summary>Returns all types that an event of a stream, or one with a name of its own, can have.</summary>
    internal IReadOnlyCollection<Type> CandidatesOf(string kind, string type)
        => (IsEntity(kind) ? entities.Find(NameOf(kind))?.Events.TypesEmittedAs(type) : published?.Find(kind, type)) ?? [];

    internal static bool IsEntity(string kind) => kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal);

    internal static string NameOf(string kind) => kind[(kind.IndexOf('/', StringComparison.Ordinal) + 1)..];

    internal static bool HasSecrets(Type record) => !record.ContainsGenericParameters && !DeclaredSecrets.Of(JsonShape.Of(record)).IsEmpty;

    private Type? CommandOf(string type, string command) => entities.Find(type)?.FindCommand(command)?.CommandType;

    private Type? InputOf(string name) => JobInputOf(name) ?? sagas.Newest(name)?.InputType;

    private ILookup<string, Type> FindEvents(string kind)
    {
        var records = IsEntity(kind)
            ? entities.Find(NameOf(kind))?.Events.Records ?? []
            : Blueprints.Where(blueprint => blueprint.Plan.Definition == NameOf(kind)).SelectMany(blueprint => blueprint.EventTypes);
        var named = from record in records
                    where HasSecrets(record)
                    from name in Declarations.NamesOf(record)
                    select (Name: name, Record: record);
        return named.ToLookup(one => one.Name, one => one.Record);
    }
}
