using System.Text.Json;

namespace Actors.Testing.Payments;

internal sealed record PaymentResponse(int Status, string Body, string ContentType = "application/json")
{
    /// <summary>A gateway knows nothing of the provider's format.</summary>
    internal static PaymentResponse Unauthorized { get; } = new(401, "Unauthorized", "text/plain");

    internal static PaymentResponse InternalError { get; } = Error(500, "api_error", "The outcome of the request is unknown.");

    internal bool IsDecline { get; private init; }

    /// <summary>Whether it is the stored response to an earlier request with the same key.</summary>
    internal bool IsReplay { get; init; }

    internal static PaymentResponse Decline(int status, string code)
    {
        var body = new { Status = "failed", Error = new { Code = code, Message = "The card was declined." } };
        return Ok(body) with { Status = status, IsDecline = true };
    }

    internal static PaymentResponse Ok(object body) => new(200, JsonSerializer.Serialize(body, JsonSerializerOptions.Web));

    internal static PaymentResponse Error(int status, string code, string message)
        => new(status, JsonSerializer.Serialize(new { Error = new { Code = code, Message = message } }, JsonSerializerOptions.Web));
}
