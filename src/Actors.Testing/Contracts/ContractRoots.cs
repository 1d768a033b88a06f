using System.Reflection;
using System.Runtime.CompilerServices;
using Actors.Contracts;
using Actors.Entities;
using Actors.Sagas;
using Actors.Subscriptions;

namespace Actors.Testing.Contracts;

/// <summary>Finds what an application stores, by the names under which it is stored.</summary>
internal static class ContractRoots
{
    private const string Event = "event ";
    private const string Command = ": command ";
    private const string Reply = ": reply to ";
    private const string Result = ": result of ";

    internal static SortedDictionary<string, Type> Find(IReadOnlyCollection<Type> types)
    {
        var roots = new SortedDictionary<string, Type>(StringComparer.Ordinal);
        foreach (var type in types.OrderBy(type => type.FullName, StringComparer.Ordinal))
        {
            foreach (var (name, stored) in OfEntity(type).Concat(OfSaga(type)).Concat(OfCode(type)))
            {
                // Two types can be read from the same result, or be events of the same name.
                var unique = name;
                for (var number = 2; roots.GetValueOrDefault(unique, stored) != stored; number++) unique = $"{name} #{number}";
                if (!stored.ContainsGenericParameters) roots[unique] = stored;
            }
        }

        return roots;
    }

    /// <summary>Says what to do about something that was stored and has no type any more; null if that loses nothing.</summary>
    internal static string? ExplainGone(string root)
    {
        if (root.Contains(Reply, StringComparison.Ordinal) || root.Contains(Result, StringComparison.Ordinal)) return null;

        var hasRecord = root.StartsWith(Event, StringComparison.Ordinal) || root.Contains(Command, StringComparison.Ordinal);
        var advice = hasRecord
            ? $"If it was renamed, put [WasNamed(\"{root.Split(' ')[^1]}\")] on its record."
            : "Restore its class and its name.";
        return $"'{root}' was not found. {advice} If no store has it any more, delete its line from the file.";
    }

    private static IEnumerable<(string Name, Type Type)> OfEntity(Type type)
    {
        if (type.GetCustomAttribute<EntityAttribute>() is not { } entity || EntityTypeReader.StateOf(type) is not { } state) yield break;

        yield return ($"entity {entity.Type}: state", state);
        foreach (var handler in type.GetInterfaces().Where(face => Is(face, typeof(IHandle<,>))))
        {
            foreach (var name in Declarations.NamesOf(handler.GenericTypeArguments[0]))
            {
                yield return ($"entity {entity.Type}{Command}{name}", handler.GenericTypeArguments[0]);
                yield return ($"entity {entity.Type}{Reply}{name}", handler.GenericTypeArguments[1]);
            }
        }
    }

    private static IEnumerable<(string Name, Type Type)> OfSaga(Type type)
    {
        if (!type.IsDefined(typeof(SagaAttribute))) yield break;
        for (var part = type.BaseType; part is not null; part = part.BaseType)
        {
            if (Is(part, typeof(SagaDefinition<>))) yield return ($"{SagaOf(type)}: input", part.GenericTypeArguments[0]);
        }
    }

    /// <summary>Events and results have no declaration, so they are found where the code emits, selects or reads them.</summary>
    private static IEnumerable<(string Name, Type Type)> OfCode(Type type)
    {
        foreach (var call in MethodCalls.In(type))
        {
            var (owner, generics) = (call.Method.DeclaringType, call.Method.IsGenericMethod ? call.Method.GetGenericArguments() : []);
            var emits = (Is(owner, typeof(HandlerResult<>)) || owner == typeof(HandlerRefusal))
                && call.Method.Name is "Emit" or "EmitLatest";
            var selects = owner == typeof(SubscriberOptions) && generics.Length == 2;
            if (emits || selects)
            {
                var data = emits ? call.LastArgument : generics[1];
                if (data is null || data == typeof(object) || data.IsDefined(typeof(CompilerGeneratedAttribute))) continue;
                foreach (var name in Declarations.NamesOf(data)) yield return ($"{Event}{name}", data);
            }

            var reads = Is(owner, typeof(SagaContext<>)) && call.Method.Name == "Result" && generics.Length == 1;
            if (reads && call.LastText is { } step && SagaOf(type) is { } saga) yield return ($"{saga}{Result}{step}", generics[0]);
        }
    }

    // Lambdas are methods of nested classes.
    private static string? SagaOf(Type? type)
    {
        if (type is null) return null;
        if (type.GetCustomAttribute<SagaAttribute>() is not { } saga) return SagaOf(type.DeclaringType);
        return $"saga {saga.Name} {saga.Version}{(saga.Superseded ? " superseded" : "")}";
    }

    private static bool Is(Type? type, Type generic) => type is { IsGenericType: true } && type.GetGenericTypeDefinition() == generic;
}
