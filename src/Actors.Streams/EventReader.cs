using Actors.Contracts;
using Actors.Feed;
using Actors.Records;
using Actors.Subscriptions;
using Microsoft.Extensions.Logging;

namespace Actors.Streams;

/// <summary>Reads one event for a grain that wants a type. The methods return null if the event is not for the grain.</summary>
internal sealed partial class EventReader(FeedEvent received, Type wanted, ILogger logger)
{
    private bool HasWantedName => IsNamed(received.Type);

    /// <summary>The event's name, and those that other builds have for it.</summary>
    private IEnumerable<string> Names => (received.OtherTypes ?? []).Prepend(received.Type);

    /// <summary>Reads an event whose publisher has recorded its type.</summary>
    /// <param name="exactName">The type in the envelope, or null if the event's name identifies it.</param>
    /// <exception cref="InvalidOperationException">The event may be for the grain, but its type is unknown or ambiguous.</exception>
    internal object? ReadTyped(string? exactName)
    {
        var published = exactName is null ? EventTypes.FindDefault(received.Type) : Type.GetType(exactName);
        if (published is null) return ReadMoved(exactName is null ? received.Type : EventTypes.ShortNameOf(exactName));
        if (EventTypes.AreRelated(wanted, published)) return Read(published);
        if (!HasWantedName) return null;
        if (EventTypes.IsCopy(wanted, published)) return ReadCopy();

        throw new InvalidOperationException(
            $"The event '{received.Type}' is a {published}, but a grain of its stream reads a {wanted}. Give the types different names, "
            + "or let the grain read a base of both.");
    }

    /// <summary>Reads an event that has only a name: one of an entity, or a published one whose type is not recorded.</summary>
    /// <exception cref="InvalidOperationException">An entity's event is for the grain, but several types have its name.</exception>
    internal object? ReadUntyped()
    {
        if (wanted == typeof(object)) return received;
        if (Names.Any(IsNamed)) return Read(wanted);

        var relatives = FindRelatives();
        if (EventBatch.IsPublished(received)) return ReadPublished(relatives);
        if (relatives is [var only]) return Read(only);
        if (relatives.Length > 1) throw Ambiguous(received.Type, relatives);

        // Nothing says whether it would be for the grain. A failure would hold back every grain of the stream.
        if (EventTypes.IsBase(wanted) && LacksItsType()) ReportSkip(null);
        return null;
    }

    private Type[] FindRelatives()
    {
        var named = Names.Select(name => EventTypes.FindRelatives(wanted, name)).FirstOrDefault(types => types.Length > 0);
        return named ?? EventTypes.FindRenamed(wanted, received.Type);
    }

    /// <summary>Whether an entity's handler has emitted the event as a record that this silo does not have.</summary>
    private bool LacksItsType()
    {
        if (!EventBatch.IsOfEntity(received)) return false;

        var isBuiltIn = received.Type == "expired" || received.Type.StartsWith("timer-", StringComparison.Ordinal);
        return !isBuiltIn && !Names.Any(name => EventTypes.Exists(wanted, name));
    }

    /// <summary>0.2.0 has stored it, or its envelope has expired. No build can bring its type back.</summary>
    private object? ReadPublished(Type[] relatives)
    {
        if (relatives is [var only]) return ReadOrSkip(only);

        var mayBeDerived = EventTypes.IsBase(wanted) && !IsKnown(received.Type);
        if (relatives.Length > 1 || mayBeDerived) ReportSkip(null);
        return null;
    }

    /// <summary>This silo lacks the published type: it has moved, the grain has a copy of it, or it belongs to a newer build.</summary>
    private object? ReadMoved(string name)
    {
        if (IsNamed(name)) return Read(wanted);
        var relatives = EventTypes.FindRelatives(wanted, name);

        // Strictly, because only its members show that this is the same type.
        if (relatives is [var only]) return ReadStrictly(only);
        if (relatives.Length > 1) throw Ambiguous(name, relatives);
        if (EventTypes.IsBase(wanted) && !IsKnown(name))
        {
            throw new InvalidOperationException($"This silo has no type for the event '{name}'. Deploy it, or read it as a FeedEvent.");
        }

        if (HasWantedName) return Read(wanted);
        if (!wanted.IsSealed) ReportSkip(null);
        return null;
    }

    private static InvalidOperationException Ambiguous(string name, Type[] relatives)
        => new($"The event '{name}' can be a {string.Join<Type>(" or a ", relatives)}. Rename one, or read it as a FeedEvent.");

    private bool IsNamed(string name) => WireNames.Of(wanted) == name || Declarations.FormerNamesOf(wanted).Contains(name);

    private static bool IsKnown(string name) => EventTypes.FindDefault(name) is not null;

    private object? ReadOrSkip(Type type)
    {
        try
        {
            return Read(type);
        }
        catch (Exception exception)
        {
            // Nobody has checked that it can be read, and 0.2.0 skipped it. The type's own code can throw anything.
            ReportSkip(exception);
            return null;
        }
    }

    private object Read(Type type) => StoredJson.Default.Read(received.Data, type).Value;

    // Both types exist, so members that only one of them has are no sign of a rename.
    private object ReadCopy() => RequireExact(wanted, StoredJson.Default.Read(received.Data, wanted, JsonOrigin.Response).Value);

    private object ReadStrictly(Type type)
    {
        var value = SecretJson.Read(received.Data, type, ActorsJson.Options)
            ?? throw new InvalidOperationException($"The data of the event '{received.Type}' is null. Read it as a FeedEvent.");
        return RequireExact(type, value);
    }

    private object RequireExact(Type type, object value)
    {
        StoredJson.Default.RequireExact(received.Data, type, value);
        return value;
    }

    private void ReportSkip(Exception? cause)
    {
        SubscriberInstruments.Skipped(received.Kind);
        LogSkipped(received.Id, received.Type, TypeNames.Full(wanted), cause);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "A grain that reads {Wanted} did not get the event {EventId}, because '{EventType}' names no single type "
            + "that can be read. If the grain needs such events, read them as FeedEvent.")]
    private partial void LogSkipped(Guid eventId, string eventType, string wanted, Exception? exception);
}
