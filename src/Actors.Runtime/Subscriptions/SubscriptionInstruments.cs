using System.Diagnostics.Metrics;

namespace Actors.Subscriptions;

/// <summary>Metrics of subscriptions. The meter is "Actors.Subscriptions".</summary>
internal static class SubscriptionInstruments
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Actors.Subscriptions";

    private static readonly Meter Meter = new(MeterName);
    private static volatile IReadOnlyList<SubscriptionMeasure> Latest = [];

    private static readonly ObservableGauge<double> Lag = Meter.CreateObservableGauge(
        "actors.subscription.lag",
        static () => Latest.Select(one => new Measurement<double>(one.Lag.Age.TotalSeconds, Tag("subscription", one.Name))),
        "s",
        "The age of the oldest event that a subscription has not handled.");

    private static readonly ObservableGauge<int> Failed = Meter.CreateObservableGauge(
        "actors.subscription.failed",
        static () => Latest.SelectMany(one => new[]
        {
            new Measurement<int>(one.DeadLetters, Tag("subscription", one.Name), Tag("status", "dead-letter")),
            new Measurement<int>(one.Retried, Tag("subscription", one.Name), Tag("status", "retrying")),
        }),
        "{event}",
        "Events that could not be handled. Dead letters wait for an operator.");

    private static readonly Counter<long> Refusals = Meter.CreateCounter<long>(
        "actors.subscription.refused", "{event}", "Events that their sagas have refused, and that are not retried.");

    internal static void Refused(string subscription) => Refusals.Add(1, Tag("subscription", subscription));

    internal static void Measured(IReadOnlyList<SubscriptionMeasure> subscriptions) => Latest = subscriptions;

    private static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}
