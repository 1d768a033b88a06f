using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Requests;

/// <summary>Notes that a CORS policy was applied to a request. A policy that is passed to <c>UseCors</c> shows in no other way.</summary>
internal sealed class CorsWitness(CorsService cors) : ICorsService
{
    private static readonly object Seen = new();

    /// <summary>Leaves an application's own service in place. A later <c>AddCors</c> keeps this one.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        var present = services.LastOrDefault(service => service.ServiceType == typeof(ICorsService));
        if (present is not null && present.ImplementationType != typeof(CorsService)) return;
        services.AddTransient<ICorsService>(provider => new CorsWitness(ActivatorUtilities.CreateInstance<CorsService>(provider)));
    }

    internal static bool HasSeen(HttpContext context) => context.Items.ContainsKey(Seen);

    public CorsResult EvaluatePolicy(HttpContext context, CorsPolicy policy)
    {
        context.Items[Seen] = null;
        return cors.EvaluatePolicy(context, policy);
    }

    public void ApplyResult(CorsResult result, HttpResponse response) => cors.ApplyResult(result, response);
}
