using System.Reflection;
using Actors.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Metadata;

namespace Actors.Streams;

/// <summary>A grain class that is subscribed to the namespaces of a pattern.</summary>
internal sealed record RegisteredSubscriber(string GrainType, string Class, string Assembly, string Pattern);

/// <summary>A grain class that events no longer wait for.</summary>
internal sealed record RetiredSubscriber(string Class);

/// <summary>Keeps the subscribed grain classes in the store, because Orleans knows only those of the silos that are running.</summary>
internal sealed partial class SubscriberRegistry(
    StoreRecords store,
    IOptions<GrainTypeOptions> grains,
    GrainTypeResolver grainTypes,
    IEnumerable<RetiredSubscriber> retired,
    ILogger<SubscriberRegistry> logger)
{
    private static readonly RecordKey Key = RecordKey.Create("stream-subscribers", "all");

    internal async Task<RegisteredSubscriber[]> ReadAsync(CancellationToken cancellationToken)
        => Parse(await store.ReadAsync(Key, cancellationToken).ConfigureAwait(false));

    /// <summary>Adds the classes of this silo, and removes those that its build has deleted or retired.</summary>
    /// <returns>False if that may not have been stored. It can be repeated.</returns>
    internal async Task<bool> TryRegisterAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await RegisterAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            LogNotRegistered(exception);
            return false;
        }
    }

    private async Task<bool> RegisterAsync(CancellationToken cancellationToken)
    {
        RegisteredSubscriber[] own = [.. grains.Value.Classes.SelectMany(Describe)];
        while (true)
        {
            var read = await store.ReadAsync(Key, cancellationToken).ConfigureAwait(false);
            var stored = Parse(read);
            RegisteredSubscriber[] removed = [.. stored.Except(own).Where(IsRemoved)];
            RegisteredSubscriber[] next = [.. stored.Except(removed).Union(own)];
            if (next.SequenceEqual(stored)) return true;
            var write = new RecordWrite
            {
                Key = Key,
                Action = read.Record is null ? WriteAction.Insert : WriteAction.Update,
                ExpectedVersion = read.Record?.Version ?? read.Floor,
                Epoch = store.EpochOf(Key),
                State = ActorsJson.Write(new State(next)),
            };
            var result = await store.CommitAsync(write).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (result == WriteResult.Busy) return false;
            if (result != WriteResult.Committed) continue;
            foreach (var subscriber in removed) LogRemoved(subscriber.Class, subscriber.Pattern);
            return true;
        }
    }

    private static RegisteredSubscriber[] Parse(RecordSnapshot read)
        => read.Record is { } record ? ActorsJson.ReadStored<State>(record.State).Subscribers : [];

    private IEnumerable<RegisteredSubscriber> Describe(Type grain)
        => from subscription in grain.GetCustomAttributes<ImplicitStreamSubscriptionAttribute>()
           select new RegisteredSubscriber(
               $"{grainTypes.GetGrainType(grain)}", grain.FullName!, grain.Assembly.GetName().Name!, subscription.Predicate.PredicatePattern);

    /// <summary>A silo without the class's assembly cannot tell: the class may be one of other silos.</summary>
    private bool IsRemoved(RegisteredSubscriber subscriber)
    {
        if (retired.Any(one => one.Class == subscriber.Class)) return true;
        var assembly = Array.Find(AppDomain.CurrentDomain.GetAssemblies(), one => one.GetName().Name == subscriber.Assembly);
        if (assembly is null) return false;
        return assembly.GetType(subscriber.Class) is not { } grain || !Describe(grain).Contains(subscriber);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This build does not subscribe '{Class}' to '{Pattern}'. Events no longer wait for it.")]
    private partial void LogRemoved(string @class, string pattern);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not store which grain classes are subscribed to streams. Retrying.")]
    private partial void LogNotRegistered(Exception exception);

    private sealed record State(RegisteredSubscriber[] Subscribers);
}
