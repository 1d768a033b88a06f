using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Actors.Contracts;
using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Subscriptions;

namespace Actors.Testing.Contracts;

/// <summary>Finds what an application stores, by the names under which it is stored.</summary>
internal static class ContractRoots
{
    internal const string Superseded = " superseded";

    private const string Event = "event ";
    private const string Command = ": command ";
    private const string Reply = ": reply to ";
    private const string Result = ": result of ";
    private const string StepResult = ": result of step ";
    private const string Signal = ": signal ";
    private const string Input = ": input";
    private const string Job = "job ";
    private const string Item = ": item of ";

    // These are read only by the steps that have their types, and the steps are compared themselves.
    private static readonly string[] MayGo = [Reply, Result, Signal, Item];

    internal static SortedDictionary<string, Type> Find(IReadOnlyCollection<Type> types, SagaClasses sagas)
    {
        var declared = types
            .OrderBy(type => type.FullName, StringComparer.Ordinal)
            .SelectMany(type => OfEntity(type).Concat(OfSaga(type)).Concat(OfJob(type)).Concat(OfCode(type)));

        // The steps come last, so that the numbers in the files of earlier releases keep their meaning.
        var roots = new SortedDictionary<string, Type>(StringComparer.Ordinal);
        foreach (var (name, stored) in declared.Concat(sagas.Built.SelectMany(one => OfSteps(one.Saga, one.Blueprint))))
        {
            // Two types can be read from the same result, or be events of the same name.
            var unique = name;
            for (var number = 2; roots.GetValueOrDefault(unique, stored) != stored; number++) unique = $"{name} #{number}";
            if (!stored.ContainsGenericParameters) roots[unique] = stored;
        }

        return roots;
    }

    /// <summary>Returns the classes whose code emits an event without showing its record, such as a value of the type object.</summary>
    internal static IEnumerable<Type> FindHiddenEvents(IReadOnlyCollection<Type> types) => types
        .Where(type => MethodCalls.In(type).Any(call => IsEmit(call) && !IsRecord(call.LastArgument)))
        .Select(OwnerOf)
        .Distinct();

    /// <summary>Whether the value is stored with its public fields. Only results and signals can be.</summary>
    internal static bool HasFields(string root, Type type)
    {
        var isOfStep = root.Contains(StepResult, StringComparison.Ordinal) || root.Contains(Signal, StringComparison.Ordinal);
        return isOfStep && SagaJson.Of(type).UsesFields;
    }

    /// <summary>Says what to do about something that was stored and has no type any more; null if that loses nothing.</summary>
    internal static string? ExplainGone(string root)
    {
        if (Array.Exists(MayGo, kind => root.Contains(kind, StringComparison.Ordinal))) return null;
        if (root.StartsWith(Job, StringComparison.Ordinal))
        {
            return $"'{root}' was not found. If its input was renamed, put [Job(\"{root.Split(' ', ':')[1]}\")] on that record. "
                + "If no such job is left to run, delete its line from the file.";
        }

        if (root.EndsWith(Input, StringComparison.Ordinal) && root[..^Input.Length].Split(' ') is [_, _, var version, ..])
        {
            return $"'{root}' was not found. Keep the class of version {version} while its sagas run, with its name and its old steps. "
                + "Give new steps a second class with a higher Version in [Saga]. "
                + $"If no store has a saga of version {version} any more, delete its line from the file.";
        }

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
            if (Is(part, typeof(SagaDefinition<>))) yield return ($"{SagaOf(type)}{Input}", part.GenericTypeArguments[0]);
        }
    }

    private static IEnumerable<(string Name, Type Type)> OfJob(Type type)
        => JobRegistration.Of(type).Select(job => ($"{Job}{JobAttribute.NameOf(job.Input)}{Input}", job.Input));

    private static IEnumerable<(string Name, Type Type)> OfSteps(string saga, SagaBlueprint blueprint)
    {
        // The results of waits and conditions have our own types, or are signals.
        foreach (var step in blueprint.Plan.Steps.Where(step => step.Class is not (SagaStepClass.Wait or SagaStepClass.Condition)))
        {
            if (step.Name is not null && blueprint.Results.Find(step.Name)?.TypeFor(isOwnUndo: false) is { } result)
            {
                yield return ($"{saga}{StepResult}{step.Name}", result);
            }
        }

        foreach (var (name, payload) in blueprint.SignalTypes) yield return ($"{saga}{Signal}{name}", payload);
        foreach (var (loop, item) in blueprint.ItemTypes) yield return ($"{saga}{Item}{loop}", item);
        foreach (var record in blueprint.EventTypes)
        {
            foreach (var name in Declarations.NamesOf(record)) yield return ($"{Event}{name}", record);
        }
    }

    /// <summary>Events and results have no declaration, so they are found where the code emits, selects or reads them.</summary>
    private static IEnumerable<(string Name, Type Type)> OfCode(Type type)
    {
        foreach (var call in MethodCalls.In(type))
        {
            var (owner, generics) = (call.Method.DeclaringType, call.Method.IsGenericMethod ? call.Method.GetGenericArguments() : []);
            var emits = IsEmit(call);
            var selects = owner == typeof(SubscriberOptions) && generics.Length == 2;
            if (emits || selects)
            {
                var data = emits ? call.LastArgument : generics[1];
                if (!IsRecord(data)) continue;
                foreach (var name in Declarations.NamesOf(data)) yield return ($"{Event}{name}", data);
            }

            var reads = Is(owner, typeof(SagaContext<>)) && call.Method.Name == "Result" && generics.Length == 1;
            if (reads && call.LastText is { } step && SagaOf(type) is { } saga) yield return ($"{saga}{Result}{step}", generics[0]);
        }
    }

    private static bool IsEmit(MethodCall call)
    {
        var owner = call.Method.DeclaringType;
        return (Is(owner, typeof(HandlerResult<>)) || owner == typeof(HandlerRefusal)) && call.Method.Name is "Emit" or "EmitLatest";
    }

    private static bool IsRecord([NotNullWhen(true)] Type? data)
        => data is not null && data != typeof(object) && !data.IsDefined(typeof(CompilerGeneratedAttribute));

    private static Type OwnerOf(Type type)
        => type.IsDefined(typeof(CompilerGeneratedAttribute)) && type.DeclaringType is { } outer ? OwnerOf(outer) : type;

    // Lambdas are methods of nested classes.
    internal static string? SagaOf(Type? type)
    {
        if (type is null) return null;
        if (type.GetCustomAttribute<SagaAttribute>() is not { } saga) return SagaOf(type.DeclaringType);
        return $"saga {saga.Name} {saga.Version}{(saga.Superseded ? Superseded : "")}";
    }

    private static bool Is(Type? type, Type generic) => type is { IsGenericType: true } && type.GetGenericTypeDefinition() == generic;
}
