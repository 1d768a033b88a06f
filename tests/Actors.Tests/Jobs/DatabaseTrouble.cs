using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Actors.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Jobs;

internal enum TroubleMode
{
    None,

    /// <summary>Every call fails.</summary>
    Down,

    /// <summary>A commit fails if a job succeeds in it. Smaller writes still fit.</summary>
    Full,

    /// <summary>Every call takes 1.1 s longer.</summary>
    Slow,
}

/// <summary>Disturbs all calls of a database and of its indexes. A proxy finds them, so that no new way to read escapes it.</summary>
internal sealed class DatabaseTrouble
{
    private static readonly TimeSpan Latency = TimeSpan.FromSeconds(1.1);

    private readonly ConcurrentQueue<string> _refused = [];
    private volatile TroubleMode _mode;

    internal interface IWholeDatabase : IRecordDatabase, IStoreDriver;

    internal TroubleMode Mode { get => _mode; set => _mode = value; }

    /// <summary>The keys of all writes that were sent to the database.</summary>
    internal ConcurrentQueue<string> Written { get; } = [];

    internal IRecordDatabase Wrap(IRecordDatabase database) => (IRecordDatabase)Wrap(typeof(IWholeDatabase), database);

    internal Task UntilWriteIsRefusedAsync(string key) => Eventually.HoldsAsync(() => _refused.Contains(key), $"'{key}' is refused");

    private Proxy Wrap(Type type, object target)
    {
        var proxy = (Proxy)DispatchProxy.Create(type, typeof(Proxy));
        (proxy.Trouble, proxy.Target) = (this, target);
        return proxy;
    }

    private Task DisturbAsync(IReadOnlyList<RecordWrite> writes)
    {
        foreach (var write in writes) Written.Enqueue(write.Key.Key);
        var mode = Mode;
        var hasOutcome = writes.SelectMany(write => write.Events).Any(written => written.Type == "saga-completed");
        var fails = mode == TroubleMode.Down || (mode == TroubleMode.Full && hasOutcome);
        if (!fails) return mode == TroubleMode.Slow ? Task.Delay(Latency) : Task.CompletedTask;

        foreach (var write in writes) _refused.Enqueue(write.Key.Key);
        return Task.FromException(new IOException($"Injected: the database is {mode}."));
    }

    [SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it.")]
    internal class Proxy : DispatchProxy
    {
        private static readonly MethodInfo CallLater = typeof(Proxy).GetMethod(nameof(CallLaterAsync))!;

        internal DatabaseTrouble Trouble { get; set; } = null!;

        internal object Target { get; set; } = null!;

        public static async Task<T> CallLaterAsync<T>(Task disturbance, Func<object?> call)
        {
            await disturbance;
            return await (Task<T>)call()!;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            var returned = targetMethod!.ReturnType;
            if (returned.IsGenericType && returned.GetGenericTypeDefinition() == typeof(Task<>))
            {
                var disturbance = Trouble.DisturbAsync(args?.OfType<IReadOnlyList<RecordWrite>>().FirstOrDefault() ?? []);
                return CallLater.MakeGenericMethod(returned.GenericTypeArguments).Invoke(null, [disturbance, new Func<object?>(Call)]);
            }

            // The member only tells the database's place in its store.
            var isIndex = returned.IsInterface && returned.Assembly == typeof(IStoreDriver).Assembly && returned != typeof(IStoreMember);
            var result = Call();
            return isIndex && result is not null ? Trouble.Wrap(returned, result) : result;

            object? Call() => targetMethod.Invoke(Target, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
        }
    }
}
