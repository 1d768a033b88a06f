using Actors.Entities.Reads;
using Actors.Security;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Entities.Batches;

/// <summary>Does for each item of a batch what the middleware does for a single request: checks rights, and reports faults.</summary>
internal sealed partial class BatchGuard(HttpContext http, Verb verb)
{
    private readonly Caller _caller = Caller.Of(http);
    private bool _hasReportedCaller;
    private bool _hasLoggedFault;

    /// <exception cref="ActorsException">The caller may not use this entity.</exception>
    internal void Authorize(string type, string id)
    {
        var need = new Need(Need.Entities, verb, $"{type}/{id}", IsPrefix: false);
        if (!_caller.Can(need)) throw new ActorsException(CallerMiddleware.Refuse(_caller, need));
        if (EntityEndpoints.CheckType(type) is { } hidden) throw new ActorsException(hidden);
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
