using System.Text.Json;
using Actors.Sagas;

namespace Actors.Tests.Model.Payments;

/// <summary>A build of the application: how it makes its requests. Each deployment can raise one of the numbers.</summary>
internal sealed record PaymentBuild(string Url, int Version = 1, int Body = 0, int Key = 0, int Address = 0)
{
    internal const string Declined = "card_declined";

    /// <summary>Only a move of the clock reaches it, however busy the machine is.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <summary>A charge. Without a key, it has the generated one.</summary>
    internal HttpCommand Charge(string reference, object amount, string? key)
        => Request("charges", new { Reference = reference, Amount = amount, Layout = Body }, key) with
        {
            RefusedStatuses = [402],
            RefusedCodes = [Declined],
        };

    internal HttpCommand RefundCharge(string id, string key) => Request("refunds", new { Charge = id }, key);

    internal HttpCommand RefundReference(string reference, string key)
        => Request("refunds", new { Reference = reference }, key) with { DoneStatuses = [404] };

    /// <summary>The same request in a JSON definition.</summary>
    internal static string ToJson(HttpCommand request) => JsonSerializer.Serialize(
        new
        {
            Url = request.Address,
            request.Headers,
            request.Body,
            request.DoneStatuses,
            request.RefusedStatuses,
            request.RefusalCodePath,
            request.RefusedCodes,
            request.DoneCodePath,
            request.DoneCodes,
            KeyLifetimeSeconds = request.KeyLifetime!.Value.TotalSeconds,
            request.ConcurrencyMax,
        },
        JsonSerializerOptions.Web);

    private HttpCommand Request(string path, object body, string? key)
    {
        var request = HttpCommand.Post($"{Url}/{path}?api={Address}", body) with
        {
            RefusalCodePath = "error.code",
            DoneCodePath = "status",
            DoneCodes = ["succeeded", "canceled"],
            KeyLifetime = TimeSpan.FromHours(24),
            ConcurrencyMax = 1,
        };
        return key is null ? request : request.WithHeader("Idempotency-Key", $"k{Key}-{key}");
    }
}
