namespace Actors.Tests.Model.Payments;

/// <summary>What the model knows of one saga: only what was done to it from the outside.</summary>
/// <param name="Kind">"invoice", "order" or "payouts".</param>
/// <param name="Definition">The name of the saga's definition.</param>
/// <param name="Id">The saga's id, which is also the reference of its charges.</param>
/// <param name="Terms">Its input.</param>
internal sealed record Payment(string Kind, string Definition, string Id, Terms Terms)
{
    internal const string Invoice = "invoice";
    internal const string Order = "order";
    internal const string Payouts = "payouts";

    /// <summary>The accepted signal or cancellation after which no new charge may be sent.</summary>
    internal Stop? Stop { get; set; }

    /// <summary>When its node was lost while it was awake. Its record cannot tell whether it had sent its request.</summary>
    internal List<long> Losses { get; } = [];

    internal bool WasRestarted { get; set; }

    internal bool WasRestored { get; set; }

    /// <summary>Whether a deployment has changed its requests.</summary>
    internal bool WasChanged { get; set; }

    internal bool SharesKey => Terms.Items.Select(item => item.Key).Append(Terms.FeeKey).Distinct().Count() <= Terms.Items.Length;

    /// <summary>The reference of an order's pivot.</summary>
    internal string Shipping => $"{Id}-shipping";
}

/// <param name="Cause">"signal" or "cancellation".</param>
/// <param name="Moment">From when it holds, on the scale of <see cref="CallTap.Now"/>.</param>
internal sealed record Stop(string Cause, long Moment);

/// <summary>The input of all payments. Only payouts have items and a fee.</summary>
internal sealed record Terms(long Amount, Payout[] Items, string FeeKey = "fee");

internal sealed record Payout(long Amount, string Key);

internal sealed record Receipt(string Id);
