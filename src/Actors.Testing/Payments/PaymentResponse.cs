using System.Text.Json;

namespace Actors.Testing.Payments;

internal sealed record PaymentResponse(int Status, string Body, string ContentType = "application/json")
{
    /// <summary>A gateway knows nothing of the provider's format.</summary>
    internal static PaymentResponse Unauthorized { get; } = new(401, "Unauthorized", "text/plain");

    internal static PaymentResponse Ok(object body) => new(200, JsonSerializer.Serialize(body, JsonSerializerOptions.Web));

    internal static PaymentResponse Error(int status, string code, string message)
        => new(status, JsonSerializer.Serialize(new { Error = new { Code = code, Message = message } }, JsonSerializerOptions.Web));
}
