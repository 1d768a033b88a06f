using Actors.Hosting;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.OpenApi;

/// <summary>
/// Serves the OpenAPI document: the recorded file, and the application's own commands and sagas as a silo lists them now. It answers
/// everyone, also without a silo. The document then says what it lacks.
/// </summary>
internal sealed partial class OpenApiEndpoint(
    ActorsClient actors, Callers callers, CallerReader reader, Drain drain, TimeProvider time, ILogger<OpenApiEndpoint> logger)
{
    internal static readonly TimeSpan SiloWait = TimeSpan.FromSeconds(5);

    /// <summary>The document tells nobody more than these operations do.</summary>
    private static readonly string[] Lists = ["ListEntityTypes", "ListSagaDefinitions"];

    internal static void Map(IEndpointRouteBuilder root)
    {
        // Its services read options. An invalid one would throw here, and hide the other faults of the start.
        var endpoint = new Lazy<OpenApiEndpoint>(() => ActivatorUtilities.CreateInstance<OpenApiEndpoint>(root.ServiceProvider));
        root.MapMethods("/openapi/v1.json", HeadRequests.Methods, (RequestDelegate)(context => endpoint.Value.ServeAsync(context)))
            .ExcludeFromDescription()

            // An application that serves a document of its own at this address keeps it.
            .WithOrder(int.MaxValue);
    }

    private async Task ServeAsync(HttpContext context)
    {
        var document = new ApiDocument();
        using var deadline = new CancellationTokenSource(SiloWait, time);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, context.RequestAborted);
        try
        {
            await AddApplicationAsync(document, context, ended.Token).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            if (context.RequestAborted.IsCancellationRequested) return;

            // Also a type that the silo cannot describe must not take the general operations away.
            var isExpected = exception is ActorsException or RefusedException or OperationCanceledException;
            LogIncomplete(isExpected ? null : exception, deadline.IsCancellationRequested ? "No silo has answered." : exception.Message);
            document = new ApiDocument();
            document.ExplainAbsence("They could not be read from a silo. Try again, and see the server's log.");
        }

        // It depends on the caller, and changes with the definitions.
        context.Response.Headers.CacheControl = "no-store";
        await Results.Bytes(document.ToUtf8(), "application/json").ExecuteAsync(context).ConfigureAwait(false);
    }

    private async Task AddApplicationAsync(ApiDocument document, HttpContext context, CancellationToken cancellationToken)
    {
        if (!await drain.HasStartedAsync(SiloWait, cancellationToken).ConfigureAwait(false))
        {
            throw new RefusedException(new Refusal(ActorsErrorCode.Unavailable, "This process has not joined its cluster yet."));
        }

        if (await FindMissingRightAsync(context, cancellationToken).ConfigureAwait(false) is { } right)
        {
            document.ExplainAbsence($"Request it with a token that has the right '{right}'.");
            return;
        }

        var types = await actors.Entities.ListTypesAsync(cancellationToken).ConfigureAwait(false);
        var definitions = await actors.Sagas.ListDefinitionsAsync(cancellationToken).ConfigureAwait(false);
        TypedOperations.AddCommands(document, types);
        TypedOperations.AddSagas(document, definitions);
    }

    private async Task<Right?> FindMissingRightAsync(HttpContext context, CancellationToken cancellationToken)
    {
        if (!callers.AreChecked) return null;
        var (check, _) = await reader.ReadAsync(context, cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        var caller = (check as TokenCheck.Accepted)?.Caller;
        var needs = Lists.Select(operation => Need.Of(operation, context.Request)!);
        return needs.FirstOrDefault(need => caller is null || !caller.Can(need))?.ToRight();
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The OpenAPI document was served without the application's own types. {Detail}")]
    private partial void LogIncomplete(Exception? exception, string detail);
}
