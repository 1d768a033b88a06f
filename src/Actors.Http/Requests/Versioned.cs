using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;

namespace Actors.Requests;

/// <summary>Returns a body with its version as ETag, or 304 if the caller already has that version.</summary>
internal sealed class Versioned<T>(T body, long version, EntityTags? known = null, int status = StatusCodes.Status200OK) : IResult, IEndpointMetadataProvider
{
    /// <summary>The same with another body.</summary>
    internal Versioned<T> With(Func<T, T> change) => new(change(body), version, known, status);

    public Task ExecuteAsync(HttpContext httpContext)
    {
        httpContext.Response.Headers.ETag = RequestHeaders.ETag(version);
        var unchanged = known?.Contains(version) == true;
        httpContext.Response.StatusCode = unchanged ? StatusCodes.Status304NotModified : status;
        if (unchanged) return Task.CompletedTask;
        return httpContext.Response.WriteAsJsonAsync(body, JsonReplies.Options, httpContext.RequestAborted);
    }

    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder)
        => builder.Metadata.Add(new ProducesResponseTypeMetadata(StatusCodes.Status200OK, typeof(T), ["application/json"]));
}
