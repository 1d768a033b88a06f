using System.Collections.Concurrent;
using System.Reflection;
using Actors.Storage;
using Actors.Storage.Queries;

namespace Actors.Testing.Crashes;

/// <summary>Passes each request to a service that the silos share, and its reply, through the gate of one silo.</summary>
/// <remarks>It is a proxy, so that a method which is added to the store later is no way around the gate.</remarks>
#pragma warning disable CA1852 // DispatchProxy derives from it.
internal class GatedService : DispatchProxy
#pragma warning restore CA1852
{
    // The parts of a database that write without a commit.
    private static readonly Type[] Parts =
    [
        typeof(IStartIndex), typeof(IEntryIndex), typeof(IDatabaseEraser), typeof(IStoreMember), typeof(IMetaTable), typeof(IStoreWitness),
    ];

    private static readonly MethodInfo Request =
        typeof(GatedService).GetMethod(nameof(RequestAsync), BindingFlags.Instance | BindingFlags.NonPublic)!;

    private readonly ConcurrentDictionary<(Type, object), object> _parts = new();
    private object _inner = null!;
    private SiloGate _gate = null!;

    /// <summary>All that a silo uses of a database.</summary>
    internal interface IDatabase : IRecordDatabase, IStoreDriver;

    internal static T Around<T>(object inner, SiloGate gate) => (T)(object)Around(typeof(T), inner, gate);

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var type = targetMethod!.ReturnType;
        Func<object?> call = () => targetMethod.Invoke(_inner, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
        if (type == typeof(Task)) return SendAsync(call);
        if (type.IsSubclassOf(typeof(Task))) return Request.MakeGenericMethod(type.GenericTypeArguments).Invoke(this, [call]);
        var result = call();
        return result is not null && Parts.Contains(type) ? _parts.GetOrAdd((type, result), _ => Around(type, result, _gate)) : result;
    }

    private static GatedService Around(Type type, object inner, SiloGate gate)
    {
        var proxy = (GatedService)Create(type, typeof(GatedService));
        (proxy._inner, proxy._gate) = (inner, gate);
        return proxy;
    }

    private async Task SendAsync(Func<object?> call)
    {
        await _gate.PassAsync().ConfigureAwait(false);
        await ((Task)call()!).ConfigureAwait(false);
        await _gate.PassAsync().ConfigureAwait(false);
    }

    private async Task<T> RequestAsync<T>(Func<object?> call)
    {
        await _gate.PassAsync().ConfigureAwait(false);
        var reply = await ((Task<T>)call()!).ConfigureAwait(false);
        await _gate.PassAsync().ConfigureAwait(false);
        return reply;
    }
}
