using System.Reflection;
using System.Runtime.CompilerServices;
using Actors.Commands;
using Actors.Contracts;

namespace Actors.Sagas.Checks;

/// <summary>
/// What some lambdas of a saga class do, read from their compiled code: which results they read, and which commands they create. It
/// follows the methods that get the context, and skips what it cannot see, such as a name that is computed.
/// </summary>
internal sealed class SagaCode
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Assembly Builders = typeof(SagaDefinition).Assembly;

    private readonly HashSet<MethodBase> _visited = [];
    private readonly HashSet<Delegate> _unwrapped = [];
    private readonly List<ResultRead> _reads = [];
    private readonly HashSet<Type?> _replies = [];

    internal SagaCode(IEnumerable<Delegate> lambdas)
    {
        foreach (var method in lambdas.SelectMany(Unwrap)) Visit(method, isHelper: false, isUnconditional: true);
    }

    internal IReadOnlyList<ResultRead> Reads => _reads;

    /// <summary>The reply of the commands that the lambdas make; null if they make none, or have several replies.</summary>
    internal Type? Reply => _replies.Count == 1 ? _replies.Single() : null;

    /// <summary>The builders wrap the application's lambdas in closures of their own.</summary>
    private IEnumerable<MethodInfo> Unwrap(Delegate lambda)
    {
        if (lambda.Method.DeclaringType?.Assembly != Builders) return [lambda.Method];

        // A closure can cache its own lambda.
        if (!_unwrapped.Add(lambda)) return [];
        var captured = lambda.Target?.GetType().GetFields(Members).Select(field => field.GetValue(lambda.Target)) ?? [];
        return captured.OfType<Delegate>().SelectMany(Unwrap);
    }

    private void Visit(MethodBase method, bool isHelper, bool isUnconditional)
    {
        // A compiled expression tree has no type, and no code that can be read.
        if (method.DeclaringType is null || !_visited.Add(method)) return;
        if (method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType is { ContainsGenericParameters: false } machine)
        {
            foreach (var step in machine.GetMethods(Members | BindingFlags.DeclaredOnly)) Visit(step, isHelper, isUnconditional: false);
        }

        foreach (var call in MethodCalls.In(method))
        {
            var isAlways = isUnconditional && call.IsUnconditional;
            AddReplies(call.Method);
            if (IsContext(call.Method.DeclaringType)) AddRead(call, isHelper, isAlways);
            else if (IsNestedLambda(call.Method)) Visit(call.Method, isHelper, isUnconditional: false);
            else if (GetsContext(call.Method)) Visit(call.Method, isHelper: true, isAlways);
        }
    }

    private void AddRead(MethodCall call, bool isHelper, bool isUnconditional)
    {
        if (!Enum.TryParse<ReadKind>(call.Method.Name, out var kind)) return;
        var takesText = call.Method.GetParameters()[0].ParameterType == typeof(string);
        if ((takesText ? call.LastText : NameIn(call.LastField)) is not { } name) return;
        _reads.Add(new ResultRead(name, kind, kind is ReadKind.Result or ReadKind.ItemResult ? ((MethodInfo)call.Method).ReturnType : null)
        {
            ByHandle = !takesText,
            IsInHelper = isHelper,
            IsUnconditional = isUnconditional,
        });
    }

    private static string? NameIn(FieldInfo? field)
        => field is { IsStatic: true, IsInitOnly: true } && field.GetValue(null) is INamedResult handle ? handle.Name : null;

    private void AddReplies(MethodBase method)
    {
        if ((method.IsConstructor ? method.DeclaringType : (method as MethodInfo)?.ReturnType) is not { } made) return;
        var faces = made.GetInterfaces().Append(made).Where(face => face.IsGenericType).ToList();
        if (!faces.Exists(face => face.GetGenericTypeDefinition() == typeof(ICommand<>))) return;

        // A command that the lambda only gets, such as from its input, need not be the one that it returns.
        if (!method.IsConstructor) _replies.Add(null);
        var replies = faces.Where(face => face.GetGenericTypeDefinition() == typeof(ICommand<,>));
        _replies.UnionWith(replies.Select(face => face.GetGenericArguments()[1]).DefaultIfEmpty());
    }

    // An override can be any code.
    private static bool GetsContext(MethodBase method)
        => method is { IsVirtual: false } or { IsFinal: true } && method.GetParameters().Any(one => IsContext(one.ParameterType));

    private static bool IsNestedLambda(MethodBase method) => method.Name.Contains(">b__", StringComparison.Ordinal);

    private static bool IsContext(Type? type)
    {
        var open = type is { IsGenericType: true } ? type.GetGenericTypeDefinition() : null;
        return open == typeof(SagaContext<>) || open == typeof(SagaContext<,>);
    }
}

/// <summary>The methods of a context that name a step.</summary>
internal enum ReadKind
{
    Unknown = 0,
    Result = 1,
    ItemResult = 2,
    HasResult = 3,
    RefusalOf = 4,
}

/// <summary>A place in a lambda that names a step or a signal.</summary>
/// <param name="Name">The name.</param>
/// <param name="Kind">The method that is called.</param>
/// <param name="Type">The type that the result is read as; null if the method only asks, and so cannot throw.</param>
internal sealed record ResultRead(string Name, ReadKind Kind, Type? Type)
{
    internal bool ByHandle { get; init; }

    /// <summary>Whether it is in a method that the lambda calls, which other steps and versions may call too.</summary>
    internal bool IsInHelper { get; init; }

    /// <summary>Whether the lambda cannot return without it.</summary>
    internal bool IsUnconditional { get; init; }
}
