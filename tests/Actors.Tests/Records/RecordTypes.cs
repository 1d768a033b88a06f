using System.Reflection;
using Actors.Records;
using Actors.Storage;

namespace Actors.Tests.Records;

internal static class RecordTypes
{
    private const BindingFlags Internal = BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    /// <summary>The record types of the runtime, by their states.</summary>
    internal static Dictionary<Type, object> All { get; } = typeof(RecordType<>).Assembly.GetTypes()
        .SelectMany(type => type.GetFields(BindingFlags.NonPublic | BindingFlags.Static))
        .Where(field => field.FieldType.Name == typeof(RecordType<>).Name)
        .ToDictionary(field => field.FieldType.GetGenericArguments()[0], field => field.GetValue(null)!);

    /// <summary>Returns the text of the row that has this state.</summary>
    internal static string Write(object state) => All.TryGetValue(state.GetType(), out var type)
        ? (string)type.GetType().GetMethod(nameof(RecordType<>.Write), Internal)!.Invoke(type, [state])!
        : StateJson.Write(state);

    /// <summary>Returns the image after a decision that writes, and asserts the invariants as a cell does.</summary>
    internal static RecordImage<TState> Apply<TState, TReply>(this RecordImage<TState> image, Decision<TState, TReply> decision, Moment now)
        where TState : class
    {
        var next = image.After(decision.Next, decision.VersionMin);
        Assert.Null(((RecordType<TState>)All[typeof(TState)]).FindBreach(new Transition<TState>(image, next, now)));
        return next;
    }

    /// <summary>Returns a state as the next activation reads it.</summary>
    internal static TState Reload<TState>(this RecordType<TState> type, TState state)
        where TState : class
        => type.Read(new StoredRecord
        {
            Key = CellBench.Key,
            Version = 1,
            State = type.Write(state),
            Status = "",
            Tags = [],
            DueAt = null,
            UpdatedAt = default,
        });
}
