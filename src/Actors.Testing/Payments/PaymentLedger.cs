using System.Globalization;

namespace Actors.Testing.Payments;

/// <summary>Executes charges and refunds, and keeps the books. It knows nothing of keys, and is not thread-safe.</summary>
internal sealed class PaymentLedger
{
    private readonly OrderedDictionary<string, Charge> _charges = [];
    private readonly List<ScriptedDecline> _script = [];
    private readonly List<string> _declined = [];

    internal void Decline(string reference, int times, string code) => _script.Add(new ScriptedDecline(reference, code) { Left = times });

    internal PaymentBooks BooksOf(string reference)
    {
        var charges = _charges.Values.Where(charge => charge.Reference == reference).ToList();
        return new PaymentBooks
        {
            Declines = _declined.Count(declined => declined == reference),
            Charges = charges.Count,
            Refunds = charges.Count(charge => charge.IsRefunded),
            Balance = charges.Where(charge => !charge.IsRefunded).Sum(charge => charge.Amount),
        };
    }

    internal string? ReferenceOf(PaymentRequest request)
        => request.Member("charge") is { } id ? _charges.GetValueOrDefault(id)?.Reference : request.Member("reference");

    internal PaymentResponse Execute(PaymentRequest request) => request.Route switch
    {
        PaymentRequest.Charge => ExecuteCharge(request),
        PaymentRequest.Refund => ExecuteRefund(request),

        // Not 404, which an undo may count as done.
        _ => PaymentResponse.Error(400, "url_invalid", $"Unknown route '{request.Route}'. Use POST /charges or POST /refunds."),
    };

    private PaymentResponse ExecuteCharge(PaymentRequest request)
    {
        var hasAmount = long.TryParse(request.Member("amount"), CultureInfo.InvariantCulture, out var amount) && amount > 0;
        if (!hasAmount || request.Member("reference") is not { } reference)
        {
            return PaymentResponse.Error(400, "parameter_missing", "A charge needs a 'reference', and a whole 'amount' above 0.");
        }

        if (_script.Find(decline => decline.Reference == reference && decline.Left > 0) is { } scripted)
        {
            scripted.Left--;
            _declined.Add(reference);
            return PaymentResponse.Error(402, scripted.Code, "The card was declined.");
        }

        var charge = new Charge($"ch_{_charges.Count + 1}", reference, amount);
        _charges.Add(charge.Id, charge);
        return PaymentResponse.Ok(new { charge.Id, charge.Reference, charge.Amount });
    }

    private PaymentResponse ExecuteRefund(PaymentRequest request)
    {
        var (id, reference) = (request.Member("charge"), request.Member("reference"));
        if (id is null && reference is null)
        {
            return PaymentResponse.Error(400, "parameter_missing", "A refund needs a 'charge' or a 'reference'.");
        }

        var named = _charges.Values.Where(charge => id is null ? charge.Reference == reference : charge.Id == id).ToList();
        if (named.Count == 0) return PaymentResponse.Error(404, "resource_missing", $"There is no charge '{id ?? reference}'.");
        if (named.FindLast(charge => !charge.IsRefunded) is not { } refunded)
        {
            return PaymentResponse.Error(400, "charge_already_refunded", $"The charge '{id ?? reference}' has been refunded.");
        }

        refunded.IsRefunded = true;
        return PaymentResponse.Ok(new { Id = $"re_{refunded.Id}", Charge = refunded.Id, refunded.Amount });
    }

    private sealed record Charge(string Id, string Reference, long Amount)
    {
        internal bool IsRefunded { get; set; }
    }

    private sealed record ScriptedDecline(string Reference, string Code)
    {
        internal int Left { get; set; }
    }
}
