using System.Collections.Concurrent;

namespace Actors.Tests.Support;

/// <summary>Records a silo's grain calls, so that a test can wait for background work that leaves no other trace.</summary>
internal sealed class GrainCallLog : IIncomingGrainCallFilter
{
    private readonly ConcurrentQueue<object?> _started = new();
    private readonly ConcurrentQueue<(object? Request, object? Reply)> _answered = new();

    public async Task Invoke(IIncomingGrainCallContext context)
    {
        var request = context.Request.GetArgumentCount() > 0 ? context.Request.GetArgument(0) : null;
        _started.Enqueue(request);
        await context.Invoke();
        _answered.Enqueue((request, context.Result));
    }

    internal IEnumerable<TRequest> Started<TRequest>() => _started.OfType<TRequest>();

    internal IEnumerable<(TRequest Request, TReply Reply)> Answered<TRequest, TReply>()
        => from call in _answered
           where call is (TRequest, TReply)
           select ((TRequest)call.Request!, (TReply)call.Reply!);

    internal void Clear()
    {
        _started.Clear();
        _answered.Clear();
    }
}
