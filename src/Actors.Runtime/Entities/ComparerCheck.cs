using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;
using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Entities;

/// <summary>Reports the sets and dictionaries in the states of one entity type whose comparers JSON does not restore.</summary>
internal sealed partial class ComparerCheck(string type, Type stateType)
{
    // The items of a collection usually come from the same code.
    private const int ItemsMax = 16;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<Type, long> _checkedAt = [];
    private readonly ConcurrentDictionary<string, bool> _reported = [];

    /// <summary>Checks the state that a command has stored, once a minute for each type of command.</summary>
    internal void Check(EntityCommand command, TimeProvider time, ILogger logger)
    {
        if (command.LastState is not { } state) return;
        if (_checkedAt.TryGetValue(command.GetType(), out var last) && time.GetElapsedTime(last) < Period) return;

        _checkedAt[command.GetType()] = time.GetTimestamp();
        try
        {
            var (restored, _, _) = StateJson.Checked.Read(StateJson.WriteWhole(state, stateType), stateType, JsonOrigin.State);
            foreach (var place in FindLost(state, restored, TypeNames.Of(stateType)))
            {
                if (_reported.TryAdd(place, true)) LogLost(logger, place, type);
            }
        }
        catch (Exception exception)
        {
            // Users' getters and constructors can throw anything, and the command is committed.
            if (_reported.TryAdd(command.GetType().ToString(), true)) LogFailed(logger, exception, type);
        }
    }

    private static IEnumerable<string> FindLost(object? written, object? restored, string place)
    {
        if (written is null || restored is null) return [];
        var info = StateJson.Options.GetTypeInfo(restored.GetType());
        if (info.Kind == JsonTypeInfoKind.None) return [];
        if (info.Kind == JsonTypeInfoKind.Object) return written.GetType() == info.Type ? FindInMembers(written, restored, info) : [];
        if (!CollectionComparers.AreSame(written, restored)) return [place];
        return ItemsOf(written).Zip(ItemsOf(restored)).SelectMany(pair => FindLost(pair.First, pair.Second, place));
    }

    private static IEnumerable<string> FindInMembers(object written, object restored, JsonTypeInfo info)
        => from member in info.Properties
           where member.Get is not null && (member.Set is not null || member.AssociatedParameter is not null)
           let place = $"'{(member.AttributeProvider as MemberInfo)?.Name ?? member.Name}' of {TypeNames.Of(info.Type)}"
           from lost in FindLost(member.Get!(written), member.Get!(restored), place)
           select lost;

    private static IEnumerable<object?> ItemsOf(object collection)
    {
        var items = collection is IDictionary dictionary ? dictionary.Values : collection as IEnumerable;
        return items?.Cast<object?>().Take(ItemsMax) ?? [];
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The comparer in {Place} is lost when a state of the entity type '{Type}' is read, so keys then compare differently. "
            + "Normalize the keys, or set the comparer again in the member's init accessor.")]
    private static partial void LogLost(ILogger logger, string place, string type);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not check the sets and dictionaries of the entity type '{Type}'.")]
    private static partial void LogFailed(ILogger logger, Exception exception, string type);
}
