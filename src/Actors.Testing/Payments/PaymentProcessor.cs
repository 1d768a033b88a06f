namespace Actors.Testing.Payments;

/// <summary>
/// Puts idempotency keys in front of the ledger. The statuses 409 and 422 are those of the IETF draft for the header. As at Stripe, a key
/// expires, and a request that fails its validation is not stored.
/// </summary>
internal sealed class PaymentProcessor(ProviderClock clock)
{
    private readonly Lock _gate = new();
    private readonly PaymentLedger _ledger = new();
    private readonly Dictionary<string, KeyUse> _keys = [];

    internal TimeSpan KeyLifetime { get; set; } = TimeSpan.FromHours(24);

    internal bool StoresRefusals { get; set; } = true;

    internal void Decline(string reference, int times, string code)
    {
        lock (_gate) _ledger.Decline(reference, times, code);
    }

    internal PaymentBooks BooksOf(string reference)
    {
        lock (_gate) return _ledger.BooksOf(reference);
    }

    internal string? ReferenceOf(PaymentRequest request)
    {
        lock (_gate) return _ledger.ReferenceOf(request);
    }

    internal PaymentResponse Process(PaymentRequest request)
    {
        lock (_gate) return Begin(request)();
    }

    /// <summary>Takes the request's key, if it is free. Returns the rest of the work, until which the request is in progress.</summary>
    internal Func<PaymentResponse> Begin(PaymentRequest request)
    {
        lock (_gate)
        {
            if (request.Key is not { } key) return () => Finish(request);
            if (_keys.TryGetValue(key, out var earlier) && !HasExpired(earlier))
            {
                var response = AnswerRepeat(request, earlier);
                return () => response;
            }

            _keys[key] = new KeyUse(request.Fingerprint, clock.Now, Response: null);
            return () => Finish(request);
        }
    }

    private static PaymentResponse AnswerRepeat(PaymentRequest request, KeyUse earlier)
    {
        if (earlier.Fingerprint != request.Fingerprint)
        {
            return PaymentResponse.Error(422, "idempotency_key_reused", "The key was used for a request with other parameters.");
        }

        return earlier.Response ?? PaymentResponse.Error(409, "idempotency_key_in_use", "A request with this key is still in progress.");
    }

    private bool HasExpired(KeyUse use) => use.Response is not null && clock.Now - use.Since >= KeyLifetime;

    private PaymentResponse Finish(PaymentRequest request)
    {
        lock (_gate)
        {
            var response = _ledger.Execute(request);
            if (request.Key is not { } key) return response;

            var isStored = response.Status == 200 || (response.Status == 402 && StoresRefusals);
            if (isStored) _keys[key] = _keys[key] with { Response = response };
            else _keys.Remove(key);
            return response;
        }
    }

    /// <summary>The first request with a key. It has no response while it is in progress.</summary>
    private sealed record KeyUse(string Fingerprint, DateTimeOffset Since, PaymentResponse? Response);
}
