using System.Collections.Concurrent;
using System.Reflection;
using Actors.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;
using Orleans.Configuration;
using Orleans.Serialization.Invocation;

namespace Actors.Calls;

/// <summary>Knows which grain methods have <see cref="RepeatableAttribute"/>, and refuses it where it would have no effect.</summary>
internal sealed class RepeatableMethods(IOptions<GrainTypeOptions> grains) : IStartCheck
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type[] Awaitables = [typeof(Task), typeof(Task<>), typeof(ValueTask), typeof(ValueTask<>)];

    /// <summary>Orleans generates a class of requests for each method.</summary>
    private static readonly ConcurrentDictionary<Type, bool> Requests = [];

    internal static bool Contains(IInvokable request)
        => Requests.GetOrAdd(request.GetType(), static (_, first) => IsMarked(first.GetMethod()), request);

    public IEnumerable<string> FindFaults()
    {
        var inClasses = grains.Value.Classes.SelectMany(type => type.GetMethods(Declared)).Where(IsMarked).Select(ExplainClass);
        var inInterfaces = grains.Value.Interfaces.SelectMany(type => type.GetMethods()).Where(IsMarked).Select(Explain);
        return inClasses.Concat(inInterfaces).OfType<string>();
    }

    private static bool IsMarked(MethodInfo? method) => method?.IsDefined(typeof(RepeatableAttribute), inherit: false) is true;

    private static string? ExplainClass(MethodInfo method) => IsMarkedInInterface(method)
        ? null
        : $"[Repeatable] has no effect on {NameOf(method)}, because callers see only the grain's interface. Move it there.";

    private static bool IsMarkedInInterface(MethodInfo method)
    {
        var grain = method.ReflectedType!;
        return grain.GetInterfaces()
            .Select(grain.GetInterfaceMap)
            .SelectMany(map => map.InterfaceMethods.Zip(map.TargetMethods))
            .Any(pair => pair.Second == method && IsMarked(pair.First));
    }

    private static string? Explain(MethodInfo method)
        => FindObstacle(method) is { } obstacle ? $"{NameOf(method)} cannot be repeated, because {obstacle}. Remove [Repeatable]." : null;

    private static string? FindObstacle(MethodInfo method)
    {
        var result = method.ReturnType.IsGenericType ? method.ReturnType.GetGenericTypeDefinition() : method.ReturnType;
        if (!Awaitables.Contains(result)) return "it does not return a Task or a ValueTask";
        if (method.IsDefined(typeof(OneWayAttribute))) return "its caller gets no answer";

        // Such as [Transaction]. Its request has a state that belongs to one attempt.
        var special = method.CustomAttributes.FirstOrDefault(one => one.AttributeType.IsDefined(typeof(InvokableBaseTypeAttribute)));
        return special is null ? null : $"it has {special.AttributeType.Name}";
    }

    private static string NameOf(MethodInfo method) => $"{method.DeclaringType!.Name}.{method.Name}";
}
