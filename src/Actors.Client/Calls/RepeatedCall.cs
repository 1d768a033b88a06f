using Orleans.CodeGeneration;
using Orleans.Serialization;
using Orleans.Serialization.Invocation;

namespace Actors.Calls;

/// <summary>The attempts of one call to a repeatable method of the application's. The first answer to any of them is the result.</summary>
internal sealed class RepeatedCall
{
    private static readonly AsyncLocal<IInvokable?> Repeat = new();

    private readonly TaskCompletionSource<Response> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskScheduler _scheduler = TaskScheduler.Current;
    private readonly IOutgoingGrainCallContext _context;
    private readonly DeepCopier _copier;
    private readonly IGrainReferenceRuntime _runtime;
    private readonly IInvokable _original;
    private bool _hasBegun;

    internal RepeatedCall(IOutgoingGrainCallContext context, DeepCopier copier, IGrainReferenceRuntime runtime)
    {
        (_context, _copier, _runtime) = (context, copier, runtime);

        // A grain in the same silo gets the request itself. It can change the arguments, and Orleans clears them afterwards.
        _original = Copy(context.Request);
    }

    /// <summary>Whether the request is a repeat, which passes the call filters like a new call.</summary>
    internal static bool IsRepeat(IInvokable request) => ReferenceEquals(Repeat.Value, request);

    /// <summary>Ends with this attempt, or when an earlier one is answered: that may only have been slow.</summary>
    internal Task<Response> AttemptAsync()
    {
        if (_answer.Task.IsCompleted) return _answer.Task;

        // Orleans takes the caller from the scheduler, and a grain's repeat must come from that grain too.
        var sending = _hasBegun
            ? Task.Factory.StartNew(SendAgainAsync, CancellationToken.None, TaskCreationOptions.None, _scheduler).Unwrap()
            : SendFirstAsync();
        _hasBegun = true;
        return Task.WhenAny(_answer.Task, sending).Unwrap();
    }

    private async Task<Response> SendFirstAsync()
    {
        await _context.Invoke().ConfigureAwait(false);
        return Accept(_context.Response!);
    }

    private async Task<Response> SendAgainAsync()
    {
        var request = Repeat.Value = Copy(_original);
        var options = (request as IRequest)?.Options ?? InvokeMethodOptions.None;
        var result = await _runtime.InvokeMethodAsync<object>((GrainReference)_context.Grain, request, options).ConfigureAwait(false);
        return Accept(Response.FromResult(result));
    }

    private Response Accept(Response response)
    {
        _answer.TrySetResult(response);
        return response;
    }

    private IInvokable Copy(IInvokable request)
    {
        var copy = _copier.Copy(request)!;
        for (var index = 0; index < request.GetArgumentCount(); index++)
        {
            // Orleans copies only what it sends.
            if (request.GetArgument(index) is CancellationToken token) copy.SetArgument(index, token);
        }

        return copy;
    }
}
