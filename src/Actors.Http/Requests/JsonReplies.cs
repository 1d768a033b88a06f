using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Actors.Requests;

/// <summary>
/// Writes the replies of the API with its own serializer options. Those of the application belong to the application's endpoints.
/// </summary>
internal static partial class JsonReplies
{
    internal static JsonSerializerOptions Options { get; } = Create();

    /// <summary>An endpoint filter.</summary>
    internal static async ValueTask<object?> WriteAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var reply = await next(context).ConfigureAwait(false);
        if (reply is INestedHttpResult either) reply = either.Result;
        return reply is IValueHttpResult { Value: { } value } and IStatusCodeHttpResult { StatusCode: var status }
            ? TypedResults.Json(value, Options, statusCode: status)
            : reply;
    }

    /// <summary>Returns 201 with the address of what was created: the request's own, or one below it.</summary>
    internal static Created<T> Created<T>(HttpContext context, T value, string? id = null)
    {
        context.Response.Headers.Location = PathOf(context.Request) + (id is null ? "" : $"/{PathNames.Escape(id)}");
        return TypedResults.Created((string?)null, value);
    }

    /// <summary>The path of the request. <see cref="PathString"/> would not escape a '%' in a name that looks like an escape.</summary>
    internal static string PathOf(HttpRequest request)
        => $"{PrefixOf(request)}{string.Join('/', request.Path.Value!.Split('/').Select(Uri.EscapeDataString))}";

    internal static void Configure(JsonSerializerOptions json)
    {
        json.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
        json.Encoder = ActorsJson.Options.Encoder;
        json.NumberHandling = ActorsJson.Options.NumberHandling;
        json.RespectNullableAnnotations = true;
        json.RespectRequiredConstructorParameters = true;
        json.Converters.Add(new JsonStringEnumConverter(WireNames.Policy, allowIntegerValues: false));
    }

    /// <summary>
    /// The sub-path of the application, else the one that a proxy has removed. A relative address would need neither, but clients resolve
    /// the address against their base address.
    /// </summary>
    private static string PrefixOf(HttpRequest request)
    {
        if (request.PathBase.HasValue) return request.PathBase.ToUriComponent();

        // Each of several proxies adds its own.
        var parts = request.Headers.GetCommaSeparatedValues("X-Forwarded-Prefix").Select(part => part.TrimEnd('/'));
        var prefix = string.Concat(parts);
        return SubPath().IsMatch(prefix) ? prefix : "";
    }

    // No empty segment and no backslash: the address must stay on this host.
    [GeneratedRegex(@"^(/[A-Za-z0-9._~%-]+)+\z")]
    private static partial Regex SubPath();

    private static JsonSerializerOptions Create()
    {
        // A reply wraps users' values, which can have the full depth themselves.
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web) { MaxDepth = 2 * ActorsJson.DepthMax };
        Configure(options);
        options.Converters.Add(new ShownJson());
        options.MakeReadOnly(populateMissingResolver: true);
        return options;
    }
}

/// <summary>Writes the JSON of users, such as the state of an entity, without its secrets. All answers pass through here, so none can show them.</summary>
internal sealed class ShownJson : JsonConverter<JsonElement>
{
    public override JsonElement Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => JsonElement.ParseValue(ref reader);

    public override void Write(Utf8JsonWriter writer, JsonElement value, JsonSerializerOptions options) => SecretJson.WriteHidden(writer, value);
}
