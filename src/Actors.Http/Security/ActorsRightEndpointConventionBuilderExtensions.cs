using Actors.Hosting;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Protects the application's own endpoints with the tokens of Actors.</summary>
public static class ActorsRightEndpointConventionBuilderExtensions
{
    /// <summary>
    /// Checks the callers of an endpoint as the API does: 401 without a valid token, and 403 without this right. Outside Development,
    /// the application starts only if callers have rights, or a proxy authenticates them. As in the API, requests from pages of other
    /// sites are refused, and exceptions become problem documents.
    /// </summary>
    /// <param name="builder">An endpoint, or a group of them.</param>
    /// <param name="right">A right as a token has it. Its names can have parameters of the route, in braces.</param>
    /// <exception cref="FormatException">The right is not valid.</exception>
    /// <example>
    /// <code>
    /// app.MapGet("/orders/{id}/history", (string id, IGrainFactory grains) => grains.GetGrain&lt;IOrderBoard&gt;(id).ReadAsync())
    ///     .RequireActorsRight("entities:read:order/{id}");
    /// </code>
    /// </example>
    public static TBuilder RequireActorsRight<TBuilder>(this TBuilder builder, string right)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(right);
        var required = new RouteRight(Right.Parse(right));
        builder.Finally(endpoint =>
        {
            Check(endpoint, required);
            var pipeline = new ApplicationBuilder(endpoint.ApplicationServices);
            pipeline.UseMiddleware<ProblemMiddleware>().UseMiddleware<WebPageMiddleware>(WebPageMiddleware.Routes.Ours)
                .UseMiddleware<CallerMiddleware>(required).Run(endpoint.RequestDelegate!);
            endpoint.RequestDelegate = pipeline.Build();
        });
        return builder;
    }

    private static void Check(EndpointBuilder endpoint, RouteRight required)
    {
        if (endpoint.ApplicationServices.GetService<Callers>() is null)
        {
            throw new ActorsSetupException("RequireActorsRight has no services. Call builder.AddActorsServer() or AddActorsHttp().");
        }

        var services = endpoint.ApplicationServices;
        services.GetRequiredService<MappedApi>().Admit(MappedRoutes.OwnWithRight, services.GetRequiredService<StartGate>());
        var route = (endpoint as RouteEndpointBuilder)?.RoutePattern;
        if (required.Parameters.FirstOrDefault(name => route?.GetParameter(name) is null) is { } unknown)
        {
            throw new ActorsSetupException(
                $"RequireActorsRight names '{{{unknown}}}', but the route '{route?.RawText}' has no such parameter. Use one that it has.");
        }
    }
}
