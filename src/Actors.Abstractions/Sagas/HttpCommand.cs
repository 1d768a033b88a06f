using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>
/// The command of a step whose target is a service outside of the cluster: an HTTP request. The silo sends it again, with the same header
/// <c>Idempotency-Key</c>, until the response says what has happened: 2xx that the step was done, 409 and 422 that it was refused and changed nothing. After 202 and
/// 425 the service still works on it. After 408, 429, 5xx and no response it is unknown.
/// After an attempt in doubt, a 409 or 422 is a refusal only if it is declared as one; see <see cref="RefusedCodes"/>.
/// If the service can also refuse with 200, declare its <see cref="DoneCodes"/>.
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
    internal const string DefaultKeyHeader = "Idempotency-Key";

    /// <summary>
    /// More headers, such as Authorization. They are not stored. A key of 1 to 255 printable ASCII characters in <see cref="KeyHeader"/>
    /// replaces the generated one, so a saga that runs again after a restore repeats no effect. Default: none.
    /// </summary>
    public ImmutableDictionary<string, string> Headers { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>
    /// The header from which the service reads the idempotency key, such as "PayPal-Request-Id". Any other needs <see cref="KeyLifetime"/>,
    /// which is six hours for PayPal's orders. Default: "Idempotency-Key".
    /// </summary>
    public string KeyHeader { get; init; } = DefaultKeyHeader;

    /// <summary>Whether the body, an object, is sent as <c>application/x-www-form-urlencoded</c>. Default: false.</summary>
    /// <remarks>
    /// Nested members are named <c>a[b]</c> and <c>a[0][b]</c>, and null members are left out. An array of plain values repeats its name
    /// for each value. If the service wants brackets there, give the member the whole field name, such as <c>expand[]</c>.
    /// </remarks>
    public bool IsForm { get; init; }

    /// <summary>More statuses that mean done, such as 202 for "queued", or 404 in an undo. Default: none.</summary>
    public IReadOnlyList<int> DoneStatuses { get; init; } = [];

    /// <summary>
    /// The codes at <see cref="DoneCodePath"/> with which a 2xx response means done, such as "succeeded". Any other 2xx response is a
    /// refusal if it has one of the <see cref="RefusedCodes"/>, and otherwise leaves the request in doubt. Default: none.
    /// </summary>
    public IReadOnlyList<string> DoneCodes { get; init; } = [];

    /// <summary>
    /// Where a 2xx response has its outcome, such as "status" or "resultCode". The value can be a string, a number or a boolean.
    /// Set it together with <see cref="DoneCodes"/>. Default: null.
    /// </summary>
    public string? DoneCodePath { get; init; }

    /// <summary>Statuses that mean that no attempt was or will be executed, such as 402. Default: none.</summary>
    public IReadOnlyList<int> RefusedStatuses { get; init; } = [];

    /// <summary>
    /// Codes that mean that no attempt was or will be executed. They are read at <see cref="RefusalCodePath"/>, and in a 2xx response also
    /// at <see cref="DoneCodePath"/>. Default: none.
    /// </summary>
    public IReadOnlyList<string> RefusedCodes { get; init; } = [];

    /// <summary>
    /// Where a refusal has its code, such as "error.code" or "errors.0.code". The code is taken in the service's own spelling.
    /// If a success has a code there too, declare <see cref="DoneCodes"/>. Default: null, the member <c>code</c>.
    /// </summary>
    public string? RefusalCodePath { get; init; }

    /// <summary>
    /// How long the service remembers an idempotency key. A request in doubt is repeated for nine tenths of that time. Then the saga is
    /// stuck with <see cref="SagaErrorCodes.DoubtExpired"/>. 1 s to 3,650 days. Default: null, for a day.
    /// </summary>
    public TimeSpan? KeyLifetime { get; init; }

    /// <summary>
    /// How long the service may say that it still works on the request. 1 s to 89 days. Default: null, for as long as the key lasts.
    /// </summary>
    public TimeSpan? InProgressMax { get; init; }

    /// <summary>
    /// How many requests of this step a silo sends to a host at once. 1 to 10,000. Default: null, <c>Actors:Sagas:ConcurrencyMax</c>.
    /// </summary>
    public int? ConcurrencyMax { get; init; }

    /// <summary>The parts of the response that are secret, as paths such as "token" or "cards.*.number". Default: none.</summary>
    public IReadOnlyList<string> SecretResults { get; init; } = [];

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
