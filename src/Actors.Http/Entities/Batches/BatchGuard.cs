using Actors.Entities.Reads;
using Actors.Hosting;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Entities.Batches;

/// <summary>Does for each item of a batch what the middleware does for a single request: rights, memory, and reporting.</summary>
internal sealed partial class BatchGuard(HttpContext http, Verb verb)
{
    // The places are shared by all batches, and a database that does not answer keeps them busy.
    private static readonly TimeSpan PlaceWaitMax = TimeSpan.FromSeconds(5);

    private readonly Caller _caller = Caller.Of(http);
    private readonly BatchLoadGate _gate = http.RequestServices.GetRequiredService<BatchLoadGate>();
    private bool _hasReportedCaller;
    private bool _hasLoggedFault;

    /// <exception cref="ActorsException">The caller may not use this entity.</exception>
    internal void Authorize(string type, string id)
    {
        var need = new Need(Need.Entities, verb, $"{type}/{id}", IsPrefix: false);
        if (!_caller.Can(need)) throw new ActorsException(CallerMiddleware.Refuse(_caller, need));
        if (EntityEndpoints.CheckType(type) is { } hidden) throw new ActorsException(hidden);
    }

    /// <summary>Sends an item when there is memory for its result. Items call this concurrently.</summary>
    /// <exception cref="ActorsException">The item was refused, or has failed.</exception>
    internal async Task<T> SendAsync<T>(Func<Task<T>> send, CancellationToken cancellationToken)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        waiting.CancelAfter(PlaceWaitMax);
        Task<T>? sending = null;
        try
        {
            var hasRoom = await _gate.TryLoadAsync(_ => sending = send(), waiting.Token).ConfigureAwait(false);
            if (!hasRoom) throw new ActorsException(MemoryAdmission.Refuse());
        }
        catch (OperationCanceledException) when (sending is null && !cancellationToken.IsCancellationRequested)
        {
            var busy = new Refusal(ActorsErrorCode.Overloaded, "Too many items of batches are in progress. Send this item again later.");
            throw new ActorsException(busy);
        }

        return await sending!.ConfigureAwait(false);
    }

    /// <summary>Returns the problem of an item. A batch logs the first of each kind, so that it cannot flood the log.</summary>
    internal ProblemBody Report(ActorsException error)
    {
        if (error.Code == ActorsErrorCode.NotAllowed && !_hasReportedCaller)
        {
            _hasReportedCaller = true;
            http.RequestServices.GetRequiredService<CallerRefusals>().Report(http, error.Refusal);
        }

        if (error is not UnexpectedItemException) return Problems.BodyOf(http, error.Refusal);
        if (!_hasLoggedFault) LogFault(http.RequestServices.GetRequiredService<ILogger<BatchGuard>>(), error.InnerException!);
        _hasLoggedFault = true;
        return Problems.BodyOf(http, error.Refusal, StatusCodes.Status500InternalServerError);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "An item of a batch caused an unexpected error.")]
    private static partial void LogFault(ILogger logger, Exception exception);
}
