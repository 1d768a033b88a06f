using System.Reflection;
using System.Runtime.CompilerServices;
using Actors.Commands;
using Actors.Contracts;

namespace Actors.Entities;

/// <summary>
/// The events that an entity class can emit. They have no declaration, so they are found in its code. It finds rather too many, because
/// a subscription to an event that it misses would be refused.
/// </summary>
internal sealed class EmittedEvents
{
    private static readonly string[] OfEveryEntity =
        [EntityMachine.ExpiredEvent, "timer-failed", "timer-refused", "timer-cancelled", "timer-retried", "audit"];

    private static readonly Type[] HandlerInterfaces = [typeof(IHandle<>), typeof(IHandle<,>)];

    // A test suite starts many hosts with the same classes.
    private static readonly ConditionalWeakTable<Type, EmittedEvents> Known = [];

    private readonly HashSet<Type> _types = [];
    private readonly HashSet<Type> _constructed = [];
    private readonly HashSet<Type> _emitted = [];
    private readonly HashSet<Type> _withOwnName = [];
    private readonly HashSet<MethodBase> _visited = [];
    private readonly Queue<MethodBase> _open = [];
    private readonly Dictionary<Assembly, bool> _canEmit = [];

    /// <summary>False if the code chooses an event or its name in a way that cannot be followed.</summary>
    private bool _isComplete = true;

    internal EmittedEvents(Type entity)
    {
        var handlers = entity.GetInterfaces().Where(IsHandler).SelectMany(face => entity.GetInterfaceMap(face).TargetMethods);
        _canEmit[entity.Assembly] = true;

        // The method of IHandle<TCommand> itself only passes the command on.
        foreach (var method in handlers.Where(method => !IsHandler(method.DeclaringType!))) _open.Enqueue(method);
        while (_open.TryDequeue(out var method))
        {
            if (!_visited.Add(method)) continue;
            foreach (var call in MethodCalls.In(method)) Follow(call);
        }
    }

    /// <summary>The records that may be emitted. Only commands and events have former names of their own.</summary>
    internal IEnumerable<Type> Records => (_isComplete ? _constructed : _types).Where(type => !IsCommand(type)).Union(_emitted);

    internal static EmittedEvents Of(Type entity) => Known.GetValue(entity, type => new EmittedEvents(type));

    internal bool MayInclude(string type)
        => !_isComplete || OfEveryEntity.Contains(type) || _types.Any(record => Declarations.NamesOf(record).Contains(type));

    /// <summary>The types that may be emitted under this name instead of their own. <c>object</c> stands for an unknown one.</summary>
    internal IReadOnlyCollection<Type> TypesEmittedAs(string name)
    {
        if (_withOwnName.Count == 0 || OfEveryEntity.Contains(name)) return [];
        return _emitted.Any(record => Declarations.NamesOf(record).Contains(name)) ? [] : _withOwnName;
    }

    private static bool IsHandler(Type type)
        => type.IsGenericType && HandlerInterfaces.Contains(type.GetGenericTypeDefinition());

    private static bool IsCommand(Type type)
        => type.GetInterfaces().Any(face => face.IsGenericType && face.GetGenericTypeDefinition() == typeof(ICommand<>));

    private static bool IsResult(Type? type)
        => type is not null && (type.IsAssignableTo(typeof(HandlerResult)) || type == typeof(HandlerRefusal));

    private void Follow(MethodCall call)
    {
        var (method, owner) = (call.Method, call.Method.DeclaringType);
        var result = (method as MethodInfo)?.ReturnType ?? owner;
        if (result is not null) _types.Add(result);
        if (method.IsConstructor && owner is not null) _constructed.Add(owner);
        if (IsResult(owner) && method.Name is "Emit" or "EmitLatest") AddEmitted(call);

        // An override or a delegate can be any code. Results have only one virtual method, which copies them.
        var hidesCode = method.IsVirtual && !method.IsFinal && IsResult(result) && !IsResult(owner);
        if (hidesCode || (owner == typeof(HandlerEvent) && method.IsConstructor)) _isComplete = false;
        if (IsResult(owner) || !CanEmit(method.Module.Assembly)) return;

        _open.Enqueue(method);
        if (method.GetCustomAttribute<StateMachineAttribute>() is not { } iterator) return;
        foreach (var step in iterator.StateMachineType.GetMethods(BindingFlags.Instance | BindingFlags.NonPublic)) _open.Enqueue(step);
    }

    private void AddEmitted(MethodCall call)
    {
        var hasOwnName = call.Method.GetParameters().Length > 1;
        foreach (var argument in call.OtherArguments.Append(call.LastArgument))
        {
            if (!hasOwnName && argument is { IsAbstract: false, IsGenericParameter: false } record && record != typeof(object))
            {
                _emitted.Add(record);
                _types.Add(record);
            }
            else
            {
                _isComplete = false;
                if (hasOwnName) _withOwnName.Add(argument ?? typeof(object));
            }
        }
    }

    /// <summary>Besides the entity's own, only the assemblies that know the results of handlers are read.</summary>
    private bool CanEmit(Assembly assembly)
    {
        if (_canEmit.TryGetValue(assembly, out var known)) return known;
        var ours = typeof(HandlerResult).Assembly.GetName().Name;
        return _canEmit[assembly] = assembly.GetReferencedAssemblies().Any(reference => reference.Name == ours);
    }
}
