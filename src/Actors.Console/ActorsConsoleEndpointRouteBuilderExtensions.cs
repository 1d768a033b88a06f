using Actors.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Maps the web console.</summary>
public static class ActorsConsoleEndpointRouteBuilderExtensions
{
    // Nothing but the console's own files is loaded, and no text is ever interpreted as script or markup.
    private const string ContentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; img-src 'self'; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    // The browser loads all modules at once. It would otherwise find them one level of imports after the other.
    private static readonly Lazy<string> Modules = new(() => string.Join(", ", ConsoleFile.All.Keys
        .Where(name => name.EndsWith(".js", StringComparison.Ordinal) && name != "theme.js").Order(StringComparer.Ordinal)
        .Select(name => $"<{name}>; rel=modulepreload")));

    /// <summary>
    /// Maps the web console at /console. It shows locks, leaders, entities, sagas and events, and has the operators' actions. It has no data of its own:
    /// the browser calls the API, which must be mapped beside it, under the same prefix. <c>MapActors</c> maps both.
    /// </summary>
    /// <remarks>
    /// Authorization applies to the page. If it answers 401, as a bearer login does, the page is the body of that response, and asks for a
    /// token. The scripts and styles, which are the same for everybody, need no login.
    /// </remarks>
    /// <param name="endpoints">The application, or the group to which <c>MapActorsApi</c> maps the API.</param>
    /// <returns>Configures the endpoints of the console, for example with <c>RequireAuthorization</c>.</returns>
    /// <example>
    /// <code>
    /// var coordination = app.MapGroup("/coordination").RequireAuthorization("operators");
    /// coordination.MapActorsApi();
    /// coordination.MapActorsConsole();
    /// </code>
    /// </example>
    public static IEndpointConventionBuilder MapActorsConsole(this IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        return endpoints.MapMethods("/console/{**file}", [HttpMethods.Get, HttpMethods.Head], ServeAsync)
            .WithMetadata(ConsoleLogin.Deferred)
            .ExcludeFromDescription();
    }

    private static async Task<IResult> ServeAsync(HttpContext context, string? file)
    {
        if (file is not null) return Serve(context, file);

        // All addresses are relative, so that they are right behind a proxy that adds or removes a prefix.
        if (!context.Request.Path.Value!.EndsWith('/')) return Results.Redirect("console/");
        return await ConsoleLogin.AuthorizeAsync(context).ConfigureAwait(false) ? Serve(context, file: null) : Results.Empty;
    }

    private static IResult Serve(HttpContext context, string? file)
    {
        if (!ConsoleFile.All.TryGetValue(file ?? ConsoleFile.Page, out var found)) return Results.NotFound();
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = ContentSecurityPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-cache";
        headers.Vary = HeaderNames.AcceptEncoding;
        headers["Referrer-Policy"] = "no-referrer";
        if (file is null) headers.Link = Modules.Value;
        var accepted = context.Request.GetTypedHeaders().AcceptEncoding.Where(encoding => encoding.Quality is not 0).ToList();
        var compressed = found.Compressed.FirstOrDefault(
            form => accepted.Exists(encoding => encoding.Value.Equals(form.Encoding, StringComparison.OrdinalIgnoreCase)));
        if (compressed is not null) headers.ContentEncoding = compressed.Encoding;

        // With a tag, a 401 could become a 304.
        var isRefusal = context.Response.StatusCode == StatusCodes.Status401Unauthorized;
        var tag = isRefusal ? null : new EntityTagHeaderValue($"\"{found.Tag}\"", isWeak: true);
        return Results.Bytes(compressed?.Content ?? found.Content, found.ContentType, entityTag: tag);
    }
}
