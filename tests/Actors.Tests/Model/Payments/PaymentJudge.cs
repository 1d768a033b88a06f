using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Testing;
using Actors.Testing.Payments;

namespace Actors.Tests.Model.Payments;

/// <summary>Compares the sagas with the provider's books, and with the requests that it got. None of them was repaired.</summary>
internal sealed class PaymentJudge(PaymentWorld world)
{
    internal List<Violation> Violations { get; } = [];

    internal void Require(bool holds, string claim, string detail)
    {
        if (!holds && Violations.TrueForAll(found => found.Claim != claim)) Violations.Add(new Violation(claim, detail));
    }

    /// <summary>Checks what must hold after every step.</summary>
    internal async Task CheckAsync(Dictionary<string, SagaDescription> sagas)
    {
        foreach (var payment in world.Payments)
        {
            var saga = sagas[payment.Id];
            foreach (var claim in BrokenClaims(payment, saga)) Require(false, claim, await DescribeAsync(payment, saga));
        }
    }

    internal async Task CheckEndAsync(Dictionary<string, SagaDescription> sagas)
    {
        await CheckAsync(sagas);
        foreach (var payment in world.Payments)
        {
            var saga = sagas[payment.Id];
            if (saga.IsFinal || saga.Status == SagaStatus.Stuck) continue;
            Require(false, "A payment ends or is stuck", await DescribeAsync(payment, saga));
        }
    }

    private static bool HasResult(SagaDescription saga, string step) => JsonNode.Parse(saga.Result ?? "{}")![step] is not null;

    /// <summary>The step and the item that a request belongs to.</summary>
    private static string PlaceOf(SentPayment sent)
        => $"{sent.Request.Headers["Actors-Step"]}{sent.Request.Headers.GetValueOrDefault("Actors-Item")}";

    private IEnumerable<string> BrokenClaims(Payment payment, SagaDescription saga)
    {
        var kind = payment.WasRestored ? $"restored {payment.Kind}" : payment.Kind;
        if (saga.IsFinal && !BooksAgree(payment, saga)) yield return $"The books agree with the {kind} saga that is {saga.Status}";
        if (IsChargedTwice(payment)) yield return $"No {kind} saga charges twice";
        if (HasChargedAfterStop(payment)) yield return $"No {kind} saga first sends a charge after its {payment.Stop!.Cause}";
        if (saga.Status == SagaStatus.Stuck && !Explains(saga.Error?.Code, payment))
        {
            yield return $"The code '{saga.Error?.Code}' explains why the {kind} saga is stuck";
        }

        // Its only refusal is a decline, after which it goes on.
        if (payment.Kind == Payment.Invoice && saga.Status == SagaStatus.Compensated) yield return $"No {kind} saga gives up";
        if (HasGivenUpWithoutReason(payment, saga)) yield return $"No fault makes the {kind} saga compensate that declares no attempts";
    }

    private static bool HasGivenUpWithoutReason(Payment payment, SagaDescription saga)
    {
        if (payment.Definition != PaymentClasses.PlainOrderName) return false;
        return saga.Cause?.Code is not (null or SagaErrorCodes.Cancelled or PaymentBuild.Declined);
    }

    private bool BooksAgree(Payment payment, SagaDescription saga)
    {
        var (balance, shipping) = (world.Provider.BooksOf(payment.Id).Balance, world.Provider.BooksOf(payment.Shipping).Balance);
        if (saga.Status != SagaStatus.Completed) return (balance, shipping) == (0, 0);

        var terms = payment.Terms;
        var charged = HasResult(saga, "charge") ? terms.Amount : 0;
        return payment.Kind switch
        {
            Payment.Invoice => balance == charged,
            Payment.Order => (balance, shipping) == (charged, terms.Amount),
            _ => balance == terms.Items.Sum(item => item.Amount) + terms.Amount,
        };
    }

    private bool IsChargedTwice(Payment payment)
    {
        if (world.Provider.BooksOf(payment.Shipping).Charges > 1) return true;
        return world.Provider.BooksOf(payment.Id).Charges > payment.Terms.Items.Length + 1;
    }

    private bool HasChargedAfterStop(Payment payment)
    {
        if (payment.Stop is not { } stop) return false;

        var charges = RequestsOf(payment).Where(sent => sent.Request.Route == PaymentRequest.Charge).ToList();
        return charges.DistinctBy(sent => sent.Request.Key).Any(first => CallTap.MomentOf(first) > stop.Moment && !FollowsLoss(first));

        // A request that was open when its node was lost is in doubt, so it is sent to find out.
        bool FollowsLoss(SentPayment first)
        {
            var sent = CallTap.MomentOf(first);
            var earlier = charges.Where(other => PlaceOf(other) == PlaceOf(first)).Select(CallTap.MomentOf).Where(moment => moment < sent);
            var previous = earlier.DefaultIfEmpty().Max();
            return payment.Losses.Exists(loss => previous < loss && loss < sent);
        }
    }

    /// <summary>Whether something has happened to the saga that can lead to this code.</summary>
    private bool Explains(string? code, Payment payment)
    {
        var faults = RequestsOf(payment).Select(sent => sent.Fault).Where(fault => fault != PaymentFault.None).ToHashSet();
        return code switch
        {
            SagaErrorCodes.Restored => payment.WasRestored,
            SagaErrorCodes.RequestChanged => payment.WasChanged,
            SagaErrorCodes.InvalidKey => payment.SharesKey,
            SagaErrorCodes.DoubtExpired => faults.Count > 0 || payment.WasRestarted,
            SagaErrorCodes.CallFailed => faults.Overlaps([PaymentFault.LostRequest, PaymentFault.LostResponse, PaymentFault.Late]),
            SagaErrorCodes.Timeout or SagaErrorCodes.InProgressExpired => faults.Contains(PaymentFault.Slow),
            "idempotency_key_in_use" or "http-409" => faults.Contains(PaymentFault.Slow),
            "http-500" => faults.Contains(PaymentFault.StoredError),
            "http-401" => faults.Contains(PaymentFault.Unauthorized),
            "idempotency_key_reused" => payment is { WasRestored: true, WasChanged: true },
            _ => false,
        };
    }

    private List<SentPayment> RequestsOf(Payment payment) =>
    [
        .. world.Provider.Network.Sent
            .Where(sent => sent.Request.Headers["Actors-Saga"] == $"{payment.Definition}/{payment.Id}")
            .OrderBy(CallTap.MomentOf),
    ];

    private async Task<string> DescribeAsync(Payment payment, SagaDescription saga)
    {
        var requests = RequestsOf(payment)
            .Select(sent => $"{CallTap.MomentOf(sent)}: {sent.Request.Route} {sent.Request.Key} {sent.Fault}");
        var history = (await world.HandleOf(payment).HistoryAsync())
            .Select(entry => $"{entry.At - saga.StartedAt:d\\.hh\\:mm} {entry.Op} {entry.Step} {entry.Item} {entry.Outcome} {entry.Code}");
        string[] lines =
        [
            $"{payment.Definition}/{payment.Id} is {saga.Status}. {saga.Error ?? saga.Cause} {payment.Stop}",
            $"{world.Provider.BooksOf(payment.Id)}, shipping {world.Provider.BooksOf(payment.Shipping).Balance}",
            $"Requests: {string.Join("; ", requests)}",
            $"History: {string.Join("; ", history)}",
        ];
        return string.Join('\n', lines);
    }
}
