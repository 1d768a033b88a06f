using System.Collections.Concurrent;
using Orleans.CodeGeneration;
using Orleans.Concurrency;

namespace Actors.Calls;

/// <summary>
/// A request during which its grain takes no other call. It flows into all code that the request starts, so that a wait can tell whether
/// it blocks the grain, or goes on in the background.
/// </summary>
internal sealed class BlockingRequest(GrainId grain)
{
    private static readonly AsyncLocal<BlockingRequest?> OfCode = new();

    private volatile bool _isOver;

    /// <summary>The grain whose request has started the calling code, while that request runs; otherwise null.</summary>
    internal static GrainId? BlockedGrain => OfCode.Value is { _isOver: false } request ? request.Grain : null;

    private GrainId Grain => grain;

    /// <summary>Marks the requests of grains that are not reentrant.</summary>
    internal sealed class CallFilter : IIncomingGrainCallFilter
    {
        private static readonly Type[] Interleaving =
            [typeof(ReentrantAttribute), typeof(MayInterleaveAttribute), typeof(StatelessWorkerAttribute)];

        private readonly ConcurrentDictionary<Type, bool> _interleaves = [];

        public Task Invoke(IIncomingGrainCallContext context) => IsBlocking(context) ? MarkAsync(context) : context.Invoke();

        private static async Task MarkAsync(IIncomingGrainCallContext context)
        {
            var request = new BlockingRequest(context.TargetId);
            OfCode.Value = request;
            try
            {
                await context.Invoke().ConfigureAwait(true);
            }
            finally
            {
                request._isOver = true;
            }
        }

        private static bool Interleaves(Type type) => Interleaving.Any(attribute => type.IsDefined(attribute, inherit: true));

        private bool IsBlocking(IIncomingGrainCallContext context)
        {
            if (context.TargetContext.GrainInstance?.GetType() is not { } type || _interleaves.GetOrAdd(type, Interleaves)) return false;
            return context.Request is not IRequest request || (request.Options & InvokeMethodOptions.AlwaysInterleave) == 0;
        }
    }
}
