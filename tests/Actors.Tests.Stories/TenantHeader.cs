using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Stories;

/// <summary>Puts the header <c>Story-Tenant</c> into the context of its request, as the middleware of an application would.</summary>
internal sealed class TenantHeader : IStartupFilter
{
    internal const string Key = "tenant";

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use(EnterAsync);
        next(app);
    };

    private static async Task EnterAsync(HttpContext http, RequestDelegate next)
    {
        // A request without the header is an operator's.
        string? tenant = http.Request.Headers["Story-Tenant"];
        using var context = tenant is null ? null : ActorsContext.Set(Key, tenant);
        await next(http);
    }
}
