using System.Text.Json;
using Actors.Commands;
using Actors.Contracts;
using Actors.Entities.Queries;
using Actors.Records;

namespace Actors.Entities;

/// <summary>
/// Makes an <see cref="EntityType"/> from a user's entity class, and validates the class. This runs once, when the silo starts.
/// </summary>
internal static class EntityTypeReader
{
    /// <summary>Reads a class. Returns null if it is invalid, and adds what is wrong to <paramref name="wrong"/>.</summary>
    internal static EntityType? Read(Type entity, EntityOptions options, List<string> wrong)
    {
        var before = wrong.Count;
        if (StateOf(entity) is not { } state)
        {
            Require(false, "does not derive from Entity<TState>. Let it derive from that class");
            return null;
        }

        var attribute = (EntityAttribute?)Attribute.GetCustomAttribute(entity, typeof(EntityAttribute));
        Require(attribute is not null, "has no [Entity] attribute. Put one on the class, such as [Entity(\"stock\")]");
        Require(attribute is null || Names.ValidateType("type", attribute.Type) is null,
            $"has the invalid type name '{attribute?.Type}'. Use 1 to 100 characters of a-z, 0-9 and '-', and begin with a letter");
        Require(attribute is not { TtlSeconds: not 0 } || EntityRules.ValidateTtl(attribute.TtlSeconds) is null,
            $"has a TtlSeconds of {attribute?.TtlSeconds}. Use {EntityRules.TtlMin.TotalSeconds} to {EntityRules.TtlMax.TotalSeconds}, or 0 for entities that never expire");
        var kept = attribute?.RequestRetentionSeconds ?? 0;
        var (keptMin, keptMax) = (EntityRules.TypeRetentionMin.TotalSeconds, EntityRules.RetentionMax.TotalSeconds);
        Require(kept == 0 || (kept >= keptMin && kept <= keptMax),
            $"has a RequestRetentionSeconds of {kept}. Use {keptMin} to {keptMax}, so that receipts outlast the retries of every client, "
            + "or 0 for the setting Actors:Entities:RequestRetention");
        if (entity.IsAbstract || entity.ContainsGenericParameters)
        {
            Require(false, "is abstract or generic. Put the [Entity] attribute on the classes that derive from it");
            return null;
        }

        Require(entity.GetConstructor(Type.EmptyTypes) is not null,
            "has no public constructor without parameters. Add one. Handlers cannot use services: put what they need into the command");
        var pairs = entity.GetInterfaces()
            .Where(face => face.IsGenericType && face.GetGenericTypeDefinition() == typeof(IHandle<,>))
            .Select(face => face.GetGenericArguments())
            .ToList();
        Require(pairs.Count > 0, "handles no command. Implement IHandle<TCommand, TReply> for each command");
        foreach (var twice in pairs.GroupBy(pair => WireNames.Of(pair[0])).Where(group => group.Count() > 1))
        {
            Require(false, $"has {twice.Count()} commands named '{twice.Key}': {string.Join(" and ", twice.Select(pair => TypeNames.Full(pair[0])))}. Rename all but one");
        }

        foreach (var fault in Declarations.ExplainCommands([.. pairs.Select(pair => pair[0])])) Require(false, fault);
        var explained = new HashSet<string>();
        RequireStorable(state, "a state", StateJson.Options);
        foreach (var pair in pairs)
        {
            var command = TypeNames.Of(pair[0]);
            RequireStorable(pair[0], $"the command '{WireNames.Of(pair[0])}'", ActorsJson.Options);
            RequireStorable(pair[1], $"a reply to '{WireNames.Of(pair[0])}'", ActorsJson.Options);
            var marker = pair[1] == typeof(NoCommandReply)
                ? typeof(ICommand<>).MakeGenericType(entity)
                : typeof(ICommand<,>).MakeGenericType(entity, pair[1]);
            Require(marker.IsAssignableFrom(pair[0]),
                $"handles {command}, which does not implement {TypeNames.Of(marker)}. Add that interface to the record");
            Require(Names.ValidateType("command", WireNames.Of(pair[0])) is null,
                $"handles {command}, which cannot be the name of a command. Use a record that is not generic, with only letters and digits in its name, "
                + "at most 100 characters in kebab case");
        }

        if (wrong.Count == before && ComparerCheck.ExplainInitial(state) is { } comparer)
        {
            Require(false, $"has a state that cannot be stored as JSON. {comparer.TrimEnd('.')}");
        }

        if (wrong.Count == before) IndexedType.Read(entity, fault => Require(false, fault));
        return wrong.Count > before ? null : new EntityType(
            attribute!.Type, entity, state, LifetimeOf(attribute, options), pairs.Select(pair => ReaderOf(entity, state, pair)));

        void RequireStorable(Type type, string what, JsonSerializerOptions json)
        {
            // Replies often contain the state.
            foreach (var lost in JsonRoundTrip.Explain(type, json).Where(explained.Add)) Require(false, $"has {what} that cannot be stored as JSON: {lost}");
        }

        void Require(bool holds, string fault)
        {
            if (!holds) wrong.Add($"The entity class {TypeNames.Full(entity)} {fault}.");
        }
    }

    /// <summary>The type of the states of an entity class; null if the class is none.</summary>
    internal static Type? StateOf(Type entity)
    {
        for (var type = entity.BaseType; type is not null; type = type.BaseType)
        {
            if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Entity<>)) return type.GetGenericArguments()[0];
        }

        return null;
    }

    private static EntityLifetime LifetimeOf(EntityAttribute attribute, EntityOptions options)
        => options.Types.FirstOrDefault(one => EntityOptions.TypeOf(one.Key) == attribute.Type).Value is { } type
            ? new EntityLifetime(type.Ttl, type.Sliding)
            : new EntityLifetime(attribute.TtlSeconds == 0 ? null : TimeSpan.FromSeconds(attribute.TtlSeconds), attribute.Sliding);

    private static EntityCommandReader ReaderOf(Type entity, Type state, Type[] pair)
        => (EntityCommandReader)Activator.CreateInstance(typeof(EntityCommandReader<,,,>).MakeGenericType(entity, state, pair[0], pair[1]))!;
}
