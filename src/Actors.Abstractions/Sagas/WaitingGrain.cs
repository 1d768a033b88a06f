using Orleans.Concurrency;

namespace Actors.Sagas;

/// <summary>Tells a saga which of the application's grains waits for its end, and so cannot take the calls of its steps.</summary>
internal static class WaitingGrain
{
    // A plain text, because every build in the cluster must be able to read it.
    private const string RequestKey = "actors-waiting-grain";

    /// <summary>The grain on whose behalf the current call waits, or null.</summary>
    internal static GrainId? Current => RequestContext.Get(RequestKey) is string id ? GrainId.Parse(id) : null;

    /// <summary>Returns the id of a grain that takes no other call while it waits; otherwise null.</summary>
    internal static GrainId? Of(IGrainContext? context)
    {
        if (context?.GrainInstance?.GetType() is not { } type) return null;
        Type[] interleaving = [typeof(ReentrantAttribute), typeof(MayInterleaveAttribute), typeof(StatelessWorkerAttribute)];
        return interleaving.Any(attribute => type.IsDefined(attribute, inherit: true)) ? null : context.GrainId;
    }

    /// <summary>Applies to the rest of the calling async method.</summary>
    internal static void Enter(GrainId grain) => RequestContext.Set(RequestKey, grain.ToString());
}
