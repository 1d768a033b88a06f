namespace Actors.Testing;

/// <summary>What a <see cref="TestPaymentProvider"/> has executed for one reference. A repeated response is not counted again.</summary>
public sealed record PaymentBooks
{
    /// <summary>The number of charges that were declined, at once or after they were pending.</summary>
    public int Declines { get; init; }

    /// <summary>The number of charges whose outcome is still open.</summary>
    public int Pending { get; init; }

    /// <summary>The number of charges that have succeeded, including those that were refunded.</summary>
    public int Charges { get; init; }

    /// <summary>The number of charges that were refunded.</summary>
    public int Refunds { get; init; }

    /// <summary>The amount that was charged and not refunded.</summary>
    public long Balance { get; init; }
}
