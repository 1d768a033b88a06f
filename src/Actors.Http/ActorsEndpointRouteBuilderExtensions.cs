using Actors;
using Actors.Cluster;
using Actors.Entities;
using Actors.Erasure;
using Actors.Feed;
using Actors.Fences;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Locks;
using Actors.OpenApi;
using Actors.Outboxes;
using Actors.Overview;
using Actors.RateLimits;
using Actors.Requests;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Security;
using Actors.Sessions;
using Actors.Subscriptions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Maps the HTTP API.</summary>
public static class ActorsEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Makes the application a server of the API: maps it under /v1, together with the web console at /console, the OpenAPI document and the health checks
    /// /livez and /readyz, and prints <c>Actors is ready</c> when it accepts requests. The health checks need no authentication.
    /// </summary>
    /// <remarks>
    /// While callers need no token, your own endpoints also refuse host names that are neither this machine's own nor in
    /// <c>AllowedHosts</c>, and requests from web pages of other sites unless they have a CORS policy. So call <c>UseCors</c> and
    /// <c>UseAuthentication</c> first. Use <see cref="MapActorsApi"/> to protect only the API.
    /// </remarks>
    /// <param name="application">An application with <c>AddActorsServer</c>, or with <c>AddActorsClient</c> and <c>AddActorsHttp</c>.</param>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.AddEntity&lt;Account&gt;().AddSaga&lt;Transfer&gt;());
    /// var app = builder.Build();
    /// app.MapActors();
    /// app.Run();
    /// </code>
    /// </example>
    public static WebApplication MapActors(this WebApplication application)
    {
        ArgumentNullException.ThrowIfNull(application);
        application.MapServer();
        ReadyLine.Print(application);
        return application;
    }

    /// <summary>Maps everything, and prints nothing.</summary>
    /// <param name="application">The application.</param>
    /// <param name="configure">Adds the application's own middleware, which sees a request from another site before it is refused.</param>
    internal static void MapServer(this WebApplication application, Action<WebApplication>? configure = null)
    {
        application.UseMiddleware<UnmatchedMiddleware>();
        application.Services.GetService<MappedApi>()?.Routes |= MappedRoutes.ApiWithoutLogin;
        application.MapActorsApi();
        var others = application.MapGroup("");
        ((IEndpointConventionBuilder)others).Finally(RefuseOtherSites);
        others.MapActorsConsole();
        OpenApiEndpoint.Map(others);
        others.MapHealth();
        configure?.Invoke(application);
        application.UseMiddleware<WebPageMiddleware>(WebPageMiddleware.Routes.All);
    }

    /// <summary>
    /// Maps nothing but the API, under /v1. It does not affect the application's own endpoints: their addresses, JSON options, limits and OpenAPI
    /// document stay as they are.
    /// </summary>
    /// <param name="endpoints">The application, or a group with a prefix of its own.</param>
    /// <returns>Configures all endpoints of the API, for example with <c>RequireAuthorization</c>.</returns>
    /// <example>
    /// <code>
    /// app.MapGroup("/coordination").MapActorsApi().RequireAuthorization("operators");
    /// </code>
    /// </example>
    public static IEndpointConventionBuilder MapActorsApi(this IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var mapped = endpoints.ServiceProvider.GetService<MappedApi>() ?? throw new ActorsSetupException(
            "The API has no services. Call builder.AddActorsServer() before the application is built. If it has a silo or an Orleans client already, call builder.AddActorsHttp().");
        mapped.IsMapped = true;
        endpoints.ServiceProvider.GetRequiredService<StartGate>().CheckLateChange();
        var v1 = endpoints.MapGroup("/v1").WithGroupName("actors").AddEndpointFilter(JsonReplies.WriteAsync).ProducesProblems(
            ActorsErrorCode.InvalidRequest,
            ActorsErrorCode.InvalidKey,
            ActorsErrorCode.CrossSiteRequest,
            ActorsErrorCode.HostNotAllowed,
            ActorsErrorCode.NotAuthenticated,
            ActorsErrorCode.NotAllowed,
            ActorsErrorCode.Overloaded,
            ActorsErrorCode.Unavailable,
            ActorsErrorCode.OutcomeUnknown,
            ActorsErrorCode.Fenced,
            ActorsErrorCode.RowHeld);
        IEndpointConventionBuilder all = v1;
        all.Add(endpoint => Problems.Describe(endpoint, StatusCodes.Status500InternalServerError));
        all.Add(endpoint => Problems.Describe(endpoint, StatusCodes.Status504GatewayTimeout));
        all.Finally(Guard);
        v1.AddEndpointFilterFactory(MemoryAdmission.AdmitReplies);
        var essential = v1.MapGroup("").WithMetadata(MemoryAdmission.Essential);
        essential.MapCaller();
        essential.MapCluster();
        v1.MapEntities();
        v1.MapFeed();
        v1.MapJobs();
        v1.MapJobPauses();
        v1.MapJobKeys();
        essential.MapLeaders();
        essential.MapLocks();
        essential.MapOutboxes();
        essential.MapOverview();
        essential.MapFindings();
        essential.MapPartitions();
        v1.MapPurges();
        v1.MapRateLimits();
        v1.MapSagas();
        v1.MapSchedules();
        v1.MapServices();
        essential.MapSubscriptions();
        essential.MapSessions();
        essential.MapStore();
        essential.MapTokens();
        return v1;
    }

    /// <summary>
    /// Returns refusals as problem documents if the application's own endpoints do not catch them: an <see cref="ActorsException"/> becomes the
    /// response that the API itself would give, with the same status and <c>code</c>. The timeout of a lock gets 503, and a
    /// <see cref="SagaFailedException"/> gets 409.
    /// </summary>
    /// <param name="application">The application. Call this after its own exception handler, if it has one.</param>
    /// <example>
    /// <code>
    /// app.UseActorsProblems();
    /// app.MapPost("/accounts/{id}/withdrawals", (string id, Withdraw command, ActorsClient actors)
    ///     => actors.Entities.Get&lt;Account&gt;(id).ExecuteAsync(command));    // 409 with the code "insufficient-funds"
    /// </code>
    /// </example>
    public static IApplicationBuilder UseActorsProblems(this IApplicationBuilder application) => application.Use(static async (context, next) =>
    {
        try
        {
            await next(context).ConfigureAwait(false);
        }
        catch (Exception exception) when (!context.Response.HasStarted && RefusalOf(exception) is { } refusal)
        {
            await Problems.WriteAsync(context, refusal).ConfigureAwait(false);
        }
    });

    private static Refusal? RefusalOf(Exception exception) => exception.Unwrap() switch
    {
        ActorsException refused => refused.Refusal,

        // The caller has not asked for the lock, and a saga would take 409 for a final refusal of its step.
        TimeoutException { InnerException: ActorsException { Code: ActorsErrorCode.LockHeld } held }
            => held.Refusal with { Code = ActorsErrorCode.Unavailable, Reason = WireNames.Of(held.Code) },
        SagaFailedException failed => RefusalOf(failed.Saga),
        _ => null,
    };

    // Without the error's text, which can quote an exception or another service.
    private static Refusal RefusalOf(SagaDescription saga)
    {
        var status = WireNames.Of(saga.Status);
        var refusal = new Refusal(ActorsErrorCode.SagaFailed, $"The saga '{saga.Definition}/{saga.Id}' was {status}.")
            .With("sagaStatus", status);
        if (saga.Error?.Step is { } step) refusal = refusal.With("step", step);
        return saga.Error is { } error ? refusal.With("sagaError", error.Code) : refusal;
    }

    private static void RefuseOtherSites(EndpointBuilder endpoint)
    {
        var pipeline = new ApplicationBuilder(endpoint.ApplicationServices);
        pipeline.UseMiddleware<WebPageMiddleware>(WebPageMiddleware.Routes.Ours).Run(endpoint.RequestDelegate!);
        endpoint.RequestDelegate = pipeline.Build();
    }

    // The middleware belongs to the endpoints of the API, so that it does not affect others.
    private static void Guard(EndpointBuilder endpoint)
    {
        var services = endpoint.ApplicationServices;
        var route = OwnLogin.Protects(endpoint.Metadata) ? MappedRoutes.ApiWithLogin : MappedRoutes.ApiWithoutLogin;
        services.GetRequiredService<MappedApi>().Admit(route, services.GetRequiredService<StartGate>());
        OperationName.Replace(endpoint);
        RequestHeaders.RefuseUnknownQuery(endpoint);
        UnstoredFences.Guard(endpoint);
        WriteConditions.RefuseUndeclared(endpoint);
        HeadRequests.Accept(endpoint);
        MemoryAdmission.ExcludeLists(endpoint);
        var pipeline = new ApplicationBuilder(endpoint.ApplicationServices);
        pipeline.UseMiddleware<ProblemMiddleware>().UseMiddleware<WebPageMiddleware>(WebPageMiddleware.Routes.Ours)
            .Use(RequestPath.ReadNamesAsync).UseMiddleware<CallerMiddleware>().UseMiddleware<AdmissionMiddleware>()
            .Run(endpoint.RequestDelegate!);
        endpoint.RequestDelegate = pipeline.Build();
    }
}
