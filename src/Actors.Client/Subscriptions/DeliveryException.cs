namespace Actors.Subscriptions;

/// <summary>Carries the error of a failed delivery to the log.</summary>
internal sealed class DeliveryException(string message) : Exception(message);
