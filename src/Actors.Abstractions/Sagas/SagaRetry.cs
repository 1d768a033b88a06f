using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>
/// How often a command is tried, and how long the saga waits between two attempts. The delay begins with <see cref="Delay"/> and grows by
/// <see cref="DelayFactor"/> up to <see cref="DelayMax"/>. Each delay of up to an hour is shortened at random by up to a half.
/// With <see cref="RetriedCodes"/> and a <see cref="DelayMax"/> above an hour, the attempts and delays of a step apply to these refusals.
/// Its other failures are retried in between after at most some minutes, so that a doubt does not last for days.
/// </summary>
/// <remarks>
/// If a pivot calls a method, a grain or a service, each retry after a refusal has a new generated key, because the target remembers its
/// refusal of the old one. Once an attempt is in doubt, the key stays, unless the pivot has <c>ContinueOn</c>, <c>Until</c> or delays above
/// an hour.
/// </remarks>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaRetry")]
public sealed record SagaRetry
{
    internal static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);

    /// <summary>10 attempts within about a minute. Before the pivot, the saga then compensates.</summary>
    public static SagaRetry Brief { get; } = new() { Attempts = 10 };

    /// <summary>60 attempts over 26 to 52 minutes. Before the pivot, the saga then compensates.</summary>
    public static SagaRetry Patient { get; } = new() { Attempts = 60, DelayMax = TimeSpan.FromMinutes(1) };

    /// <summary>
    /// The number of attempts, including the first. 1 to 10,000. Default: 10, which counts only the refusals in
    /// <see cref="RetriedCodes"/>. Other failures are retried for hours, and then the saga is stuck.
    /// </summary>
    [Id(0)]
    public int Attempts
    {
        get;
        init
        {
            field = value;
            DeclaresAttempts = true;
        }
    } = 10;

    /// <summary>The delay after the first attempt. 1 ms to 30 days. Default: 0.2 s.</summary>
    [Id(1)]
    public TimeSpan Delay { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The factor between one delay and the next. 1 to 10. Default: 2.</summary>
    [Id(2)]
    public double DelayFactor { get; init; } = 2;

    /// <summary>The longest delay. From <see cref="Delay"/> to 30 days. Default: 30 s.</summary>
    [Id(3)]
    public TimeSpan DelayMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Codes of refusals after which the command is tried again, such as "out-of-stock" or "lock-held". Other refusals are final, except
    /// those that say that the target is temporarily unavailable. Default: none.
    /// </summary>
    [Id(4)]
    public ImmutableArray<string> RetriedCodes { get; init; } = [];

    /// <summary>Whether the definition has chosen the number of attempts. It is not part of the retry's value.</summary>
    [Id(5)]
    internal bool DeclaresAttempts { get; init; }

    /// <summary>The exact delay after each failed attempt; null for delays that grow.</summary>
    [Id(6)]
    internal ImmutableArray<TimeSpan>? Delays { get; init; }

    /// <summary>Whether refusals are retried after delays that are too long for a doubt: services forget idempotency keys.</summary>
    internal bool SpansDays => DelayMax > SagaRules.DurationMax && !RetriedCodes.IsDefaultOrEmpty;

    /// <inheritdoc/>
    public bool Equals(SagaRetry? other) => other is not null && Values().Equals(other.Values());

    /// <inheritdoc/>
    public override int GetHashCode() => Values().GetHashCode();

    private (int, TimeSpan, double, TimeSpan, ImmutableArray<string>) Values() => (Attempts, Delay, DelayFactor, DelayMax, RetriedCodes);
}
