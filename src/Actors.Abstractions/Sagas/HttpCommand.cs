using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>
/// The command of a step whose target is a service outside of the cluster: an HTTP request. The silo sends it again, with the same header
/// <c>Idempotency-Key</c>, until the response says what has happened: 2xx that the step was done, 409 and 422 that it was refused and changed nothing. After 202 and
/// 425 the service still works on it. After 408, 429, 5xx and no response it is unknown.
/// </summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Address">The absolute address. It needs https and a public host, unless the setting <c>Actors:Outbound:Allow</c> contains the host.</param>
/// <param name="Body">Is sent as JSON, with the values of its secrets. Null: no body.</param>
/// <example>
/// <code>
/// .Compensatable("charge", step => step
///     .Do(x => HttpCommand.Post("https://payments.example/charges", new { x.Input.OrderId, x.Input.Total }))
///     .Undo(x => HttpCommand.Delete($"https://payments.example/charges/{x.Input.OrderId}")))
/// </code>
/// </example>
public sealed record HttpCommand(string Method, string Address, object? Body = null)
{
    /// <summary>More headers, such as Authorization. They are not stored. Default: none.</summary>
    public ImmutableDictionary<string, string> Headers { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>A GET request, for queries.</summary>
    public static HttpCommand Get(string address) => new("GET", address);

    /// <summary>A POST request.</summary>
    public static HttpCommand Post(string address, object? body = null) => new("POST", address, body);

    /// <summary>A PUT request.</summary>
    public static HttpCommand Put(string address, object? body = null) => new("PUT", address, body);

    /// <summary>A DELETE request. The service must also return 2xx if there is nothing to delete.</summary>
    public static HttpCommand Delete(string address) => new("DELETE", address);

    /// <summary>Returns the request with one more header.</summary>
    public HttpCommand WithHeader(string name, string value) => this with { Headers = Headers.SetItem(name, value) };
}
