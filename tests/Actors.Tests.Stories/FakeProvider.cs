using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;

namespace Actors.Tests.Stories;

/// <summary>A payment provider on the node's own port. It answers with the key that it has received.</summary>
internal sealed class FakeProvider(IConfiguration configuration) : IStartupFilter
{
    internal const string Path = "/provider/charges";

    /// <summary>The setting with which it answers 500, and so leaves a step in doubt.</summary>
    internal const string Fails = "Stories:ProviderFails";

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Map(Path, provider => provider.Run(RespondAsync));
        next(app);
    };

    private Task RespondAsync(HttpContext http)
    {
        if (configuration.GetValue<bool>(Fails)) return Results.InternalServerError().ExecuteAsync(http);
        return Results.Ok(new { Key = http.Request.Headers["Idempotency-Key"].ToString() }).ExecuteAsync(http);
    }
}
